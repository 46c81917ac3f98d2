package pglog

import (
	"errors"
	"fmt"
)

// The kinds of error in a log; see [logError]. Test with [errors.Is].
var (
	// errForeign means that the file is not in a supported format.
	errForeign = errors.New("not a PostgreSQL csvlog, jsonlog or stderr log")
	// errVersion means that the csvlog is from an unsupported PostgreSQL version.
	errVersion = errors.New("csvlog of an unsupported version of PostgreSQL")
	// errTruncated means that the file ends in the middle of a line or of a compressed stream.
	errTruncated = errors.New("the file is truncated")
	// errDamaged means that a line is not in the format of its file, or appears twice.
	errDamaged = errors.New("damaged")
	// errNoStatements means that the log contains no statements to import.
	errNoStatements = errors.New("no statements in the log; was it written with log_statement = all?")
	// errPrefix means that the log_line_prefix of a stderr log is unknown or lacks a required %
	// escape.
	errPrefix = errors.New("log_line_prefix")
	// errTranslated means that the server's messages are not in English.
	errTranslated = errors.New("the messages are translated; record the log with lc_messages = 'C'")
	// errLimit means that a record or the trace exceeds a limit, such as [Options].MaxRecord or [Options].MaxMemory.
	errLimit = errors.New("exceeds the limit")
)

// An logError describes an error in a log and its position. It never quotes the log, which may contain secrets.
type logError struct {
	position
	Err error
}

func (e *logError) Error() string { return e.position.String() + ": " + e.Err.Error() }

// Unwrap returns the kind of error.
func (e *logError) Unwrap() error { return e.Err }

func damaged(at position, f logFormat, what string) error {
	return &logError{at, fmt.Errorf("%w %s: %s; copy the log again, or delete this line", errDamaged, f, what)}
}
