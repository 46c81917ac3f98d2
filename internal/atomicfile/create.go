package atomicfile

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
)

// Create is [Write] for the bytes that write produces. It also creates missing folders.
func Create(name string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return Write(name, b.Bytes())
}
