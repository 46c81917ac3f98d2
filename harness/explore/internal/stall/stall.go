// Package stall checks that a thread that stalls for good inside an operation does not stop
// reclamation. It counts steps and bytes, so results repeat.
//
// One thread stalls after a write of its call. Another thread then ends the transactions
// and guards that the call does not need, and runs transactions. The memory that the manager
// reaches must stay bounded, and the horizon must advance. The reference is a second manager
// in the same state, where the call is replaced by what it may hold, such as a guard.
//
// Steps are visible only with -tags sim. The manager must have small sizes, so that a few
// transactions reach compaction. Nothing else in the process may use a manager during a check.
//
// # Method
//
//   - States: six of the starvation check's, of size 8, and a long run of transactions while a
//     guard is held; all of them, with more arguments, if XIDLAB_LONG=1.
//   - Loads: commits; commits with short guards and a periodic OldestRequired; for a [core.Opener],
//     the latter through a session too, on a new manager or, if XIDLAB_LONG=1, in every state.
//   - A call may hold: the transactions that it begins or finishes, or its pin; Retain,
//     RetainSnapshot, Release, Close and serializable calls also a guard. Snapshot may hold its
//     owner, and what that protects.
//   - Memory: the bytes that the manager reaches grow by at most one per transaction, plus 1.25
//     times the reference's growth if that holds a guard; after the long history they exceed the
//     reference's by at most 4 KiB.
//   - Horizon: it passes the first quarter of the run, or reaches the reference's horizon.
//   - Late work: on a new manager, Begin and AllocateCommitted of an epoch variant change no memory
//     size once they have their xid.
//   - Verdict: a stall passes if a run of 96, 512 or 4096 transactions meets the conditions on
//     memory and horizon.
//   - Blocked: the second thread waits for the stalled one; -v counts these stalls separately. In
//     an epoch variant this is a failure.
//
// # Blind spots
//
//   - The stall check stalls one thread, in a call that ran alone until then, and never resumes it.
//     So it misses stalls in retry and helping paths, and costs that add up over several stalled
//     threads. Its loads have no prunes.
//   - It never finishes the owner of a stalled Snapshot. In epoch, such a call can hold its
//     snapshot until it resumes, even if another thread has finished the owner.
//   - Its memory walk misses the stalled thread's stack, closures, channels, unused map capacity
//     and the part of an array before a slice. Where a call may hold a guard, smaller costs of the
//     stall go unnoticed.
package stall

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/catalog"
	"xidlab/internal/sched"
)

// ErrInvisible means that the manager's steps cannot be counted.
var ErrInvisible = errors.New("the manager's steps cannot be counted: build with -tags sim and use xidlab/internal/sync")

// A Kind is a consequence of a stall.
type Kind string

const (
	Grows         Kind = "memory grows"
	KeepsHistory  Kind = "older history is not reclaimed"
	HorizonStalls Kind = "the horizon stalls"
	Blocks        Kind = "the other thread blocks"
	WorksLate     Kind = "memory changes while its xid is active"
)

// A Finding is a stall that did not pass.
type Finding struct {
	Kind                   Kind
	Operation, State, Load string
	Call                   int // selects the arguments
	Point                  sched.StallPoint
	Detail                 string
}

func (f Finding) String() string {
	return fmt.Sprintf("%s stalled after step %d in %s: %s: %s (initial state: %s; call %d; background: %s)",
		f.Operation, f.Point.Step, f.Point.Where, f.Kind, f.Detail, f.State, f.Call, f.Load)
}

// A Result counts the stalls of one operation, once for each load.
type Result struct {
	Passed, Blocked, Failed int

	// Findings has the first of each kind for each location and load.
	Findings []Finding
}

// Failures returns the findings that are faults. Blocking and late work are faults only in a
// lock-free manager: with a lock, the other threads wait while the horizon does.
func (r Result) Failures(lockFree bool) []Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool {
		return (f.Kind == Blocks || f.Kind == WorksLate) && !lockFree
	})
}

func (r *Result) add(f Finding) {
	switch f.Kind {
	case "":
		r.Passed++
		return
	case Blocks:
		r.Blocked++
	case WorksLate: // check counts the same stall
	default:
		r.Failed++
	}
	if !r.has(f.Point, f.Load, f.Kind) {
		r.Findings = append(r.Findings, f)
	}
}

func (r *Result) has(at sched.StallPoint, load string, kinds ...Kind) bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool {
		return f.Point.Where == at.Where && f.Load == load && slices.Contains(kinds, f.Kind)
	})
}

// Operations returns the names of the operations that m supports.
func Operations(m core.Manager) (names []string) {
	for _, op := range catalog.Operations {
		if op.Needs(m) {
			names = append(names, op.Name)
		}
	}
	return names
}

// A Depth selects the states and arguments of a check.
type Depth int

const (
	Quick Depth = iota
	Full        // all states and all arguments
)

// Check stalls the named operation after each of its writes, each time on a new manager. An
// error is an unknown operation, a manager that is no [core.Retainer], [ErrInvisible], a panic,
// memory that cannot be measured, or a valid call that the manager refused.
func Check(open func() core.Manager, name string, depth Depth) (r Result, err error) {
	m := open()
	if !catalog.Has[core.Retainer](m) {
		return r, errors.New("the manager has no horizon: it does not implement core.Retainer")
	}
	if !slices.Contains(Operations(m), name) {
		return r, fmt.Errorf("no operation %q: choose from %v", name, Operations(m))
	}
	if !visible(open) {
		return r, ErrInvisible
	}
	for _, s := range scenarios(open, name, depth) {
		if err := s.check(&r); err != nil {
			return r, fmt.Errorf("%s (initial state: %s; call %d; background: %s): %w", name, s.state.Name, s.call, s.load.name, err)
		}
	}
	return r, nil
}

func visible(open func() core.Manager) bool {
	p := sched.NewPacer()
	defer p.Close()
	m := open()
	_, wrote := p.Stall(1, func() func() { return func() { m.Begin() } })
	return wrote
}
