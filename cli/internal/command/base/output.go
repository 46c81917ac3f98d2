package base

import (
	"encoding/json"
	"fmt"
	"io"

	"xidlab/cli/internal/render"
)

// An Output remembers its first write error, which command.Execute reports at the end.
// Commands can therefore finish their files whatever happens to standard output.
type Output struct {
	W   io.Writer
	Err error
}

func (o *Output) Write(p []byte) (n int, err error) {
	if o.Err == nil {
		n, o.Err = o.W.Write(p)
	}
	return n, o.Err
}

// Width returns the number of columns for the text of the results; see [render.Width].
func (inv *Invocation) Width(otherwise int) int {
	if out, ok := inv.Out.(*Output); ok {
		return render.Width(out.W, otherwise)
	}
	return otherwise
}

// Note writes each note to the log.
func (inv *Invocation) Note(notes ...string) {
	for _, n := range notes {
		fmt.Fprintln(inv.Log, "note:", n)
	}
}

// JsonEncoder returns the encoder for -json output.
func (inv *Invocation) JsonEncoder() *json.Encoder {
	e := json.NewEncoder(inv.Out)
	e.SetIndent("", " ")
	return e
}
