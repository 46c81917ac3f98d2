package command

import (
	"fmt"
	"strings"

	"xidlab/internal/format"
)

// verdictLine is the last line of check and explore. err decides the result, and passed says what a PASS means.
func verdictLine(err error, passed string, omitted ...string) string {
	line := "PASS: " + passed
	switch {
	case exitCode(err) == exitFailed:
		worst, _, _ := strings.Cut(err.Error(), "\n") // see join
		line = "FAIL: " + worst
	case exitCode(err) == exitInterrupted:
		line = "NO VERDICT: interrupted"
	case err != nil:
		cause := oneLine(err)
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

// conclude makes the verdict the last line of the command, and returns err.
// Bad input and an unusable folder get only their own line.
func (inv *invocation) conclude(err error, passed string, omitted ...string) error {
	if code := exitCode(err); code != exitUsage && code != exitEnvironment {
		inv.verdict = verdictLine(err, passed, omitted...)
	}
	return err
}

func (inv *invocation) writeVerdict() {
	if inv.verdict != "" {
		fmt.Fprintln(inv.out, inv.verdict)
		inv.verdict = ""
	}
}
