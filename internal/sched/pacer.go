package sched

import (
	"iter"
	"slices"
	"sync/atomic"
)

// pacing is the open Pacer, if there is one.
var pacing atomic.Pointer[Pacer]

// A Pacer runs calls beside background threads that never end, under one fixed schedule,
// and counts the calls' steps: accesses of scheduled types, and waits. It records nothing
// else, so it can run states and executions far larger than those of [Explore].
//
// A background thread repeats a round. At an interruption of the call, each thread in
// turn runs until its round ends or it has to wait. A call that has to wait is interrupted
// at once. Locks are granted in the order of the requests, so a call cannot starve on a
// lock that its holders release. Stores are not buffered.
//
// Until Close, all scheduled types in the process belong to the Pacer's goroutine.
type Pacer struct {
	threads []*background
	current *background       // nil while the Pacer's own goroutine runs
	queues  map[*header][]int // the threads that wait for each lock

	stalled *stalledThread // or nil

	accesses int  // of all threads
	loading  bool // the next step is an atomic load

	pace    Pace
	calling bool
	steps   int
	due     int  // the call is interrupted when it has made this many steps
	aborted bool // threads are being unwound: nothing is scheduled, and locks do nothing
}

// A Pace is the schedule of one call, in the call's own steps.
type Pace struct {
	First  int // before the first interruption
	Period int // between interruptions
	Limit  int // after which the call is aborted

	// AtReading, if not nil, runs during each of the call's readings of the counter, which
	// take far longer than other steps. It must not wait.
	AtReading func()
}

type background struct {
	id      int // from 1; the Pacer's goroutine is 0
	resume  func() (struct{}, bool)
	stop    func()
	yield   func(struct{}) bool
	inRound bool
	steps   int // since it was resumed
}

// timeSlice is the most steps of a background thread in one interruption. It preempts a
// thread that spins without Yield.
const timeSlice = 1 << 14

// NewPacer returns a Pacer without background threads. It panics if another one is open or
// an exploration is under way.
func NewPacer() *Pacer {
	p := &Pacer{queues: map[*header][]int{}}
	if explorations.Load() > 0 || !pacing.CompareAndSwap(nil, p) {
		panic("sched: the process already has a scheduler")
	}
	forgetGlobals()
	return p
}

// Close ends the background threads.
func (p *Pacer) Close() {
	defer pacing.Store(nil)
	defer resetControlled()
	p.aborted = true
	for _, t := range p.threads {
		t.stop()
	}
	if p.stalled != nil {
		p.stalled.stop()
	}
}

// Repeat adds a background thread. It runs only during [Pacer.Call].
func (p *Pacer) Repeat(round func()) {
	t := &background{id: len(p.threads) + 1}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer endUnwind()
		t.yield = yield
		for more := true; more; more = yield(struct{}{}) {
			t.inRound = true
			round()
			t.inRound = false
		}
	})
	p.threads = append(p.threads, t)
}

// Call runs f, lets the rounds under way end, and returns the steps of f. It reports false
// if f exceeded the limit or a round did not end in as many turns. The shared state is then
// unusable, and only Close may follow.
func (p *Pacer) Call(pace Pace, f func()) (steps int, ok bool) {
	defer func() { steps, p.calling = p.steps, false }()
	defer endUnwind()
	p.pace, p.calling, p.steps, p.due = pace, true, 0, pace.First
	f()
	for range pace.Limit {
		busy := false
		for _, t := range p.threads {
			if t.inRound {
				p.run(t)
				busy = busy || t.inRound
			}
		}
		if !busy {
			return p.steps, true
		}
	}
	return p.steps, false
}

// endUnwind is deferred at the bottom of a thread that may be aborted.
func endUnwind() {
	if r := recover(); r != nil && r != (unwind{}) {
		panic(r)
	}
}

func (p *Pacer) run(t *background) {
	defer func() { p.current = nil }()
	p.current, t.steps = t, 0
	t.resume()
}

// thread returns the number of the running thread.
func (p *Pacer) thread() int {
	if p.current == nil {
		return 0
	}
	return p.current.id
}

// step precedes each access.
func (p *Pacer) step() {
	p.accesses++
	load := p.loading
	p.loading = false
	switch t := p.current; {
	case p.aborted:
	case p.stalled != nil && t == &p.stalled.background:
		p.stalled.step(load)
	case t != nil:
		if t.steps++; t.steps > timeSlice {
			p.wait()
		}
	case p.calling:
		if p.steps >= p.pace.Limit {
			p.aborted = true
			panic(unwind{})
		}
		if p.steps >= p.due {
			p.due = p.steps + p.pace.Period
			for _, t := range p.threads {
				p.run(t)
			}
		}
		p.steps++
		controlled.ticks = 0
	}
}

// wait lets the other threads run.
func (p *Pacer) wait() {
	switch t := p.current; {
	case p.aborted:
		panic(unwind{})
	case p.stalled != nil:
		panic(Stuck(stallSite()))
	case t != nil:
		if !t.yield(struct{}{}) {
			panic(unwind{})
		}
	case p.calling:
		p.due = p.steps
		p.step()
	default:
		panic(Stuck(Where() + " waits while no other thread runs"))
	}
}

// pacedLock takes the lock h with try, after the threads that asked earlier. It reports
// false, and does nothing, if no Pacer is open.
func pacedLock(h *header, try func() bool) bool {
	p := pacing.Load()
	if p == nil {
		return false
	}
	p.step()
	if p.aborted || !queued(h) && try() {
		return true
	}
	self := p.thread()
	p.queues[h] = append(p.queues[h], self)
	for p.queues[h][0] != self || !try() {
		p.wait()
	}
	p.queues[h] = slices.Delete(p.queues[h], 0, 1)
	return true
}

// queued reports whether a thread of a Pacer waits for the lock h. A TryLock must not
// overtake it.
func queued(h *header) bool {
	p := pacing.Load()
	return p != nil && len(p.queues[h]) > 0
}
