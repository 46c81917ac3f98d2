package starvation

import "xidlab/core"

// A thread repeats one round for as long as the operation runs. Each does one kind of work,
// so that one that waits for the operation's lock does not hold up the other kinds.
type thread struct {
	name  string
	needs requirement
	round func(*fixture)
}

var writer = thread{"commits", always, func(f *fixture) { f.must(f.Commit(f.Begin())) }}

var threads = []thread{
	{"rollbacks", always, func(f *fixture) { f.must(f.Rollback(f.Begin())) }},
	{"overlapping transactions", always, func(f *fixture) {
		previous := f.open
		if f.open = f.Begin(); previous != core.None {
			f.must(f.Commit(previous))
		}
	}},
	{"group commits", has[core.GroupCommitter], func(f *fixture) {
		f.must(f.Manager.(core.GroupCommitter).CommitGroup(f.Begin(), f.Begin()))
	}},
	{"serializable commits", has[core.Serializer], func(f *fixture) {
		x := f.register(f.Begin())
		if err := f.CommitSerializable(x, writes); err != nil {
			f.allow(core.ErrSerialization, err)
			f.must(f.Rollback(x))
		}
	}},
	{"replay", has[core.Recoverer], func(f *fixture) { f.allow(core.ErrNotCommitted, f.ObserveCommitted(f.PeekNext())) }},
	{"reads", always, func(f *fixture) {
		s := f.Snapshot(core.None)
		for _, x := range [...]core.Xid{f.aborted, f.targets[0], f.targets[1], s.Bound() - 1} {
			_, err := s.Lookup(x)
			f.allow(core.ErrTooOld, err)
			f.Status(x)
		}
	}},
	{"short guards", has[core.Retainer], func(f *fixture) { f.Retain(core.None).Release() }},
	{"overlapping guards", has[core.Retainer], func(f *fixture) {
		previous := f.held
		f.held = f.Retain(core.None)
		previous.Release()
	}},
	{"retained snapshots", has[core.Retainer], func(f *fixture) {
		g, err := f.RetainSnapshot(f.Snapshot(core.None))
		f.allow(core.ErrTooOld, err)
		g.Release()
	}},
	{"pins", has[core.Pinner], func(f *fixture) { f.must(f.Pin(1)); f.Unpin(1) }},
	{"horizons", always, func(f *fixture) {
		f.OldestActive()
		if f.Retainer != nil {
			f.OldestRequired()
		}
	}},
	{"prunes", has[core.Pruner], func(f *fixture) { f.PruneAborted(f.PeekNext()) }},
	{"checkpoints", has[core.Checkpointer], func(f *fixture) { f.CheckpointProjection() }},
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
var polled = []string{"AllocateCommitted", "Commit", "Rollback", "CommitGroup", "CommitSerializable", "PruneAborted", "Release"}

// poll asks about the operation's transactions, an abort, and the last two xids allocated.
func (f *fixture) poll() {
	next := f.PeekNext()
	for _, x := range [...]core.Xid{f.targets[0], f.targets[1], f.aborted, next - 1, max(next, 2) - 2} {
		f.Status(x)
	}
}
