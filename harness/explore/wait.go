package explore

import (
	"errors"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// A lost wake-up is a deadlock. But a program also deadlocks on every correct manager if it waits for a transaction
// that it never finishes. The minimiser makes such programs when it drops a Commit, so the two must be told apart.

// endlessWait is the kind of a finding for which the program is to blame.
const endlessWait = "endless wait"

var errEndlessWait = errors.New("the program can wait for a transaction that it never finishes: " +
	"let another thread finish that transaction, or Cancel the context")

// A waitLog is what the calls of one execution have shown about its waits.
type waitLog struct {
	running         []*step
	begun, finished []core.Xid
	canceled        []int // These are indexes of keys.
}

func (l *waitLog) reset() {
	*l = waitLog{l.running[:0], l.begun[:0], l.finished[:0], l.canceled[:0]}
}

// returned notes the answer of a running step.
func (l *waitLog) returned(st *step, a *follow.Answer) {
	l.running = slices.DeleteFunc(l.running, func(other *step) bool { return other == st })
	if !a.OK() {
		return
	}
	switch st.Op {
	case follow.Begin:
		l.begun = append(l.begun, a.X)
	case follow.Commit, follow.Rollback, follow.CommitGroup, follow.CommitSerializable:
		l.finished = append(l.finished, st.Xids...)
	case follow.Cancel:
		l.canceled = append(l.canceled, st.Of)
	}
}

// explains reports whether f is a deadlock in which every running call is a Wait that must not return.
func (l *waitLog) explains(f *sched.Failure) bool {
	mustReturn := func(st *step) bool {
		return st.Op != follow.Wait || slices.Contains(l.canceled, st.Of) ||
			!slices.Contains(l.begun, st.Xid()) || slices.Contains(l.finished, st.Xid())
	}
	return f.Kind == sched.Deadlock && len(l.running) > 0 && !slices.ContainsFunc(l.running, mustReturn)
}
