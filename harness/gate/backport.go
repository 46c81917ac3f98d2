package gate

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
)

// batchBackport is the batch check as a caller would write it for a core that has none.
const batchBackport = `package core

type Version struct{ Xmin, Xmax Xid }

func VisibleBatch(s Snapshot, rows []Version, visible []bool) error {
	visible = visible[:len(rows)]
	for i, row := range rows {
		visible[i] = Visible(s, row.Xmin, row.Xmax)
	}
	return nil
}
`

// backport lets the current workloads build in a checkout of xidlab whose core has Visible
// and lacks VisibleBatch. It changes no other checkout.
func backport(top string) error {
	files, err := fs.Glob(os.DirFS(top), "core/*.go")
	if err != nil {
		return err
	}
	var source []byte
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(top, file))
		if err != nil {
			return err
		}
		source = append(source, text...)
	}
	if !bytes.Contains(source, []byte("\nfunc Visible(s Snapshot, xmin, xmax Xid) bool")) || bytes.Contains(source, []byte("\nfunc VisibleBatch(")) {
		return nil
	}
	return os.WriteFile(filepath.Join(top, "core", "gate_backport.go"), []byte(batchBackport), 0o666)
}
