//go:build sim

package mvcc_test

import (
	"errors"
	"slices"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
)

func (f *failure) prune() { f.manager.(core.Pruner).PruneAborted(core.MaxXid) }

// In prunePrograms, somebody other than the store prunes its manager. Each runs with pins, and again with guards.
func prunePrograms() []program {
	guarded := slices.Clone(pinningPrograms)
	for i, p := range guarded {
		guarded[i] = program{name: p.name + ", without pins", threads: p.threads, noPins: true,
			faults: []fault.Fault{"store/rollback-unguarded"}}
	}
	return slices.Concat(pinningPrograms, guarded)
}

var pinningPrograms = []program{
	{name: "a rollback, the vacuums of two stores", threads: func(s *store, f *failure) []func() {
		x, other := f.update(s, 2), mvcc.Open[string](f.manager, mvcc.Options{})
		return []func(){
			func() { f.check(x.Rollback()) },
			func() {
				reader := f.begin(s, mvcc.ReadCommitted)
				other.Vacuum()
				f.read(reader, 1)
				s.Vacuum()
				f.read(reader, 1)
			},
		}
	}, faults: []fault.Fault{"store/rollback-unpinned", "store/keeps-aborted-marks"}},

	{name: "a serializable rollback, a prune, a writer", threads: func(s *store, f *failure) []func() {
		x := f.begin(s, mvcc.Serializable)
		f.set(x, 2)
		return []func(){
			func() { f.check(x.Rollback()) },
			f.prune,
			func() {
				saw := 0
				_, err := f.begin(s, mvcc.ReadCommitted).Update(row(1), func(v *int) int { saw = *v; return 3 })
				if saw != 1 && !errors.Is(err, mvcc.ErrConflict) {
					f.note("an update finds %d, and returns %v", saw, err)
				}
			},
		}
	}, faults: []fault.Fault{"store/rollback-unpinned", "store/rollback-releases-early"}},

	{name: "a rollback to a savepoint, a prune, a reader", threads: func(s *store, f *failure) []func() {
		x := f.begin(s, mvcc.ReadCommitted)
		p, err := x.Savepoint()
		f.check(err)
		f.set(x, 0)
		return []func(){
			func() { f.check(x.RollbackTo(p)) },
			f.prune,
			func() { f.read(f.begin(s, mvcc.Snapshot), 1) },
		}
	}, faults: []fault.Fault{"store/savepoint-unpinned", "store/rollback-to-releases-early"}},
}
