package atomicfile

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
)

// Replace is [Write] for the bytes that write produces.
func Replace(name string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	return Write(name, b.Bytes())
}

// Create is [Replace], but also creates missing folders.
func Create(name string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return Replace(name, write)
}
