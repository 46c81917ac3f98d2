//go:build sim

package mvcc_test

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
)

// hintPrograms run with Options.Hints. An idle Begin holds the horizon back, so that only CSNs remove a version.
var hintPrograms = []program{
	{name: "a guard, a hinted update, the vacuum", hints: true, threads: func(s *store, f *failure) []func() {
		f.manager.Begin()
		writer := f.update(s, 2)
		return []func(){
			func() { x := f.begin(s, mvcc.Snapshot); f.read(x, f.read(x, 1, 2)) },
			func() { f.check(writer.Commit()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/vacuum-ignores-csn", "store/reader-ignores-csn", "store/missing-hint-reached"}},

	{name: "a late hint, the next writer of the row", hints: true, threads: func(s *store, f *failure) []func() {
		first := f.update(s, 2)
		return []func(){
			func() { f.check(first.Commit()); f.read(f.begin(s, mvcc.Snapshot), 2) },
			func() { _, _ = f.begin(s, mvcc.ReadCommitted).Put(row(1), 3) }, // may conflict, and never commits
		}
	}, faults: []fault.Fault{"store/hints-a-later-version"}},

	{name: "a hinted update, an older writer", hints: true, threads: func(s *store, f *failure) []func() {
		first, second := f.update(s, 2), f.begin(s, mvcc.Snapshot)
		return []func(){
			func() { f.check(first.Commit()) },
			func() {
				if _, err := second.Put(row(1), 3); !errors.Is(err, mvcc.ErrConflict) {
					f.note("a write over a concurrent update returns %v", err)
				}
			},
		}
	}, faults: []fault.Fault{"store/writer-ignores-csn"}},

	{name: "an unguarded snapshot, the vacuum by CSN", hints: true, threads: func(s *store, f *failure) []func() {
		f.manager.Begin()
		snap := f.manager.Snapshot(core.None)
		f.check(f.update(s, 2).Commit())
		return []func(){
			func() {
				if x, err := s.BeginAt(snap); !errors.Is(err, core.ErrTooOld) {
					f.check(err)
					f.read(x, 1)
				}
			},
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/passed-checked-first", "store/csn-read-unlocked"}},

	{name: "a pin replaces a guard, the vacuum by CSN", hints: true, threads: func(s *store, f *failure) []func() {
		reader := f.begin(s, mvcc.Snapshot)
		f.check(f.update(s, 2).Commit())
		return []func(){
			func() {
				f.check(errors.Join(f.manager.(core.Pinner).Pin(1), reader.Rollback()))
				if n := s.Versions(); n != 2 {
					f.note("%d versions are left beside a pin, want 2", n)
				}
			},
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/pins-read-first"}},
}
