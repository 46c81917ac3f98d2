package pipeline

import "xidlab/internal/sync"

// Commit calls apply with a new timestamp, and returns once that is visible.
//
// The calls of apply are not ordered: that of a later timestamp may begin and end first. So apply must not check for
// conflicts, or append to a log that is replayed in order. Use [Engine.CommitOrdered] for both. apply must not
// wait for a later commit to return, because that commit waits for it.
//
// If apply panics or calls [runtime.Goexit], its timestamp never becomes visible, and the engine stops. Commits with
// lower timestamps still finish, and readers go on. Every other commit panics with an error that names the cause, and
// wraps it if it is an error. The store must then recover as after a crash, with a new engine.
func (e *Engine) Commit(apply func(ts uint64)) {
	var applying uint64 // the timestamp while apply runs, and otherwise 0
	defer func() {
		if applying != 0 {
			e.abandon(applying, recover())
		}
	}()
	ts := e.latest.Add(1)
	if ts >= stopped { // I8
		e.panicStopped()
	}
	applying = ts
	apply(ts)
	applying = 0
	for spins := e.sizes.Spins; e.visible.Load() != ts-1; { // I1
		if spins--; spins == 0 || e.sleepers.Load() > 0 {
			e.sleep(ts)
			return
		}
	}
	e.visible.Store(ts)
	if e.sleepers.Load() > 0 { // I2: a sleeper that this misses reads visible later
		e.mu.Lock()
		e.publishSleepers()
		e.mu.Unlock()
	}
}

// CommitOrdered is like [Engine.Commit], but first calls step with the timestamp. The steps of all commits run one at a
// time, in the order of their timestamps. A store checks for conflicts and appends to its log there. It writes its rows
// and waits for the disk in apply, which runs in parallel.
//
// A step cannot check against the rows, because an earlier commit may not have written them yet. So each step must
// record the keys that it accepts, and check against that record. The example does this.
//
// If step returns an error, the commit is refused: apply does not run, and no other commit gets that timestamp.
// CommitOrdered returns the error once all earlier commits are visible, so a retry sees the conflicting one.
// A refused commit must leave nothing in the log. So a step or an apply that fails to write must panic.
//
// A panic or Goexit in step stops the engine, as one in apply does. A commit that panics after its step may be in the
// log, so only recovery decides its outcome. Commit has no step, so use it only for what needs no check and no log.
func (e *Engine) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) (refusal error) {
	e.ordering.Lock() // I6
	locked := true
	defer func() {
		if locked { // I8: Commit has already stopped the engine, so no step follows half a log record
			e.ordering.Unlock()
		}
	}()
	e.Commit(func(ts uint64) {
		refusal = step(ts)
		locked = false
		e.ordering.Unlock()
		if refusal == nil { // I7
			apply(ts)
		}
	})
	return refusal
}

// A sleeper is a commit that has finished its apply, and waits for an earlier one.
type sleeper struct {
	woken  sync.Mutex      // locked until the commit is published, or can never be
	failed sync.Cell[bool] // written before woken is unlocked
}

// sleep returns once the applied commit ts is visible. It panics if an earlier commit fails.
func (e *Engine) sleep(ts uint64) {
	s := new(sleeper)
	s.woken.Lock()
	e.mu.Lock()
	(*e.asleep.Write())[ts] = s
	e.sleepers.Add(1)   // before it reads visible, while the predecessor writes visible before it reads sleepers
	e.publishSleepers() // I2: so at least one of the two sees the other
	e.failSleeper(ts)   // I8: a failure that this misses finds the sleeper
	e.mu.Unlock()
	s.woken.Lock() // waits for the Unlock in wake
	defer s.woken.Unlock()
	if *s.failed.Read() {
		e.panicStopped()
	}
}

// publishSleepers publishes and wakes the sleepers that follow visible without a gap. The caller holds mu.
func (e *Engine) publishSleepers() {
	asleep := *e.asleep.Read()
	for ts := e.visible.Load() + 1; asleep[ts] != nil; ts++ {
		e.visible.Store(ts) // before the commit wakes, so that a reader sees it once it has returned
		e.wake(ts)
	}
}

// wake ends the sleep of the commit ts. The caller holds mu.
func (e *Engine) wake(ts uint64) {
	asleep := *e.asleep.Write()
	e.sleepers.Add(-1)
	asleep[ts].woken.Unlock()
	delete(asleep, ts)
}
