package explore

import (
	"xidlab/core"
	"xidlab/internal/sched"
)

// leakRounds is the number of transactions that look for a leaked lock, which may be a shard's.
const leakRounds = 1 << 10

// checkLeaks panics if an instrumented lock stays held after an execution.
//
// A lock may belong to an open transaction or guard, so those are ended first. A lock that
// remains is a deadlock if a later call waits for it. Otherwise there is no verdict.
func (c *client) checkLeaks() {
	if !sched.LocksHeld() {
		return
	}
	if c.SessionsOnly {
		panic(sched.Undecided("a lock is still held after all sessions were closed: look for a missing Unlock"))
	}
	for _, g := range c.Guards {
		g.Release()
	}
	for _, x := range c.known {
		if c.Manager.Status(x) == core.Active {
			_ = c.Manager.Rollback(x)
		}
	}
	for round := 0; sched.LocksHeld(); round++ {
		if round == leakRounds {
			panic(sched.Undecided("a lock is still held after all transactions have ended, although new transactions are not blocked: look for a missing Unlock"))
		}
		x := c.Manager.Begin()
		c.Manager.Snapshot(x)
		if round < leakRounds/2 {
			_ = c.Manager.Commit(x)
		} else {
			_ = c.Manager.Rollback(x)
		}
	}
}
