package base

import (
	"errors"
	"fmt"

	"xidlab/internal/exit"
)

// Conclude makes the verdict the last line of the command, and returns err.
// Bad input and an unusable folder get only their own line.
func (inv *Invocation) Conclude(err error, passed string, omitted ...string) error {
	if code := exit.Code(err); errors.Is(err, exit.ErrNoVerdict) {
		inv.Verdict = exit.Verdict(err, "")
	} else if code != exit.Usage && code != exit.Environment {
		inv.Verdict = exit.Verdict(err, passed, omitted...)
	}
	return err
}

func (inv *Invocation) WriteVerdict() {
	if inv.Verdict != "" {
		fmt.Fprintln(inv.Out, inv.Verdict)
		inv.Verdict = ""
	}
}
