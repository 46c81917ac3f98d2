package mvcc_test

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/mvcc"
	"xidlab/variants"
	"xidlab/variants/epoch"
)

// vacuumBesideIdleXid replaces a row while an xid without a guard is active, and returns what a vacuum removes.
func vacuumBesideIdleXid(t *testing.T, m core.Manager, s *store) int {
	if _, ok := core.AsSessionsOnly(m); ok {
		put(t, begin(t, s, mvcc.ReadCommitted), row(2), 1)
	} else {
		m.Begin()
	}
	conn := s.Connect()
	for value := range 2 {
		x, err := conn.Begin(mvcc.Snapshot)
		if err != nil {
			t.Fatal(err)
		}
		put(t, x, row(1), value)
		commit(t, x)
	}
	return s.Vacuum()
}

func TestVacuumByCSN(t *testing.T) {
	for _, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		if !slices.Contains([]string{"epoch", "readview", "commitcache", "osic", "hekaton"}, cmp.Or(v.Family, v.Name)) {
			continue
		}
		m := v.New()
		if got := vacuumBesideIdleXid(t, m, mvcc.Open[int](m, mvcc.Options{Hints: true})); got != 1 {
			t.Errorf("%s: the vacuum removed %d versions, want 1", v.Name, got)
		}
	}
}

// lateClock has CSNs that do not fit in a hint.
type lateClock struct{ *spec.Manager }

func (lateClock) Sequences(core.Sequencer) bool           { return true }
func (lateClock) CommitCSN(core.Session, core.Xid) uint64 { return 1<<48 + 1 }

// Only a store that asks for hints refuses a snapshot which an active xid protects.
func TestHintsAreOptional(t *testing.T) {
	ordered := func() *epoch.Manager { return epoch.With(epoch.Options{Block: 1}) }
	for name, c := range map[string]struct {
		m       core.Manager
		hints   bool
		removed int
		err     error
	}{
		"default":    {ordered(), false, 0, nil},
		"hints":      {ordered(), true, 1, core.ErrTooOld},
		"embedded":   {struct{ *epoch.Manager }{ordered()}, true, 0, nil},
		"large CSNs": {lateClock{spec.New()}, true, 0, core.ErrTooOld},
	} {
		s, snap := mvcc.Open[int](c.m, mvcc.Options{Hints: c.hints}), c.m.Snapshot(core.None)
		removed := vacuumBesideIdleXid(t, c.m, s)
		if _, err := s.BeginAt(snap); removed != c.removed || !errors.Is(err, c.err) {
			t.Errorf("%s: %d versions removed, and BeginAt returns %v; want %d and %v", name, removed, err, c.removed, c.err)
		}
		if _, err := c.m.(core.Retainer).RetainSnapshot(snap); err != nil {
			t.Errorf("%s: the manager itself refuses the snapshot: %v", name, err)
		}
	}
}

func TestHintedVacuumsPrune(t *testing.T) {
	m := spec.New()
	s := mvcc.Open[int](m, mvcc.Options{Hints: true})
	for range 3 {
		x := m.Begin()
		err := m.Rollback(x)
		for range 8 {
			s.Vacuum()
		}
		if err != nil || m.Status(x) != core.Committed {
			t.Fatalf("xid %d is %v after eight vacuums, %v", x, m.Status(x), err)
		}
	}
}

// Only the last write of a transaction in a row gets a hint.
func TestVacuumPassesVersionsWithoutHint(t *testing.T) {
	m := spec.New()
	s := mvcc.Open[int](m, mvcc.Options{Hints: true})
	m.Begin() // holds the horizon
	for i := range 5 {
		reader, x := begin(t, s, mvcc.Snapshot), begin(t, s, mvcc.Snapshot)
		put(t, x, row(1), -1)
		put(t, x, row(1), i+1)
		commit(t, x)
		if s.Vacuum(); s.Versions() > 3 {
			t.Fatalf("%d versions are left beside reader %d, want at most 3", s.Versions(), i)
		}
		expect(t, reader, row(1), i)
		commit(t, reader)
	}
	if s.Vacuum(); s.Versions() != 1 {
		t.Errorf("%d versions are left, want 1", s.Versions())
	}
}

// A guard of the old snapshot lowers OldestCSN again, but the removed versions do not come back.
func TestPassedSnapshotStaysRefused(t *testing.T) {
	m := spec.New()
	s, snap := mvcc.Open[int](m, mvcc.Options{Hints: true}), m.Snapshot(core.None)
	vacuumBesideIdleXid(t, m, s)
	_, err := m.RetainSnapshot(snap)
	refused(t, err, nil)
	s.Vacuum()
	_, err = s.BeginAt(snap)
	refused(t, err, core.ErrTooOld)
}

// A staleList names a guard that has ended, and no recent commit.
type staleList struct{ *spec.Manager }

func (staleList) Sequences(core.Sequencer) bool { return true }
func (staleList) Lists(core.GuardLister) bool   { return true }
func (staleList) GuardCSNs() ([]uint64, uint64) { return []uint64{0}, 1 }

func TestOldestCSNOutrunsTheList(t *testing.T) {
	m := staleList{spec.New()}
	s := mvcc.Open[int](m, mvcc.Options{Hints: true, Intervals: true})
	if got := vacuumBesideIdleXid(t, m, s); got != 1 {
		t.Errorf("the vacuum removed %d versions, want 1", got)
	}
}

// A slowHints manager lets other work run between a commit and its hints.
type slowHints struct {
	*spec.Manager
	meanwhile func()
}

func (*slowHints) Sequences(core.Sequencer) bool { return true }

func (m *slowHints) CommitCSN(s core.Session, x core.Xid) uint64 {
	m.meanwhile()
	return m.Manager.CommitCSN(s, x)
}

func TestVacuumFindsLateHint(t *testing.T) {
	m := &slowHints{Manager: spec.New()}
	s := mvcc.Open[int](m, mvcc.Options{Hints: true})
	m.meanwhile = func() { s.Vacuum() }
	m.Begin() // holds the horizon
	write(t, s, row(1), 1)
	x := begin(t, s, mvcc.Snapshot)
	put(t, x, row(1), 2)
	_, err := x.Delete(row(1))
	refused(t, errors.Join(err, x.Commit()), nil)
	if n := s.Vacuum(); n != 1 {
		t.Errorf("%d versions removed, want 1", n)
	}
}

func TestVacuumFollowsStaggeredReaders(t *testing.T) {
	m := spec.New()
	s := mvcc.Open[int](m, mvcc.Options{Hints: true})
	m.Begin() // holds the horizon
	var readers []*txn
	for i := range 10 {
		write(t, s, row(1), i+1)
		if readers = append(readers, begin(t, s, mvcc.Snapshot)); len(readers) > 4 {
			expect(t, readers[0], row(1), i-3)
			commit(t, readers[0])
			readers = readers[1:]
		}
		if s.Vacuum(); s.Versions() != len(readers) {
			t.Fatalf("after write %d, %d readers keep %d versions", i, len(readers), s.Versions())
		}
	}
}
