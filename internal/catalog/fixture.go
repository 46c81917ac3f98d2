// Package catalog lists the operations of package core and the states of a manager in which
// the starvation check and the stall check call them.
package catalog

import (
	"errors"

	"xidlab/core"
)

// Calls is the number of values of [Fixture.Call]. Each selects other arguments.
const Calls = 8

// A Fixture is the manager of one scenario and what its threads know about it. The threads
// are coroutines, so they share it without locks. A capability that the manager lacks is nil.
type Fixture struct {
	core.Manager
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.Serializer

	size int            // of the state, and of a large group
	idle []core.Session // of the state

	Call    int          // of the operation, from 0
	Xids    []core.Xid   // of the state
	Aborted core.Xid     // the state's first abort
	Guards  []core.Guard // of the state and of readers, oldest first
	Targets [2]core.Xid  // the first and last transaction that the operation works on

	Arguments  []core.Xid // given to the operation, whether begun for it or taken from Xids
	Registered []core.Xid // serializable

	Open    core.Xid     // of the overlapping writer
	Held    core.Guard   // of the overlapping guards
	Session core.Session // of the thread that uses sessions, or nil

	Err error // the first unexpected one
}

// NewFixture returns a fixture whose states have size aborts, transactions, guards, gaps, pins or sessions.
func NewFixture(m core.Manager, size int) *Fixture {
	f := &Fixture{Manager: m, size: size}
	f.Retainer, _ = m.(core.Retainer)
	f.Pinner, _ = m.(core.Pinner)
	f.Pruner, _ = m.(core.Pruner)
	f.Recoverer, _ = m.(core.Recoverer)
	f.Checkpointer, _ = m.(core.Checkpointer)
	f.Serializer, _ = m.(core.Serializer)
	return f
}

// A Requirement reports whether a manager has the capabilities for something.
type Requirement func(core.Manager) bool

func Always(core.Manager) bool           { return true }
func Has[C any](m core.Manager) bool     { _, ok := m.(C); return ok }
func both[C, D any](m core.Manager) bool { return Has[C](m) && Has[D](m) }

// keepsSnapshots is the requirement of [Fixture.guarded].
func keepsSnapshots(m core.Manager) bool {
	return Has[core.Retainer](m) || !Has[core.Pruner](m) && !Has[core.Collapser](m)
}

// Must records an error. A call that is refused at once would pass without being checked.
func (f *Fixture) Must(err error) {
	if f.Err == nil {
		f.Err = err
	}
}

// Allow is Must for a call that other threads can cause to fail with the given error.
func (f *Fixture) Allow(allowed, err error) {
	if !errors.Is(err, allowed) {
		f.Must(err)
	}
}

// begin begins a transaction of the state.
func (f *Fixture) begin() core.Xid {
	x := f.Begin()
	f.Xids = append(f.Xids, x)
	return x
}

// group begins n transactions for the operation, and points the reader at them.
func (f *Fixture) group(n int) []core.Xid {
	xs := make([]core.Xid, n)
	for i := range xs {
		xs[i] = f.Begin()
	}
	f.Targets = [2]core.Xid{xs[0], xs[n-1]}
	f.Arguments = append(f.Arguments, xs...)
	return xs
}

// members returns small groups, and a large one for the last call.
func (f *Fixture) members() []core.Xid {
	if f.Call == Calls-1 {
		return f.group(f.size)
	}
	return f.group(2)
}

func (f *Fixture) active() core.Xid { return f.group(1)[0] }

// some returns an xid to ask about: an aborted one, an old one or an active one, by turns.
func (f *Fixture) some() core.Xid {
	switch {
	case f.Call%3 == 0 && f.Aborted != core.None:
		return f.Aborted
	case f.Call%3 == 1 && len(f.Xids) > 0:
		x := f.Xids[len(f.Xids)*f.Call/Calls]
		f.Arguments = append(f.Arguments, x)
		return x
	}
	return f.active()
}

// snapshot returns a new snapshot or that of the oldest guard, by turns.
func (f *Fixture) snapshot() core.Snapshot {
	if f.Call%2 == 1 && len(f.Guards) > 0 {
		return f.Guards[0].Snapshot
	}
	return f.Snapshot(core.None)
}

// guarded returns a snapshot that cannot become too old, for calls that would panic.
func (f *Fixture) guarded() core.Snapshot {
	if f.Retainer == nil {
		return f.Snapshot(core.None)
	}
	guard(f)
	return f.Guards[len(f.Guards)-1].Snapshot
}

// All serializable transactions use one row, so that they need the same locks.
var (
	row    = core.RowKey{Collection: "a", ID: 1}
	Writes = core.Writes{Rows: []core.RowKey{row}}
)

// Register makes x a serializable transaction that has read the row.
func (f *Fixture) Register(x core.Xid) core.Xid {
	_, err := f.BeginSerializable(x)
	f.Must(err)
	f.Must(f.RecordRead(x, row))
	f.Registered = append(f.Registered, x)
	return x
}
