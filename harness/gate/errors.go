package gate

import (
	"errors"

	"xidlab/harness/gate/internal/host"
)

// An EnvironmentError reports that this machine lacks something that the gate needs, or does not
// permit an action.
type EnvironmentError struct{ Err error }

func (e *EnvironmentError) Error() string { return e.Err.Error() }
func (e *EnvironmentError) Unwrap() error { return e.Err }

// exported turns the error of an internal package into an [EnvironmentError], if the machine caused it.
func exported(err error) error {
	if _, ok := errors.AsType[*host.Error](err); ok {
		return &EnvironmentError{Err: err}
	}
	return err
}
