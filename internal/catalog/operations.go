package catalog

import (
	"errors"

	"xidlab/core"
)

// An Operation is a function or method of package core. Its Prepare runs alone, and returns
// the call whose steps are counted.
type Operation struct {
	Name    string
	Needs   Requirement
	Prepare func(*Fixture) (call func())
}

// direct is the prepare of a call without arguments.
func direct(call func(*Fixture)) func(*Fixture) func() {
	return func(f *Fixture) func() { return func() { call(f) } }
}

// with is the prepare of a call with one argument.
func with[A any](argument func(*Fixture) A, call func(*Fixture, A)) func(*Fixture) func() {
	return func(f *Fixture) func() {
		a := argument(f)
		return func() { call(f, a) }
	}
}

// The arguments of calls.
var (
	active   = (*Fixture).active
	some     = (*Fixture).some
	snapshot = (*Fixture).snapshot
)

func registered(f *Fixture) core.Xid { return f.Register(f.active()) }

var Operations = []Operation{
	{"Begin", Always, direct(func(f *Fixture) { f.Begin() })},
	{"AllocateCommitted", Always, direct(func(f *Fixture) { core.AllocateCommitted(f.Manager) })},
	{"Commit", Always, with(active, func(f *Fixture, x core.Xid) { f.Must(f.Commit(x)) })},
	{"Rollback", Always, func(f *Fixture) func() {
		x := f.active()
		if f.Serializer != nil && f.Call%2 == 1 {
			f.Register(x)
		}
		return func() { f.Must(f.Rollback(x)) }
	}},
	{"CommitGroup", Has[core.GroupCommitter], with((*Fixture).members, func(f *Fixture, xs []core.Xid) {
		f.Must(f.Manager.(core.GroupCommitter).CommitGroup(xs...))
	})},
	{"Status", Always, with(some, func(f *Fixture, x core.Xid) { f.Status(x) })},
	{"OldestActive", Always, direct(func(f *Fixture) { f.OldestActive() })},
	{"PeekNext", Always, direct(func(f *Fixture) { f.PeekNext() })},
	{"Wait", Has[core.Waiter], with(active, waitImpatiently)},

	{"Snapshot", Always, with(some, func(f *Fixture, x core.Xid) { f.Snapshot(x) })},
	{"Lookup", Always, func(f *Fixture) func() {
		x, s := f.some(), f.snapshot()
		return func() { _, err := s.Lookup(x); f.Allow(core.ErrTooOld, err) }
	}},
	{"Includes", keepsSnapshots, func(f *Fixture) func() {
		x, s := f.some(), f.guarded()
		return func() { s.Includes(x) }
	}},
	{"Visible", keepsSnapshots, func(f *Fixture) func() {
		owner, x, s := f.active(), f.some(), f.guarded()
		return func() { core.Visible(s.WithOwner(owner), owner, x) }
	}},
	{"VisibleBatch", Always, func(f *Fixture) func() {
		rows := []core.Version{{Xmin: f.active()}}
		for _, x := range f.Xids[:min(len(f.Xids), f.size)] {
			rows = append(rows, core.Version{Xmin: x, Xmax: rows[0].Xmin})
		}
		s := f.snapshot()
		return func() { f.Allow(core.ErrTooOld, core.VisibleBatch(s, rows, make([]bool, len(rows)))) }
	}},
	{"InProgress", Always, with(snapshot, func(f *Fixture, s core.Snapshot) { _, err := s.InProgress(); f.Allow(core.ErrTooOld, err) })},

	{"Retain", Has[core.Retainer], with(some, func(f *Fixture, x core.Xid) { f.Retain(x) })},
	{"RetainSnapshot", Has[core.Retainer], with(snapshot, func(f *Fixture, s core.Snapshot) {
		_, err := f.RetainSnapshot(s)
		f.Allow(core.ErrTooOld, err)
	})},
	{"Release", Has[core.Retainer], func(f *Fixture) func() {
		if len(f.Guards) == 0 {
			guard(f)
		}
		oldest := f.Guards[0]
		f.Guards = f.Guards[1:]
		return func() { oldest.Release() }
	}},
	{"Err", Has[core.Retainer], func(f *Fixture) func() {
		g := f.Retain(core.None)
		f.Guards = append(f.Guards, g)
		return func() { f.Allow(errors.ErrUnsupported, g.Err()) }
	}},
	{"OldestRequired", Has[core.Retainer], direct(func(f *Fixture) { f.OldestRequired() })},
	{"OldestCSN", hasCSNs, direct(func(f *Fixture) { core.SequencerOf(f.Manager).OldestCSN() })},
	{"GuardCSNs", listsGuards, direct(func(f *Fixture) { core.GuardListerOf(f.Manager).GuardCSNs() })},
	{"CommitCSN", hasCSNs, with(some, func(f *Fixture, x core.Xid) { core.SequencerOf(f.Manager).CommitCSN(nil, x) })},

	{"Pin", Has[core.Pinner], with(some, func(f *Fixture, x core.Xid) { f.Must(f.Pin(x)) })},
	{"Unpin", Has[core.Pinner], func(f *Fixture) func() {
		x := f.some()
		if f.PinCount(x) == 0 {
			f.Must(f.Pin(x))
		}
		return func() { f.Unpin(x) }
	}},
	{"PinCount", Has[core.Pinner], with(some, func(f *Fixture, x core.Xid) { f.PinCount(x) })},
	{"OldestPinned", Has[core.Pinner], direct(func(f *Fixture) { f.OldestPinned() })},

	{"PruneAborted", Has[core.Pruner], direct(func(f *Fixture) { f.PruneAborted(core.MaxXid) })},
	{"ObserveCommitted", Has[core.Recoverer], func(f *Fixture) func() {
		x := f.PeekNext() + 1<<(40>>f.Call) // at first so far that no writer overtakes it
		return func() { f.Allow(core.ErrNotCommitted, f.ObserveCommitted(x)) }
	}},
	{"CheckpointExcluded", Has[core.Checkpointer], direct(func(f *Fixture) { f.CheckpointExcluded() })},
	{"CheckpointProjection", Has[core.Checkpointer], direct(func(f *Fixture) { f.CheckpointProjection() })},
	{"ReservesUniqueKey", Has[core.KeyReserver], func(f *Fixture) func() {
		xmin, xmax := f.some(), f.active()
		return func() { f.Manager.(core.KeyReserver).ReservesUniqueKey(xmin, xmax, nil) }
	}},
	{"Counters", Has[core.Explainer], direct(func(f *Fixture) { f.Manager.(core.Explainer).Counters() })},

	{"Open", opens, direct(func(f *Fixture) { core.Open(f.Manager) })},
	{"Session.Begin", opens, with(idleSession, func(f *Fixture, s core.Session) { _, err := s.Begin(); f.Must(err) })},
	{"Session.Commit", opens, with(activeSession, func(f *Fixture, s core.Session) { f.Must(s.Commit()) })},
	{"Session.Rollback", opens, with(activeSession, func(f *Fixture, s core.Session) { f.Must(s.Rollback()) })},
	{"Session.Retain", opens, with(anySession, func(f *Fixture, s core.Session) { _, err := s.Retain(); f.Must(err) })},
	{"Session.Release", opens, with(guardedSession, func(f *Fixture, s core.Session) { f.Must(s.Release()) })},
	{"Session.Close", opens, with(guardedSession, func(_ *Fixture, s core.Session) { s.Close() })},

	{"BeginSerializable", Has[core.Serializer], with(active, func(f *Fixture, x core.Xid) { _, err := f.BeginSerializable(x); f.Must(err) })},
	{"RecordRead", Has[core.Serializer], with(registered, func(f *Fixture, x core.Xid) { f.Must(f.RecordRead(x, core.RowKey{Collection: "b"})) })},
	{"RecordCollectionRead", Has[core.Serializer], with(registered, func(f *Fixture, x core.Xid) { f.Must(f.RecordCollectionRead(x, row.Collection)) })},
	{"RecordVaultRead", Has[core.Serializer], with(registered, func(f *Fixture, x core.Xid) { f.Must(f.RecordVaultRead(x, core.VaultKey{Whole: true})) })},
	{"WouldBeDangerous", Has[core.Serializer], with(registered, func(f *Fixture, x core.Xid) { f.WouldBeDangerous(x, Writes) })},
	{"CommitSerializable", Has[core.Serializer], func(f *Fixture) func() {
		xs := f.members()
		x, subs := f.Register(xs[0]), xs[1:]
		if f.Call%2 == 0 {
			subs = nil
		}
		return func() { f.Allow(core.ErrSerialization, f.CommitSerializable(x, Writes, subs...)) }
	}},
}

func listsGuards(m core.Manager) bool { return core.GuardListerOf(m) != nil }

func hasCSNs(m core.Manager) bool { return core.SequencerOf(m) != nil }
