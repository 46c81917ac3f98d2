//go:build sim

package backoff

import "xidlab/internal/sync/atomic"

// Turns does nothing for the model checker, which already tries every delay of a thread.
type Turns struct{}

// Collided returns at once.
func (*Turns) Collided(uint64, *atomic.Uint64) {}
