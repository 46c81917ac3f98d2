// Package exit has the exit codes of xbench, and the errors that carry them.
package exit

import (
	"cmp"
	"context"
	"errors"
	"strings"
)

// Exit codes. They are part of the interface; the help lists them.
const (
	OK           = 0
	Failed       = 1 // a variant broke a promise
	Usage        = 2 // the command line, or a file that it names, is wrong
	Inconclusive = 3 // a comparison or an isolation level that could not be decided
	Environment  = 4 // this machine does not let xbench do what it was asked to
	Interrupted  = 130

	Race = 66 // of a child in which the race detector has reported a race
)

// ErrBroken is wrapped by the error of a manager that has violated the contract.
var ErrBroken = errors.New("contract violation")

// ErrPartial is the error of a check of histories that was interrupted.
var ErrPartial = WithCode(Interrupted, errors.New("interrupted: the results cover only the histories checked so far"))

// A codedError chooses the exit code.
type codedError struct {
	code int
	err  error
}

func (e *codedError) Error() string { return e.err.Error() }

func (e *codedError) Unwrap() error { return e.err }

// WithCode gives err an exit code.
func WithCode(code int, err error) error { return &codedError{code, err} }

func UsageError(err error) error { return WithCode(Usage, err) }

func EnvironmentError(err error) error { return WithCode(Environment, err) }

func Code(err error) int {
	var coded *codedError
	switch {
	case err == nil:
		return OK
	case errors.Is(err, context.Canceled):
		return Interrupted
	case errors.Is(err, ErrBroken):
		return Failed
	case errors.As(err, &coded):
		return coded.code
	}
	return Environment // what nobody foresaw is a file or a system call that failed
}

// Join joins what went wrong, the worse first, whose exit code counts.
func Join(err, less error) error {
	if err == nil || less == nil {
		return cmp.Or(err, less)
	}
	return WithCode(Code(err), errors.Join(err, less))
}

// OneLine folds joined errors.
func OneLine(err error) string {
	return strings.Join(strings.FieldsFunc(err.Error(), func(r rune) bool { return r == '\n' }), "; ")
}
