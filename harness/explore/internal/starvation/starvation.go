// Package starvation checks that every operation of a manager completes within a bounded number
// of its own steps while writers, readers and vacuums run continuously.
//
// A step is an atomic access, a lock operation or a wait. The operation is
// interrupted after every [Period] steps, and each background thread then runs one
// round of work, such as a whole transaction. If the operation retries a constant
// amount of work, one attempt fits between two interruptions and succeeds. If it
// retries a walk over a large state, every attempt is interrupted, and the operation
// reaches the step limit. The schedule is fixed, so results repeat. While a commit,
// abort or prune reads the time stamp counter, another thread also polls xids.
//
// Steps are visible only with -tags sim, in managers that use xidlab/internal/sync or are built
// by xbench explore -with. Accesses to non-atomic memory are not counted. Nothing
// else in the process may use a manager during a check.
//
//   - States: a new manager; 128 aborts, open transactions, guards, gaps, pins, idle sessions or
//     serializable transactions; a history or prune behind a guard.
//   - Backgrounds: writers, replay, readers, guards, sessions, pins, horizons, prunes and
//     checkpoints: alone, with a writer, and all together.
//   - Verdict: a call starves if it has not returned after 16,384 of its own steps; a deadlock or
//     panic also fails the check.
//   - Skipped: operations, states and backgrounds that need a missing capability; the output lists
//     the operations.
//
// Tests with XIDLAB_LONG=1 add managers of default size, with 16 times the limit because a segment
// has 4096 xids.
package starvation

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/internal/catalog"
	"xidlab/internal/exit"
	"xidlab/internal/sched"
)

const (
	// Period is the number of steps that the checked operation takes before it is
	// interrupted and the background threads run.
	Period = 32

	// Size is the number of aborts, open transactions, guards, xid gaps or pins that a
	// scenario with a large initial state creates.
	Size = 4 * Period

	// Limit is the step limit for a manager configured with small sizes. A manager that does
	// maintenance in batches of thousands of xids needs a higher limit.
	Limit = 128 * Size
)

// ErrInvisible means that the manager's steps cannot be counted.
var ErrInvisible = errors.New("the manager's steps cannot be counted: build with -tags sim and use xidlab/internal/sync, or run xbench explore -starvation -with")

// ErrNoVerdict is wrapped by the error of a check that the scheduler could not finish.
var ErrNoVerdict = exit.ErrNoVerdict

// A Result describes the worst case found for an operation: the call that took the
// most steps.
type Result struct {
	Operation  string
	State      string
	Background string
	Steps      int
	Starved    bool // the call was aborted at the limit, or left a background thread stuck
	Scenarios  int  // the number of scenarios run
}

func (r Result) String() string {
	verdict := fmt.Sprintf("takes %d steps", r.Steps)
	if r.Steps == 1 {
		verdict = "takes 1 step"
	}
	if r.Starved {
		verdict = "starves"
	}
	return fmt.Sprintf("%s %s (initial state: %s; background: %s)", r.Operation, verdict, r.State, r.Background)
}

// Operations returns the names of the operations that m supports.
func Operations(m core.Manager) []string { return operationNames(m, true) }

// Skipped returns the names of the operations for which m lacks a capability.
func Skipped(m core.Manager) []string { return operationNames(m, false) }

func operationNames(m core.Manager, supported bool) (names []string) {
	for _, op := range catalog.Operations {
		if op.Needs(m) == supported {
			names = append(names, op.Name)
		}
	}
	return names
}

// Check runs the named operation in every combination of initial state and background load, each
// on a new manager, until a call exceeds the step limit. It returns an error if the
// operation is unknown, the manager deadlocks or panics, or a valid call fails. If
// the check itself cannot be done, the error is [ErrInvisible] or wraps
// [ErrNoVerdict].
func Check(open func() core.Manager, name string, limit int) (worst Result, err error) {
	m := func() core.Manager {
		defer sched.Control()() // for the goroutines that it starts
		return open()
	}()
	if !slices.Contains(Operations(m), name) {
		return worst, fmt.Errorf("no operation %q: choose from %s", name, strings.Join(Operations(m), ", "))
	}
	if err := checkVisible(open); err != nil {
		return worst, err
	}
	op := catalog.Operations[slices.IndexFunc(catalog.Operations, func(op catalog.Operation) bool { return op.Name == name })]
	for _, state := range catalog.States {
		if !state.Needs(m) {
			continue
		}
		for _, background := range backgrounds(m) {
			r, err := scenario{op, state, background}.run(open, limit)
			worst.Scenarios++
			r.Scenarios = worst.Scenarios
			if err != nil {
				return r, fmt.Errorf("%s (initial state: %s; background: %s): %w", name, r.State, r.Background, err)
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

func checkVisible(open func() core.Manager) (err error) {
	defer recoverInto(&err)
	p := sched.NewPacer()
	defer p.Close()
	m := open()
	if steps, _ := p.Call(sched.Pace{Limit: Limit}, func() { m.Begin() }); steps == 0 {
		return ErrInvisible
	}
	return nil
}

// recoverInto is deferred to turn a panic of the manager or the scheduler into an error.
func recoverInto(err *error) {
	switch p := recover().(type) {
	case nil:
	case sched.Stuck:
		*err = fmt.Errorf("deadlock: %s: look for a missing Unlock", p)
	case sched.Undecided:
		*err = fmt.Errorf("%w: %s", ErrNoVerdict, p)
	default:
		*err = fmt.Errorf("panic: %v", p)
	}
}

type scenario struct {
	op         catalog.Operation
	state      catalog.State
	background background
}

// start builds the state on m and adds the background to p.
func (s scenario) start(p *sched.Pacer, m core.Manager) *catalog.Fixture {
	f := catalog.NewFixture(m, Size)
	s.state.Build(f)
	for _, t := range s.background.threads {
		p.Repeat(func() { t.round(f) })
	}
	return f
}

func (s scenario) run(open func() core.Manager, limit int) (r Result, err error) {
	r = Result{Operation: s.op.Name, State: s.state.Name, Background: s.background.name}
	defer recoverInto(&err)
	p := sched.NewPacer()
	defer p.Close()
	f := s.start(p, open())
	// Later calls reach amortized work, and each is first interrupted at a different step.
	// The background adds to the state during each call, so long calls are not repeated.
	for ; f.Call < catalog.Calls && r.Steps < 2*Size && !r.Starved; f.Call++ {
		pace := sched.Pace{First: f.Call, Period: Period, Limit: limit}
		if f.Call == 0 {
			pace.First = Period // a head start, or a vacuum would clear the state first
		}
		if slices.Contains(polled, s.op.Name) {
			pace.AtReading = func() { poll(f) }
		}
		steps, ok := p.Call(pace, s.op.Prepare(f))
		r.Steps, r.Starved = max(r.Steps, steps), !ok
	}
	return r, f.Err
}
