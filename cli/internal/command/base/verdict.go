package base

import (
	"fmt"
	"strings"

	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// VerdictLine is the last line of check and explore. err decides the result, and passed says what a PASS means.
func VerdictLine(err error, passed string, omitted ...string) string {
	line := "PASS: " + passed
	switch {
	case exit.Code(err) == exit.Failed:
		worst, _, _ := strings.Cut(err.Error(), "\n") // see exit.Join
		line = "FAIL: " + worst
	case exit.Code(err) == exit.Interrupted:
		line = "NO VERDICT: interrupted"
	case err != nil:
		cause := exit.OneLine(err)
		if _, reason, ok := strings.Cut(cause, "no verdict: "); ok {
			cause = reason
		}
		cause, _, _ = strings.Cut(cause, ": ") // the remedy is in the line above
		line = "NO VERDICT: " + cause
	}
	if len(omitted) > 0 {
		line += ". Not checked: " + strings.Join(omitted, "; ")
	}
	return format.Line(line)
}

// Conclude makes the verdict the last line of the command, and returns err.
// Bad input and an unusable folder get only their own line.
func (inv *Invocation) Conclude(err error, passed string, omitted ...string) error {
	if code := exit.Code(err); code != exit.Usage && code != exit.Environment {
		inv.Verdict = VerdictLine(err, passed, omitted...)
	}
	return err
}

func (inv *Invocation) WriteVerdict() {
	if inv.Verdict != "" {
		fmt.Fprintln(inv.Out, inv.Verdict)
		inv.Verdict = ""
	}
}
