package sched

import (
	"runtime"
	"slices"
	"strings"
	"unsafe"
)

// sequential is the state of the goroutines outside the threads of an execution.
//
// There the caller has priority. Goroutines run only while it waits, in rounds: each in turn,
// until it waits too. A timer expires after a round in which nothing changed.
type sequential struct {
	goroutines []*goroutine
	current    *goroutine // nil while the caller runs

	changes   int // of atomics, locks and channels
	lastRound int // changes when the caller last waited
	rounds    int // of the caller's current wait
	steps     int

	fatal string // see Fatal
}

const (
	maxRounds   = 1 << 10 // of a wait
	busyRounds  = 16      // after which a timer expires even if goroutines keep running
	sliceSteps  = 1 << 8  // between preemptions
	settleLimit = 64      // rounds
)

// round reports whether a goroutine has changed anything.
func (s *sequential) round() bool {
	defer func() { s.current = nil }()
	before := s.changes
	for _, g := range s.goroutines {
		if !g.done && (g.waiter == nil || g.waiter.done) {
			s.current = g
			g.resume()
		}
	}
	s.goroutines = slices.DeleteFunc(s.goroutines, func(g *goroutine) bool { return g.done })
	return s.changes != before
}

// pass lets the others run once, and reports whether a wait can still end.
func (s *sequential) pass() bool {
	if s.current != nil {
		s.current.park()
		return true
	}
	if s.changes != s.lastRound { // the caller has gone on since
		s.rounds, controlled.time.expiries = 0, 0
	}
	if s.rounds++; (!s.round() || s.rounds%busyRounds == 0) && controlled.time.mayExpire(s.rounds > patience) {
		controlled.time.expireNext()
	}
	s.lastRound = s.changes
	return s.rounds <= maxRounds
}

// block is one round of a wait outside the threads. waitsFor is called only if the wait cannot end.
func block(waitsFor func() string) {
	if p := pacing.Load(); p != nil {
		p.wait()
	} else if !controlled.pass() {
		panic(Stuck(Where() + " waits " + waitsFor()))
	}
}

// preempt precedes a step, so that a loop that polls without yielding lets the others run.
func preempt() {
	if s := &controlled.sequential; running.Load() == nil && explorations.Load() > 0 && len(s.goroutines) > 0 {
		if s.steps++; s.steps%sliceSteps == 0 {
			s.pass()
		}
	}
}

func noteChange() {
	if Controlled() {
		controlled.changes++
	}
}

// Settle runs the goroutines until they wait. It is for a program's setup and end.
func Settle() {
	for i := 0; i < settleLimit && controlled.round(); i++ {
	}
	if controlled.fatal != "" {
		panic(&Failure{Kind: Breached, Text: controlled.fatal, Thread: -1, Op: -1, Fatal: true, GaveUp: TimedOut()})
	}
}

// Idle is [Settle], and lets each timer expire once, except timeouts.
func Idle() {
	Settle()
	for _, t := range controlled.time.prompt() {
		if slices.Contains(controlled.time.armed, t) {
			t.expire()
			Settle()
		}
	}
}

// initialization records what packages have started before main. It belongs to no execution, so
// it never runs. That is a possible schedule, but searches are incomplete and waits prove nothing.
var initialization struct {
	where   string // of a goroutine or timer, or ""
	delayed []func()

	channels map[unsafe.Pointer]string // their names
}

func initializing() bool {
	pcs := make([]uintptr, 1<<8)
	for _, pc := range pcs[:runtime.Callers(1, pcs)] {
		if strings.HasPrefix(runtime.FuncForPC(pc-1).Name(), "runtime.doInit") {
			return true
		}
	}
	return false
}

func goUncontrolled(f func()) {
	if instrumented && initializing() {
		initialization.where, initialization.delayed = Where(), append(initialization.delayed, f)
		return
	}
	outsiders.busy.Add(1)
	go func() {
		defer outsiders.busy.Add(-1)
		f()
	}()
}

// startDelayed precedes a real wait: a package's initialization may need its goroutines.
func startDelayed() {
	if instrumented && initializing() {
		for _, f := range initialization.delayed {
			go f()
		}
		initialization.delayed = nil
	}
}

// instrumented is set if the process has rewritten packages. Their channels are scheduled.
var instrumented bool

// Instrument must be called before the first rewritten package is initialized.
func Instrument() { instrumented = true }

// Instrumented reports whether [Instrument] was called.
func Instrumented() bool { return instrumented }
