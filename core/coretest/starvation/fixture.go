package starvation

import (
	"errors"

	"xidlab/core"
)

// A fixture is the manager of one scenario and what its threads know about it. The threads
// are coroutines, so they share it without locks. A capability that the manager lacks is nil.
type fixture struct {
	core.Manager
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.Serializer

	call    int          // of the operation, from 0
	xids    []core.Xid   // of the state
	aborted core.Xid     // the state's first abort
	guards  []core.Guard // of the state, oldest first
	targets [2]core.Xid  // the first and last transaction that the operation works on

	open core.Xid   // of the overlapping writer
	held core.Guard // of the overlapping guards

	err error // the first unexpected one
}

func newFixture(m core.Manager) *fixture {
	f := &fixture{Manager: m}
	f.Retainer, _ = m.(core.Retainer)
	f.Pinner, _ = m.(core.Pinner)
	f.Pruner, _ = m.(core.Pruner)
	f.Recoverer, _ = m.(core.Recoverer)
	f.Checkpointer, _ = m.(core.Checkpointer)
	f.Serializer, _ = m.(core.Serializer)
	return f
}

// A requirement reports whether a manager has the capabilities for something.
type requirement func(core.Manager) bool

func always(core.Manager) bool           { return true }
func has[C any](m core.Manager) bool     { _, ok := m.(C); return ok }
func both[C, D any](m core.Manager) bool { return has[C](m) && has[D](m) }

// keepsSnapshots is the requirement of [fixture.guarded].
func keepsSnapshots(m core.Manager) bool {
	return has[core.Retainer](m) || !has[core.Pruner](m) && !has[core.Collapser](m)
}

// must records an error. A call that is refused at once would pass without being checked.
func (f *fixture) must(err error) {
	if f.err == nil {
		f.err = err
	}
}

// allow is must for a call that other threads can cause to fail with the given error.
func (f *fixture) allow(allowed, err error) {
	if !errors.Is(err, allowed) {
		f.must(err)
	}
}

// begin begins a transaction of the state.
func (f *fixture) begin() core.Xid {
	x := f.Begin()
	f.xids = append(f.xids, x)
	return x
}

// group begins n transactions for the operation, and points the reader at them.
func (f *fixture) group(n int) []core.Xid {
	xs := make([]core.Xid, n)
	for i := range xs {
		xs[i] = f.Begin()
	}
	f.targets = [2]core.Xid{xs[0], xs[n-1]}
	return xs
}

// members returns small groups, and a large one for the last call.
func (f *fixture) members() []core.Xid {
	if f.call == calls-1 {
		return f.group(Size)
	}
	return f.group(2)
}

func (f *fixture) active() core.Xid { return f.group(1)[0] }

// some returns an xid to ask about: an aborted one, an old one or an active one, by turns.
func (f *fixture) some() core.Xid {
	switch {
	case f.call%3 == 0 && f.aborted != core.None:
		return f.aborted
	case f.call%3 == 1 && len(f.xids) > 0:
		return f.xids[len(f.xids)*f.call/calls]
	}
	return f.active()
}

// snapshot returns a new snapshot or that of the oldest guard, by turns.
func (f *fixture) snapshot() core.Snapshot {
	if f.call%2 == 1 && len(f.guards) > 0 {
		return f.guards[0].Snapshot
	}
	return f.Snapshot(core.None)
}

// guarded returns a snapshot that cannot become too old, for calls that would panic.
func (f *fixture) guarded() core.Snapshot {
	if f.Retainer == nil {
		return f.Snapshot(core.None)
	}
	return f.Retain(core.None).Snapshot
}

// All serializable transactions use one row, so that they need the same locks.
var (
	row    = core.RowKey{Collection: "a", ID: 1}
	writes = core.Writes{Rows: []core.RowKey{row}}
)

// register makes x a serializable transaction that has read the row.
func (f *fixture) register(x core.Xid) core.Xid {
	_, err := f.BeginSerializable(x)
	f.must(err)
	f.must(f.RecordRead(x, row))
	return x
}
