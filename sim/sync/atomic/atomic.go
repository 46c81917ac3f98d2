// Package atomic has the API of the standard sync/atomic, with operations that the model
// checker schedules.
package atomic

import "xidlab/internal/sched"

type (
	Bool           = sched.Bool
	Int64          = sched.Int64
	Uint32         = sched.Uint32
	Uint64         = sched.Uint64
	Pointer[T any] = sched.Pointer[T]
)
