package atomicfile

import (
	"bytes"
	"io"
)

// Replace is [Write] for the bytes that write produces.
func Replace(name string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	return Write(name, b.Bytes())
}
