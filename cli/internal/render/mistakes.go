package render

import (
	"fmt"
	"io"
	"strings"

	"xidlab/harness/evidence"
)

// Mistakes writes the counterexample that each search found. It returns the program names of the
// searches that found none.
func Mistakes(out io.Writer, e *evidence.Explore) (missed []string, err error) {
	var b strings.Builder
	for i, s := range e.Searches {
		fmt.Fprintf(&b, "%d  %s: %s\n   %s\n\n", i+1, s.Program, s.About, s.Text)
		if s.Violation == nil {
			missed = append(missed, s.Program)
			b.WriteString("   not found\n\n")
			continue
		}
		fmt.Fprintf(&b, "%s\n%s on %s; %s\n\n", s.Violation, s.Violation.Kind, s.Subject, s.Violation.Found)
	}
	_, err = io.WriteString(out, strings.TrimSuffix(b.String(), "\n"))
	return missed, err
}
