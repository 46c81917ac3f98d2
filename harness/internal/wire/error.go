package wire

import "fmt"

// An Error says what is wrong with a binary file, and where.
type Error struct {
	File   string
	Offset int64 // in bytes
	Err    error // tells the kind of damage
}

func (e *Error) Error() string { return fmt.Sprintf("%s: offset %d: %v", e.File, e.Offset, e.Err) }
func (e *Error) Unwrap() error { return e.Err }
