package pglog

import (
	"io"
	"os"
)

// A Progress is told how far an import has come.
type Progress interface {
	// Advance is called often, by the goroutine that imports. Each stage counts from 0 to total,
	// in bytes or in messages. total is 0 for input of unknown size, and done then counts bytes.
	Advance(stage string, done, total int64)
}

// A meter reports the progress of one stage.
type meter struct {
	progress    Progress // may be nil
	stage       string
	done, total int64
}

func (m *meter) add(n int) {
	if m.done += int64(n); m.progress != nil {
		m.progress.Advance(m.stage, m.done, m.total)
	}
}

// A meteredReader counts the bytes that are read.
type meteredReader struct {
	io.Reader
	meter *meter
}

func (r meteredReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.meter.add(n)
	return n, err
}

// sizeOf returns the size of a regular file, or else 0.
func sizeOf(r io.Reader) int64 {
	if f, ok := r.(*os.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}
