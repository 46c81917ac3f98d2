package catalog

import "xidlab/core"

// A State is what a manager holds when the operation is first called.
type State struct {
	Name  string
	Needs Requirement
	Build func(*Fixture)
}

var States = []State{
	{"a new manager", Always, func(*Fixture) {}},
	{"many aborts", Always, aborts},
	{"many open transactions", Always, func(f *Fixture) {
		abort(f)
		for range f.size {
			f.begin()
		}
	}},
	{"many transactions just finished", Always, justFinished},
	{"many guards", Has[core.Retainer], func(f *Fixture) { justFinished(f); guards(f) }},
	{"many released guards", Has[core.Retainer], func(f *Fixture) { abort(f); guards(f); release(f) }},
	{"many commits and aborts while a guard is held", Has[core.Retainer], func(f *Fixture) { guard(f); aborts(f) }},
	{"many commits and aborts under a guard that was then released", Has[core.Retainer], func(f *Fixture) { guard(f); aborts(f); release(f) }},
	{"a prune waiting for a guard", both[core.Retainer, core.Pruner], func(f *Fixture) {
		guard(f)
		aborts(f)
		f.PruneAborted(core.MaxXid)
	}},
	{"many gaps", Has[core.Recoverer], func(f *Fixture) { gaps(f); release(f) }},
	{"many replayed xid ranges while a guard is held", both[core.Recoverer, core.Retainer], gaps},
	{"many pinned aborts", Has[core.Pinner], func(f *Fixture) {
		for range f.size {
			f.Must(f.Pin(abort(f)))
		}
	}},
	{"many idle sessions", opens, idleSessions},
	{"many serializable transactions", Has[core.Serializer], func(f *Fixture) {
		for range f.size {
			f.Register(f.begin())
		}
	}},
}

func abort(f *Fixture) core.Xid {
	x := f.begin()
	f.Must(f.Rollback(x))
	if f.Aborted == core.None {
		f.Aborted = x
	}
	return x
}

func aborts(f *Fixture) {
	for range f.size {
		abort(f)
		f.Must(f.Commit(f.begin()))
	}
}

// justFinished leaves commits that no later Begin has had a chance to compact.
func justFinished(f *Fixture) {
	for range f.size {
		f.begin()
	}
	abort(f)
	for _, x := range f.Xids[:f.size] {
		f.Must(f.Commit(x))
	}
}

func guard(f *Fixture) { f.Guards = append(f.Guards, f.Retain(core.None)) }

func guards(f *Fixture) {
	for range f.size {
		guard(f)
	}
}

func release(f *Fixture) {
	for _, g := range f.Guards {
		g.Release()
	}
	f.Guards = nil
}

// gaps replays a log with holes. A guard keeps the manager from merging them.
func gaps(f *Fixture) {
	if f.Retainer != nil {
		guard(f)
	}
	abort(f)
	for range f.size {
		f.Must(f.ObserveCommitted(f.PeekNext() + 2))
		f.Must(f.Commit(f.begin()))
	}
}
