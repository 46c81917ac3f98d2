package starvation

import "xidlab/core"

// A state is what a manager holds when the operation is first called.
type state struct {
	name  string
	needs requirement
	build func(*fixture)
}

var states = []state{
	{"a new manager", always, func(*fixture) {}},
	{"many aborts", always, aborts},
	{"many open transactions", always, func(f *fixture) {
		abort(f)
		for range Size {
			f.begin()
		}
	}},
	{"many transactions just finished", always, justFinished},
	{"many guards", has[core.Retainer], func(f *fixture) { justFinished(f); guards(f) }},
	{"many released guards", has[core.Retainer], func(f *fixture) { abort(f); guards(f); release(f) }},
	{"a history behind a guard", has[core.Retainer], func(f *fixture) { guard(f); aborts(f) }},
	{"a history behind a released guard", has[core.Retainer], func(f *fixture) { guard(f); aborts(f); release(f) }},
	{"a prune waiting for a guard", both[core.Retainer, core.Pruner], func(f *fixture) {
		guard(f)
		aborts(f)
		f.PruneAborted(core.MaxXid)
	}},
	{"many gaps", has[core.Recoverer], func(f *fixture) { gaps(f); release(f) }},
	{"many gaps behind a guard", both[core.Recoverer, core.Retainer], gaps},
	{"many pinned aborts", has[core.Pinner], func(f *fixture) {
		for range Size {
			f.must(f.Pin(abort(f)))
		}
	}},
	{"many serializable transactions", has[core.Serializer], func(f *fixture) {
		for range Size {
			f.register(f.begin())
		}
	}},
}

func abort(f *fixture) core.Xid {
	x := f.begin()
	f.must(f.Rollback(x))
	if f.aborted == core.None {
		f.aborted = x
	}
	return x
}

func aborts(f *fixture) {
	for range Size {
		abort(f)
		f.must(f.Commit(f.begin()))
	}
}

// justFinished leaves commits that no later Begin has had a chance to compact.
func justFinished(f *fixture) {
	for range Size {
		f.begin()
	}
	abort(f)
	for _, x := range f.xids[:Size] {
		f.must(f.Commit(x))
	}
}

func guard(f *fixture) { f.guards = append(f.guards, f.Retain(core.None)) }

func guards(f *fixture) {
	for range Size {
		guard(f)
	}
}

func release(f *fixture) {
	for _, g := range f.guards {
		g.Release()
	}
	f.guards = nil
}

// gaps replays a log with holes. A guard keeps the manager from merging them.
func gaps(f *fixture) {
	if f.Retainer != nil {
		guard(f)
	}
	abort(f)
	for range Size {
		f.must(f.ObserveCommitted(f.PeekNext() + 2))
		f.must(f.Commit(f.begin()))
	}
}
