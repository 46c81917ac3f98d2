package trace

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"xidlab/internal/format"
)

// text keeps a name from a log on one line, and its control characters inert.
func text(s string) string { return strings.ReplaceAll(format.Printable(s), "\n", `\n`) }

// Dump writes t as text, one operation per line: time in seconds, session, transaction, operation.
func (t *Trace) Dump(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "# %s, %d sessions, %d operations\n", text(t.Source), len(t.Sessions), len(t.Ops))
	for _, op := range t.Ops {
		fmt.Fprintf(b, "%.6f %s tx%d %v", op.At.Seconds(), text(t.Sessions[op.Session]), op.Tx, op.Kind)
		switch {
		case op.Kind.hasObject():
			fmt.Fprintf(b, " %v", text(t.Objects[op.Object].String()))
		case op.Kind.hasLevel():
			fmt.Fprintf(b, " %d", op.Level)
		case op.Kind == Begin:
			fmt.Fprintf(b, " %v", op.Isolation)
		}
		fmt.Fprintln(b)
	}
	return b.Flush()
}
