package pglog

import (
	"errors"
	"fmt"
)

// The kinds of error in a log; see [Error]. Test with [errors.Is].
var (
	// ErrForeign means that the file is not in a supported format.
	ErrForeign = errors.New("not a PostgreSQL csvlog, jsonlog or stderr log")
	// ErrVersion means that the csvlog is from an unsupported PostgreSQL version.
	ErrVersion = errors.New("csvlog of an unsupported version of PostgreSQL")
	// ErrTruncated means that the file ends in the middle of a line or of a compressed stream.
	ErrTruncated = errors.New("the file is truncated")
	// ErrDamaged means that a line is not in the format of its file, or appears twice.
	ErrDamaged = errors.New("damaged")
	// ErrNoStatements means that the log contains no statements to import.
	ErrNoStatements = errors.New("no statements in the log; was it written with log_statement = all?")
	// ErrPrefix means that the log_line_prefix of a stderr log is unknown or lacks a required %
	// escape.
	ErrPrefix = errors.New("log_line_prefix")
	// ErrTranslated means that the server's messages are not in English.
	ErrTranslated = errors.New("the messages are translated; record the log with lc_messages = 'C'")
	// ErrLimit means that a record or the trace exceeds a limit, such as [Options].MaxRecord or [Options].MaxMemory.
	ErrLimit = errors.New("exceeds the limit")
)

// An Error describes an error in a log and its position. It never quotes the log, which may contain secrets.
type Error struct {
	Position
	Err error
}

func (e *Error) Error() string { return e.Position.String() + ": " + e.Err.Error() }

// Unwrap returns the kind of error.
func (e *Error) Unwrap() error { return e.Err }

func damaged(at Position, f logFormat, what string) error {
	return &Error{at, fmt.Errorf("%w %s: %s; copy the log again, or delete this line", ErrDamaged, f, what)}
}
