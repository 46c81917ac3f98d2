package exit

import (
	"errors"
	"fmt"
	"strings"

	"xidlab/internal/format"
)

// ErrNoVerdict is wrapped by the error of a check that can neither pass nor fail a manager.
var ErrNoVerdict = errors.New("no verdict")

// NoVerdict makes err such an error.
func NoVerdict(err error) error {
	if !errors.Is(err, ErrNoVerdict) {
		err = fmt.Errorf("%w: %w", ErrNoVerdict, err)
	}
	return UsageError(err)
}

// Reason returns the cause and the remedy of an error, for a line that already says that there is no verdict.
func Reason(err error) string {
	text := OneLine(err)
	if _, reason, ok := strings.Cut(text, ErrNoVerdict.Error()+": "); ok {
		return reason
	}
	return text
}

// Verdict is the last line of a check. err decides the result, and passed says what a PASS means.
func Verdict(err error, passed string, omitted ...string) string {
	line := "PASS: " + passed
	switch {
	case Code(err) == Failed:
		worst, _, _ := strings.Cut(err.Error(), "\n") // see Join
		line = "FAIL: " + worst
	case Code(err) == Interrupted:
		line = "NO VERDICT: interrupted"
	case err != nil:
		cause, _, _ := strings.Cut(Reason(err), ": ") // the remedy is in the line above
		line = "NO VERDICT: " + cause
	}
	if len(omitted) > 0 {
		line += ". Not checked: " + strings.Join(omitted, "; ")
	}
	return format.Line(line)
}
