package starvation

import "xidlab/core"

// An operation is a function or method of package core. Its prepare runs alone, and returns
// the call whose steps are counted.
type operation struct {
	name    string
	needs   requirement
	prepare func(*fixture) (call func())
}

// direct is the prepare of a call without arguments.
func direct(call func(*fixture)) func(*fixture) func() {
	return func(f *fixture) func() { return func() { call(f) } }
}

// with is the prepare of a call with one argument.
func with[A any](argument func(*fixture) A, call func(*fixture, A)) func(*fixture) func() {
	return func(f *fixture) func() {
		a := argument(f)
		return func() { call(f, a) }
	}
}

// The arguments of calls.
var (
	active   = (*fixture).active
	some     = (*fixture).some
	snapshot = (*fixture).snapshot
)

func registered(f *fixture) core.Xid { return f.register(f.active()) }

var operations = []operation{
	{"Begin", always, direct(func(f *fixture) { f.Begin() })},
	{"AllocateCommitted", always, direct(func(f *fixture) { core.AllocateCommitted(f.Manager) })},
	{"Commit", always, with(active, func(f *fixture, x core.Xid) { f.must(f.Commit(x)) })},
	{"Rollback", always, func(f *fixture) func() {
		x := f.active()
		if f.Serializer != nil && f.call%2 == 1 {
			f.register(x)
		}
		return func() { f.must(f.Rollback(x)) }
	}},
	{"CommitGroup", has[core.GroupCommitter], with((*fixture).members, func(f *fixture, xs []core.Xid) {
		f.must(f.Manager.(core.GroupCommitter).CommitGroup(xs...))
	})},
	{"Status", always, with(some, func(f *fixture, x core.Xid) { f.Status(x) })},
	{"OldestActive", always, direct(func(f *fixture) { f.OldestActive() })},
	{"PeekNext", always, direct(func(f *fixture) { f.PeekNext() })},

	{"Snapshot", always, with(some, func(f *fixture, x core.Xid) { f.Snapshot(x) })},
	{"Lookup", always, func(f *fixture) func() {
		x, s := f.some(), f.snapshot()
		return func() { _, err := s.Lookup(x); f.allow(core.ErrTooOld, err) }
	}},
	{"Includes", keepsSnapshots, func(f *fixture) func() {
		x, s := f.some(), f.guarded()
		return func() { s.Includes(x) }
	}},
	{"Visible", keepsSnapshots, func(f *fixture) func() {
		owner, x, s := f.active(), f.some(), f.guarded()
		return func() { core.Visible(s.WithOwner(owner), owner, x) }
	}},
	{"VisibleBatch", always, func(f *fixture) func() {
		rows := []core.Version{{Xmin: f.active()}}
		for _, x := range f.xids[:min(len(f.xids), Size)] {
			rows = append(rows, core.Version{Xmin: x, Xmax: rows[0].Xmin})
		}
		s := f.snapshot()
		return func() { f.allow(core.ErrTooOld, core.VisibleBatch(s, rows, make([]bool, len(rows)))) }
	}},
	{"InProgress", always, with(snapshot, func(f *fixture, s core.Snapshot) { _, err := s.InProgress(); f.allow(core.ErrTooOld, err) })},

	{"Retain", has[core.Retainer], with(some, func(f *fixture, x core.Xid) { f.Retain(x) })},
	{"RetainSnapshot", has[core.Retainer], with(snapshot, func(f *fixture, s core.Snapshot) {
		_, err := f.RetainSnapshot(s)
		f.allow(core.ErrTooOld, err)
	})},
	{"Release", has[core.Retainer], func(f *fixture) func() {
		if len(f.guards) == 0 {
			guard(f)
		}
		oldest := f.guards[0]
		f.guards = f.guards[1:]
		return func() { oldest.Release() }
	}},
	{"OldestRequired", has[core.Retainer], direct(func(f *fixture) { f.OldestRequired() })},

	{"Pin", has[core.Pinner], with(some, func(f *fixture, x core.Xid) { f.must(f.Pin(x)) })},
	{"Unpin", has[core.Pinner], func(f *fixture) func() {
		x := f.some()
		if f.PinCount(x) == 0 {
			f.must(f.Pin(x))
		}
		return func() { f.Unpin(x) }
	}},
	{"PinCount", has[core.Pinner], with(some, func(f *fixture, x core.Xid) { f.PinCount(x) })},
	{"OldestPinned", has[core.Pinner], direct(func(f *fixture) { f.OldestPinned() })},

	{"PruneAborted", has[core.Pruner], direct(func(f *fixture) { f.PruneAborted(core.MaxXid) })},
	{"ObserveCommitted", has[core.Recoverer], func(f *fixture) func() {
		x := f.PeekNext() + 1<<(40>>f.call) // at first so far that no writer overtakes it
		return func() { f.allow(core.ErrNotCommitted, f.ObserveCommitted(x)) }
	}},
	{"CheckpointExcluded", has[core.Checkpointer], direct(func(f *fixture) { f.CheckpointExcluded() })},
	{"CheckpointProjection", has[core.Checkpointer], direct(func(f *fixture) { f.CheckpointProjection() })},
	{"ReservesUniqueKey", has[core.KeyReserver], func(f *fixture) func() {
		xmin, xmax := f.some(), f.active()
		return func() { f.Manager.(core.KeyReserver).ReservesUniqueKey(xmin, xmax, nil) }
	}},
	{"Counters", has[core.Explainer], direct(func(f *fixture) { f.Manager.(core.Explainer).Counters() })},

	{"BeginSerializable", has[core.Serializer], with(active, func(f *fixture, x core.Xid) { _, err := f.BeginSerializable(x); f.must(err) })},
	{"RecordRead", has[core.Serializer], with(registered, func(f *fixture, x core.Xid) { f.must(f.RecordRead(x, core.RowKey{Collection: "b"})) })},
	{"RecordCollectionRead", has[core.Serializer], with(registered, func(f *fixture, x core.Xid) { f.must(f.RecordCollectionRead(x, row.Collection)) })},
	{"RecordVaultRead", has[core.Serializer], with(registered, func(f *fixture, x core.Xid) { f.must(f.RecordVaultRead(x, core.VaultKey{Whole: true})) })},
	{"WouldBeDangerous", has[core.Serializer], with(registered, func(f *fixture, x core.Xid) { f.WouldBeDangerous(x, writes) })},
	{"CommitSerializable", has[core.Serializer], func(f *fixture) func() {
		xs := f.members()
		x, subs := f.register(xs[0]), xs[1:]
		if f.call%2 == 0 {
			subs = nil
		}
		return func() { f.allow(core.ErrSerialization, f.CommitSerializable(x, writes, subs...)) }
	}},
}
