package explore

import (
	"fmt"
	"slices"

	"xidlab/internal/exit"
	"xidlab/internal/sched"
)

// ErrNoVerdict is wrapped by the error of an inconclusive search: the manager is
// nondeterministic, uses uninstrumented synchronization, or exceeds a limit.
var ErrNoVerdict = exit.ErrNoVerdict

// ErrInvisible means that the manager's threads communicate through uninstrumented
// code, which the model checker cannot see. It wraps [ErrNoVerdict].
var ErrInvisible = fmt.Errorf("%w: the model checker cannot see all of the manager's synchronization", ErrNoVerdict)

var errUnrepeatable = fmt.Errorf("%w: the same schedule gave different results: make the manager independent of time, addresses, random seeds and earlier managers", ErrNoVerdict)

// checkVisible refuses m before s runs on it: a thread that waited for a standard lock
// would block the scheduler.
func (s *script) checkVisible(m specimen) error {
	if len(s.threads) > 1 && m.unscheduled != "" {
		return fmt.Errorf("%w: %s is not instrumented", ErrInvisible, m.unscheduled)
	}
	return nil
}

// confirm returns an error unless f is a repeatable violation that has really happened.
//
// The oracle judges real-time orders that were not run, assuming that operations without
// dependent accesses commute. That is false if they share uninstrumented state. So the
// order that it objects to is run, and must give the same answers.
func (e *explorer) confirm(f *finding) error {
	if f.kind == sched.Livelock.String() {
		return e.c.confirmLivelock(f.schedule, f.steps)
	}
	x := sched.Rerun(e.c.start, f.schedule)
	switch kind := e.judgeExecution(x); {
	case kind != f.kind, f.answers != "" && e.answers() != f.answers:
		return errUnrepeatable
	case kind == sched.Uncontrolled.String():
		return fmt.Errorf("%w: %s", ErrNoVerdict, e.failure.Text)
	case kind != NotLinearizable:
		return nil
	}
	j := e.judge()
	if j.setupWrong != "" {
		return nil
	}
	if ok, _ := j.linearizable(literalOrder(e.ops, nil)); !ok {
		return nil // the order that was run is wrong
	}
	_, returns := j.linearizable(e.called)
	return e.checkCommutes(x, returns)
}

// checkCommutes runs x, which the client has just finished, with another order of returns.
func (e *explorer) checkCommutes(x *sched.Execution, returns []int) error {
	want := e.answers()
	if !x.Reorder(e.c.start, returns) || e.c.finish() != nil || e.answers() != want {
		return fmt.Errorf("%w: operations that share no instrumented variable affect each other", ErrInvisible)
	}
	return nil
}

// probe tests the assumption of [explorer.confirm] on an execution without a violation, by
// preferring the last thread.
func (e *explorer) probe(schedule sched.Schedule) error {
	x := sched.Rerun(e.c.start, schedule)
	if e.judgeExecution(x) != "" {
		return errUnrepeatable
	} else if e.failure != nil || e.c.gaveUp() { // there are no answers to compare
		return nil
	}
	returns := make([]int, len(e.ops))
	for p := range returns {
		returns[p] = p
	}
	slices.Reverse(returns)
	return e.checkCommutes(x, returns)
}

// confirmLivelock returns an error if an execution that reached the step limit can end.
func (c *client) confirmLivelock(schedule sched.Schedule, steps int) error {
	if !sched.Terminates(c.start, schedule) {
		return nil
	}
	events := sched.Replay(c.start, schedule, nil).Events()
	if len(events) < steps {
		return errUnrepeatable
	}
	return fmt.Errorf("%w: %s%s%d steps: use smaller sizes, or call runtime.Gosched in a loop that waits", ErrNoVerdict, events[steps-1].Where, sched.OverLimit, steps)
}
