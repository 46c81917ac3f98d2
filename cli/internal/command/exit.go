package command

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"xidlab/harness"
)

// Exit codes. They are part of the interface; the help lists them.
const (
	exitOK           = 0
	exitFailed       = 1 // a variant broke a promise
	exitUsage        = 2 // the command line, or a file that it names, is wrong
	exitInconclusive = 3 // a comparison or an isolation level that could not be decided
	exitEnvironment  = 4 // this machine does not let xbench do what it was asked to
	exitInterrupted  = 130
)

// A codedError chooses the exit code.
type codedError struct {
	code int
	err  error
}

func (e *codedError) Error() string { return e.err.Error() }
func (e *codedError) Unwrap() error { return e.err }

func usageError(err error) error       { return &codedError{exitUsage, err} }
func environmentError(err error) error { return &codedError{exitEnvironment, err} }

func exitCode(err error) int {
	var coded *codedError
	switch {
	case err == nil:
		return exitOK
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	case errors.Is(err, harness.ErrBroken):
		return exitFailed
	case errors.As(err, &coded):
		return coded.code
	}
	return exitEnvironment // what nobody foresaw is a file or a system call that failed
}

// join joins what went wrong, the worse first, whose exit code counts.
func join(err, less error) error {
	if err == nil || less == nil {
		return cmp.Or(err, less)
	}
	return &codedError{exitCode(err), errors.Join(err, less)}
}

// oneLine folds joined errors.
func oneLine(err error) string {
	return strings.Join(strings.FieldsFunc(err.Error(), func(r rune) bool { return r == '\n' }), "; ")
}
