package sched

import (
	"fmt"
	"iter"
)

// A StallPoint is the last access of a stalled call.
type StallPoint struct {
	Step  int    // from 1, loads included
	Where string // see [Where]
}

type stalledThread struct {
	background
	calling bool
	writes  int // left until the stall
	point   StallPoint
}

// Stall runs prepare and then its call on a new thread, and stalls the thread for good after
// the call's nth write. A write is any access but an atomic load: other threads cannot tell
// a stall after a load from one before it. If the call has fewer writes, it returns and
// Stall reports false.
//
// A Pacer has one stalled thread at most, and then no background threads. So nothing can
// end a wait, which panics with a [Stuck] that is its location.
func (p *Pacer) Stall(n int, prepare func() (call func())) (StallPoint, bool) {
	if p.stalled != nil || len(p.threads) > 0 {
		panic("sched: Stall on a Pacer that has other threads")
	}
	t := &stalledThread{background: background{id: 1}, writes: n}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer endUnwind()
		t.yield = yield
		call := prepare()
		t.calling = true
		call()
	})
	p.stalled = t
	p.run(&t.background)
	return t.point, t.writes == 0
}

// stallSite is [Where] in the code that calls a wrapper of this package.
func stallSite() string {
	return caller("xidlab/internal/sync.Yield", "xidlab/internal/tsc.Read").where
}

// stallSteps is the most steps of a call before its stall.
const stallSteps = 1 << 20

// step precedes each access of t.
func (t *stalledThread) step(load bool) {
	if !t.calling {
		return
	}
	if t.writes == 0 {
		t.yield(struct{}{}) // returns only in Close
		panic(unwind{})
	}
	if t.steps++; t.steps > stallSteps {
		panic(Undecided(fmt.Sprintf("%s still runs after %d steps", Where(), stallSteps)))
	}
	if !load {
		if t.writes--; t.writes == 0 {
			t.point = StallPoint{t.steps, stallSite()}
		}
	}
}
