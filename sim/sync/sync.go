// Package sync has the API of the standard sync, with operations that the model checker
// schedules.
package sync

import "xidlab/internal/sched"

type (
	Mutex   = sched.Mutex
	Once    = sched.Once
	Pool    = sched.Pool
	RWMutex = sched.RWMutex
)
