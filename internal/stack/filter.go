package stack

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"xidlab/internal/format"
)

// A CrashFilter passes on what a child's runtime prints, but holds a crash report back.
type CrashFilter struct {
	To      io.Writer
	held    []byte // an incomplete line, or the report so far
	crashed bool
}

func (f *CrashFilter) Write(p []byte) (int, error) {
	for f.held = append(f.held, p...); !f.crashed; {
		line, rest, complete := bytes.Cut(f.held, []byte("\n"))
		if !complete {
			break
		}
		for _, start := range []string{"panic: ", "fatal error: ", "runtime: goroutine stack"} {
			f.crashed = f.crashed || bytes.HasPrefix(line, []byte(start))
		}
		if !f.crashed {
			fmt.Fprintf(f.To, "%s\n", line)
			f.held = rest
		}
	}
	return len(p), nil
}

// Flush writes what was held back. Of a manager's crash it writes only the cause and the manager's frames.
func (f *CrashFilter) Flush(managers bool) {
	text := string(f.held)
	if crashed := Parse(text); managers && len(crashed) > 0 && len(crashed[0].Own()) > 0 {
		cause, _, _ := strings.Cut(text, "\n")
		text = format.Line(cause) + crashed[0].Own().Lines() + "\n"
	}
	fmt.Fprint(f.To, text)
}

// Condensed returns what a process has printed, with any crash report reduced to the cause and the manager's frames.
func Condensed(printed []byte) string {
	var b strings.Builder
	f := CrashFilter{To: &b}
	_, _ = f.Write(printed) // a Builder takes all
	f.Flush(true)
	return b.String()
}
