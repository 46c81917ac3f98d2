//go:build sim

package mvcc_test

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
)

// intervalPrograms have an old reader, so that only Options.Intervals removes a version.
var intervalPrograms = []program{
	{name: "a new guard, the list of a vacuum", tuned: true, threads: func(s *store, f *failure) []func() {
		old := f.begin(s, mvcc.Snapshot)
		f.check(f.update(s, 2).Commit())
		writer := f.update(s, 3)
		return []func(){
			func() { f.read(f.begin(s, mvcc.Snapshot), 2, 3) },
			func() { f.check(writer.Commit()); s.Vacuum(); f.read(old, 1) },
		}
	}},

	{name: "a new guard and an update behind the list", tuned: true, threads: func(s *store, f *failure) []func() {
		f.begin(s, mvcc.Snapshot)
		first := f.update(s, 2)
		return []func(){
			func() {
				f.check(first.Commit())
				x := f.begin(s, mvcc.Snapshot)
				f.check(f.update(s, 3).Commit())
				f.read(x, 2)
			},
			func() { s.Vacuum() },
		}
	}},

	{name: "an unguarded snapshot between two guards", tuned: true, threads: func(s *store, f *failure) []func() {
		f.begin(s, mvcc.Snapshot)
		f.check(f.update(s, 2).Commit())
		snap := f.manager.Snapshot(core.None)
		f.check(f.update(s, 3).Commit())
		return []func(){
			func() {
				if x, err := s.BeginAt(snap); !errors.Is(err, core.ErrTooOld) {
					f.check(err)
					f.read(x, 2)
				}
			},
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/passed-checked-first", "store/csn-read-unlocked", "store/intact-unchecked"}},

	{name: "a pin replaces a guard between two others", tuned: true, threads: func(s *store, f *failure) []func() {
		f.begin(s, mvcc.Snapshot)
		f.check(f.update(s, 2).Commit())
		reader := f.begin(s, mvcc.Snapshot)
		f.check(f.update(s, 3).Commit())
		return []func(){
			func() {
				f.check(errors.Join(f.manager.(core.Pinner).Pin(1), reader.Rollback()))
				if n := s.Versions(); n != 4 {
					f.note("%d versions of two rows are left beside a pin, want 4", n)
				}
			},
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/pins-read-first"}},
}
