package starvation

import (
	"xidlab/core"
	"xidlab/internal/catalog"
)

// A thread repeats one round for as long as the operation runs. Each does one kind of work,
// so that one that waits for the operation's lock does not hold up the other kinds.
type thread struct {
	name  string
	needs catalog.Requirement
	round func(*catalog.Fixture)
}

var writer = thread{"commits", catalog.Always, func(f *catalog.Fixture) { f.Must(f.Commit(f.Begin())) }}

var threads = []thread{
	{"rollbacks", catalog.Always, func(f *catalog.Fixture) { f.Must(f.Rollback(f.Begin())) }},
	{"overlapping transactions", catalog.Always, func(f *catalog.Fixture) {
		previous := f.Open
		if f.Open = f.Begin(); previous != core.None {
			f.Must(f.Commit(previous))
		}
	}},
	{"group commits", catalog.Has[core.GroupCommitter], func(f *catalog.Fixture) {
		f.Must(f.Manager.(core.GroupCommitter).CommitGroup(f.Begin(), f.Begin()))
	}},
	{"serializable commits", catalog.Has[core.Serializer], func(f *catalog.Fixture) {
		x := f.Register(f.Begin())
		if err := f.CommitSerializable(x, catalog.Writes); err != nil {
			f.Allow(core.ErrSerialization, err)
			f.Must(f.Rollback(x))
		}
	}},
	{"replay", catalog.Has[core.Recoverer], func(f *catalog.Fixture) { f.Allow(core.ErrNotCommitted, f.ObserveCommitted(f.PeekNext())) }},
	{"reads", catalog.Always, func(f *catalog.Fixture) {
		s := f.Snapshot(core.None)
		for _, x := range [...]core.Xid{f.Aborted, f.Targets[0], f.Targets[1], s.Bound() - 1} {
			_, err := s.Lookup(x)
			f.Allow(core.ErrTooOld, err)
			f.Status(x)
		}
	}},
	{"short guards", catalog.Has[core.Retainer], func(f *catalog.Fixture) { f.Retain(core.None).Release() }},
	{"overlapping guards", catalog.Has[core.Retainer], func(f *catalog.Fixture) {
		previous := f.Held
		f.Held = f.Retain(core.None)
		previous.Release()
	}},
	{"retained snapshots", catalog.Has[core.Retainer], func(f *catalog.Fixture) {
		g, err := f.RetainSnapshot(f.Snapshot(core.None))
		f.Allow(core.ErrTooOld, err)
		g.Release()
	}},
	{"sessions", catalog.Has[core.Opener], func(f *catalog.Fixture) {
		previous := f.Session
		if f.Session = core.Open(f.Manager); previous != nil {
			f.Transact(previous)
			previous.Close()
		}
		f.Transact(f.Session)
	}},
	{"pins", catalog.Has[core.Pinner], func(f *catalog.Fixture) { f.Must(f.Pin(1)); f.Unpin(1) }},
	{"horizons", catalog.Always, func(f *catalog.Fixture) {
		f.OldestActive()
		if f.Retainer != nil {
			f.OldestRequired()
		}
	}},
	{"prunes", catalog.Has[core.Pruner], func(f *catalog.Fixture) { f.PruneAborted(f.PeekNext()) }},
	{"checkpoints", catalog.Has[core.Checkpointer], func(f *catalog.Fixture) { f.CheckpointProjection() }},
}

// A background is the threads that run beside the operation.
type background struct {
	name    string
	threads []thread
}

// backgrounds returns all threads that m supports together, each alone, and each with the
// writer. The first does not cover the rest: a guard, for example, ends a prune early.
func backgrounds(m core.Manager) []background {
	list := []background{{"all threads", []thread{writer}}, {writer.name, []thread{writer}}}
	for _, t := range threads {
		if t.needs(m) {
			list[0].threads = append(list[0].threads, t)
			list = append(list, background{t.name, []thread{t}}, background{writer.name + " and " + t.name, []thread{writer, t}})
		}
	}
	return list
}

// polled names the operations that a poller interrupts at each reading of the time stamp
// counter. A reading is slow enough for a poller on another CPU to complete a call.
var polled = []string{
	"AllocateCommitted", "Commit", "Rollback", "CommitGroup", "CommitSerializable", "PruneAborted", "Release",
	"Session.Commit", "Session.Rollback", "Session.Release", "Session.Close",
}

// poll asks about the operation's transactions, an abort, and the last two xids allocated.
func poll(f *catalog.Fixture) {
	next := f.PeekNext()
	for _, x := range [...]core.Xid{f.Targets[0], f.Targets[1], f.Aborted, next - 1, max(next, 2) - 2} {
		f.Status(x)
	}
}
