package sched

const freePauses = 2 // in one operation

// Wait is [Yield] for instrumented code. The loop around it must have no state of its own.
func Wait() {
	switch x := tick(); {
	case x != nil && len(x.cur.seen) == 0: // the round has written
		Pause()
	case x == nil && explorations.Load() > 0:
		block(func() string { return "while no other thread runs" })
	default:
		Yield()
	}
}

// Pause stands for runtime.Gosched or time.Sleep in a loop that may write, or give up. From
// its third Pause in an operation, a thread waits until no other can run. That omits
// schedules, so the search is not complete.
func Pause() {
	x := tick()
	if x == nil {
		if p := pacing.Load(); p != nil && p.calling || !Controlled() {
			Yield()
		} else if len(controlled.goroutines) > 0 {
			controlled.pass()
		}
		return
	}
	t := x.cur
	if t.pauses++; t.pauses > freePauses {
		x.idle++
		t.pausedAt = x.idle
		x.untilEnd(func() { x.await(t, nil) })
		t.pausedAt = 0
	}
}

// longestPaused returns the thread that has been in Pause for the longest time, if any.
func (x *Execution) longestPaused() (oldest mask) {
	at := x.idle + 1
	for i, t := range x.threads {
		if t.pausedAt > 0 && t.pausedAt < at && !x.suspended(t) {
			oldest, at = bit(i), t.pausedAt
		}
	}
	return oldest
}
