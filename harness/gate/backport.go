package gate

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"

	"xidlab/harness/gate/internal/host"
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

// storeBackport is for the atomics of release 8fed4c3.
const storeBackport = `package atomic

func StorePlain(a *Uint64, v uint64) { a.Store(v) }
`

// variantsBackport is for the releases before 59fa929.
const variantsBackport = `package variants

var SessionsOnly []Variant
`

// backport lets the current workloads build in a checkout of xidlab whose core has Visible
// and lacks VisibleBatch or sessions. Sessions come from the working tree at work, and make
// plain calls in the checkout. It changes no other checkout.
func backport(top, work string) error {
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
	has := func(declaration string) bool { return bytes.Contains(source, []byte("\n"+declaration)) }
	if !has("func Visible(s Snapshot, xmin, xmax Xid) bool") {
		return nil
	}
	for file, declaration := range map[string]string{
		"session.go": "func Open(", "sessionsonly.go": "func AsSessionsOnly(", "sequencer.go": "func SequencerOf(",
		"lister.go": "func GuardListerOf(",
	} {
		if has(declaration) {
			continue
		}
		sessions, err := os.ReadFile(filepath.Join(work, "core", file))
		if err == nil {
			err = os.WriteFile(filepath.Join(top, "core", file), sessions, 0o666)
		}
		if err != nil {
			return err
		}
	}
	if dir := filepath.Join(top, "internal", "sync", "atomic"); host.Exists(dir) &&
		!host.Exists(filepath.Join(dir, "plain_amd64.go")) {
		if err := os.WriteFile(filepath.Join(dir, "gate_backport.go"), []byte(storeBackport), 0o666); err != nil {
			return err
		}
	}
	if dir := filepath.Join(top, "variants"); host.Exists(dir) && !host.Exists(filepath.Join(dir, "sessionsonly.go")) {
		if err := os.WriteFile(filepath.Join(dir, "gate_backport.go"), []byte(variantsBackport), 0o666); err != nil {
			return err
		}
	}
	if has("func VisibleBatch(") {
		return nil
	}
	return os.WriteFile(filepath.Join(top, "core", "gate_backport.go"), []byte(batchBackport), 0o666)
}
