package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"xidlab/harness/atomicfile"
)

// An output remembers its first write error, which execute reports at the end.
// Commands can therefore finish their files whatever happens to standard output.
type output struct {
	w   io.Writer
	err error
}

func (o *output) Write(p []byte) (n int, err error) {
	if o.err == nil {
		n, o.err = o.w.Write(p)
	}
	return n, o.err
}

// note writes each note to the log.
func (inv *invocation) note(notes ...string) {
	for _, n := range notes {
		fmt.Fprintln(inv.log, "note:", n)
	}
}

// jsonEncoder returns the encoder for -json output.
func (inv *invocation) jsonEncoder() *json.Encoder {
	e := json.NewEncoder(inv.out)
	e.SetIndent("", " ")
	return e
}

// writeFile atomically replaces a file with what write produces.
func writeFile(name string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	return atomicfile.Write(name, b.Bytes())
}

// writeFileAll is writeFile that creates missing directories.
func writeFileAll(name string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return writeFile(name, write)
}
