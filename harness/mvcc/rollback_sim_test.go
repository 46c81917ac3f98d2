//go:build sim

package mvcc_test

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
)

func (f *failure) prune() { f.manager.(core.Pruner).PruneAborted(core.MaxXid) }

// In prunePrograms, somebody other than the store prunes its manager.
var prunePrograms = []program{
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
	}, faults: []fault.Fault{"store/writer-unguarded", "store/keeps-aborted-marks"}},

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
	}, faults: []fault.Fault{"store/writer-unguarded", "store/rollback-releases-early"}},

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
	}, faults: []fault.Fault{"store/writer-unguarded", "store/rollback-to-releases-early"}},

	{name: "a first write, a rollback in the manager and a prune", threads: abortsFirstWrite(mvcc.ReadCommitted),
		faults: []fault.Fault{"store/writer-unguarded", "store/guard-after-xid"}},

	{name: "a first serializable write, a rollback in the manager and a prune",
		threads: abortsFirstWrite(mvcc.Serializable), faults: []fault.Fault{"store/pruned-xid-writes"}},
}

// abortsFirstWrite inserts a row, so the write needs no lookup that could notice the abort.
func abortsFirstWrite(level mvcc.Level) func(s *store, f *failure) []func() {
	return func(s *store, f *failure) []func() {
		victim, ended := f.begin(s, level), 0
		last := func() {
			if ended++; ended < 2 {
				return
			}
			if found, err := f.begin(s, mvcc.Snapshot).Get(row(2)); err != nil || found.OK {
				f.note("a read of an aborted insert returns %+v, %v", found, err)
			}
		}
		return []func(){
			func() {
				_, _ = victim.Put(row(2), 2) // may fail after the abort
				last()
			},
			func() {
				if xid, ok := f.manager.OldestActive(); ok {
					f.check(f.manager.Rollback(xid))
				}
				f.prune()
				last()
			},
		}
	}
}
