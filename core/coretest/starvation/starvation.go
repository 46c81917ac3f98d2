// Package starvation checks that every operation of a manager completes within a bounded
// number of its own steps beside writers, readers and vacuums that never stop.
//
// A step is an atomic access, a lock operation or a wait. After every [Period] steps of the
// operation, each background thread runs a round, such as a whole transaction. A retry loop
// around constant work fits between two interruptions. A retry loop around a walk of a
// large state does not, and reaches the limit. The schedule is fixed, so results repeat.
//
// Steps are visible only with -tags sim, in managers that use xidlab/internal/sync. Work on
// plain memory counts as no step. Nothing else in the process may use a manager during a
// check.
package starvation

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/internal/sched"
)

const (
	// Period is the number of an operation's steps between two interruptions.
	Period = 32

	// Size is the number of aborts, open transactions, guards, gaps or pins in a large state.
	Size = 4 * Period

	// Limit is the step limit for a manager of small sizes. One that does its maintenance in
	// batches of thousands of xids needs a higher one.
	Limit = 128 * Size

	// calls is how often a scenario calls its operation, at most. Later calls reach amortized
	// work, and each is first interrupted at a different step.
	calls = 8
)

// ErrInvisible means that the manager's steps cannot be counted.
var ErrInvisible = errors.New("the manager makes no visible steps: build with -tags sim and use xidlab/internal/sync")

// A Result is the longest call of an operation.
type Result struct {
	Operation  string
	State      string
	Background string
	Steps      int
	Starved    bool // the call was aborted at the limit, or left a background thread stuck
	Scenarios  int  // how many were run
}

func (r Result) String() string {
	verdict := fmt.Sprintf("takes %d steps", r.Steps)
	if r.Steps == 1 {
		verdict = "takes 1 step"
	}
	if r.Starved {
		verdict = "starves"
	}
	return fmt.Sprintf("%s %s: %s, beside %s", r.Operation, verdict, r.State, r.Background)
}

// Operations returns the names of the operations that m supports.
func Operations(m core.Manager) (names []string) {
	for _, op := range operations {
		if op.needs(m) {
			names = append(names, op.name)
		}
	}
	return names
}

// Check runs the named operation in every state beside every background, each time on a new
// manager, until a call exceeds the limit of steps. An error is an unknown operation,
// [ErrInvisible], or a valid call that the manager refused.
func Check(open func() core.Manager, name string, limit int) (worst Result, err error) {
	m := open()
	if !slices.Contains(Operations(m), name) {
		return worst, fmt.Errorf("no operation %q: choose from %s", name, strings.Join(Operations(m), ", "))
	}
	if !visible(m) {
		return worst, ErrInvisible
	}
	op := operations[slices.IndexFunc(operations, func(op operation) bool { return op.name == name })]
	for _, state := range states {
		if !state.needs(m) {
			continue
		}
		for _, background := range backgrounds(m) {
			r, err := scenario{op, state, background}.run(open, limit)
			worst.Scenarios++
			r.Scenarios = worst.Scenarios
			if err != nil {
				return r, fmt.Errorf("%s: %s, beside %s: %w", name, r.State, r.Background, err)
			}
			if r.Starved {
				return r, nil
			}
			if r.Steps > worst.Steps || r.Scenarios == 1 {
				worst = r
			}
		}
	}
	return worst, nil
}

func visible(m core.Manager) bool {
	p := sched.NewPacer()
	defer p.Close()
	steps, _ := p.Call(sched.Pace{Limit: Limit}, func() { m.Begin() })
	return steps > 0
}

type scenario struct {
	op         operation
	state      state
	background background
}

// start builds the state on m and adds the background to p.
func (s scenario) start(p *sched.Pacer, m core.Manager) *fixture {
	f := newFixture(m)
	s.state.build(f)
	for _, t := range s.background.threads {
		p.Repeat(func() { t.round(f) })
	}
	return f
}

func (s scenario) run(open func() core.Manager, limit int) (Result, error) {
	p := sched.NewPacer()
	defer p.Close()
	f := s.start(p, open())
	r := Result{Operation: s.op.name, State: s.state.name, Background: s.background.name}
	// The background adds to the state during each call, so long calls are not repeated.
	for ; f.call < calls && r.Steps < 2*Size && !r.Starved; f.call++ {
		pace := sched.Pace{First: f.call, Period: Period, Limit: limit}
		if f.call == 0 {
			pace.First = Period // a head start, or a vacuum would clear the state first
		}
		steps, ok := p.Call(pace, s.op.prepare(f))
		r.Steps, r.Starved = max(r.Steps, steps), !ok
	}
	return r, f.err
}
