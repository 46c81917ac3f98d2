package mvcc_test

import (
	"errors"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/mvcc"
	"xidlab/variants/hekaton"
)

// writer returns an open transaction that has set row 1 to 7, and its xid as a conflict names it.
func writer(t *testing.T, s *store, level mvcc.Level) (*txn, core.Xid) {
	t.Helper()
	x, rival := begin(t, s, level), begin(t, s, mvcc.Snapshot)
	put(t, x, row(1), 7)
	_, _ = rival.Put(row(1), 8) // Commit returns the error
	conflict, ok := errors.AsType[*mvcc.KeyError](rival.Commit())
	if !ok {
		t.Fatal("two writers of a row do not conflict")
	}
	return x, conflict.Xid
}

func TestCommitInManagerOutlastsRollback(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		s := mvcc.Open[int](m, mvcc.Options{})
		x, xid := writer(t, s, mvcc.Snapshot)
		refused(t, m.Commit(xid), nil)
		refused(t, x.Rollback(), core.ErrNotActive)
		s.Vacuum()
		expect(t, begin(t, s, mvcc.Snapshot), row(1), 7)
	})
}

func TestRollbackInManagerFreesRows(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		for rival := range 3 { // it begins before the victim, beside it, or after its rollback
			s := mvcc.Open[int](m, mvcc.Options{})
			s.Vacuum()
			before := begin(t, s, mvcc.Snapshot)
			victim, xid := writer(t, s, mvcc.Snapshot)
			beside := begin(t, s, mvcc.Snapshot)
			refused(t, m.Rollback(xid), nil)
			rivals := []*txn{before, beside, begin(t, s, mvcc.Snapshot)}
			put(t, rivals[rival], row(1), 8)
			refused(t, errors.Join(rivals[0].Commit(), rivals[1].Commit(), rivals[2].Commit()), nil)
			refused(t, victim.Rollback(), core.ErrNotActive)
		}
	})
}

// The writer passes the aborted version, and then meets a commit that its snapshot does not include.
func TestConflictBehindRollbackInManager(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		s := mvcc.Open[int](m, mvcc.Options{})
		s.Vacuum()
		early := begin(t, s, mvcc.Snapshot)
		write(t, s, row(1), 6)
		victim, xid := writer(t, s, mvcc.Snapshot)
		refused(t, m.Rollback(xid), nil)
		_, err := early.Put(row(1), 8)
		refused(t, err, mvcc.ErrConflict)
		exists := false
		if _, err = victim.Update(row(1), func(v *int) int { exists = v != nil; return 9 }); !exists {
			t.Errorf("the victim's Update finds no row, and returns %v", err)
		}
	})
}

// The guards of a strictOwners manager know only of the rollbacks after their instant, as the contract allows.
type strictOwners struct{ full }

type strictView struct {
	core.View
	bound core.Xid
}

func (m strictOwners) Retain(x core.Xid) core.Guard {
	g := m.full.Retain(x)
	view, owner, low, high, at := g.Parts()
	g.Snapshot = core.NewSnapshot(strictView{view, high}, owner, low, high, at)
	return g
}

func (v strictView) RolledBack(x core.Xid, at uint64) (bool, error) {
	if active, err := v.InProgress(x, x+1, at); x < v.bound && len(active) == 0 {
		return false, err
	}
	return v.View.RolledBack(x, at)
}

func TestRollbackInManagerBeforeTheSnapshot(t *testing.T) {
	m := strictOwners{spec.New()}
	s := mvcc.Open[int](m, mvcc.Options{})
	s.Vacuum()
	m.Begin()     // holds the horizon
	for range 2 { // the second writer meets the version of the first
		_, xid := writer(t, s, mvcc.Snapshot)
		refused(t, m.Rollback(xid), nil)
	}
	if n := s.Vacuum(); n != 2 {
		t.Errorf("%d versions removed, want 2", n)
	}
}

func TestVacuumWithoutGuardsFindsRollbackInManager(t *testing.T) {
	m := struct{ core.Manager }{spec.New()}
	s := mvcc.Open[int](m, mvcc.Options{})
	_, xid := writer(t, s, mvcc.Snapshot)
	refused(t, m.Rollback(xid), nil)
	if n := s.Vacuum(); n != 1 {
		t.Errorf("%d versions removed, want 1", n)
	}
}

// The vacuum's prune makes the xid count as committed.
func TestNoWriteAfterRollbackInManagerAndVacuum(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		s := mvcc.Open[int](m, mvcc.Options{})
		x, xid := writer(t, s, mvcc.ReadCommitted)
		refused(t, m.Rollback(xid), nil)
		s.Vacuum()
		_, err := x.Put(row(2), 7)
		refused(t, err, core.ErrNotActive)
		expect(t, begin(t, s, mvcc.Snapshot), row(2), 0)
	})
}

// A forgetful manager answers no lookup of another xid for a serializable transaction, as after its rollback and a
// compaction.
type forgetful struct {
	full
	core.View
}

func (m forgetful) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	snap, err := m.full.BeginSerializable(x)
	return core.NewSnapshot(m, x, 0, snap.Bound(), 0), err
}

func (forgetful) Lookup(core.Xid, uint64) (bool, error)     { return false, core.ErrTooOld }
func (forgetful) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }

func TestLostSerializableSnapshotIsAnError(t *testing.T) {
	s := mvcc.Open[int](forgetful{full: spec.New()}, mvcc.Options{})
	write(t, s, row(1), 7)
	_, err := begin(t, s, mvcc.Serializable).Get(row(1))
	refused(t, err, core.ErrTooOld)
	_, err = begin(t, s, mvcc.Serializable).Scan(mvcc.Collection("c"))
	refused(t, err, core.ErrTooOld)
	_, err = begin(t, s, mvcc.Serializable).Put(row(1), 8)
	refused(t, err, core.ErrTooOld)
}

func TestWrappedSessionsOnly(t *testing.T) {
	for _, m := range []core.Manager{
		&core.SessionsOnly{Design: hekaton.New()},
		struct{ core.SessionsOnly }{core.SessionsOnly{Design: hekaton.New()}},
	} {
		s := mvcc.Open[int](m, mvcc.Options{})
		write(t, s, row(1), 7)
		expect(t, begin(t, s, mvcc.Snapshot), row(1), 7)
	}
}

// A crowded manager has no room for a session while full is set.
type crowded struct {
	*hekaton.Manager
	full bool
}

func (m *crowded) Open(writeBack func(x, stamp core.Xid)) core.Session {
	if m.full {
		panic("no slot is free")
	}
	return m.Manager.Open(writeBack)
}

func TestBeginAtSessionLimit(t *testing.T) {
	m := &crowded{hekaton.New(), true}
	s := mvcc.Open[int](core.SessionsOnly{Design: m}, mvcc.Options{})
	conn := s.Connect()
	for _, begin := range []func(mvcc.Level) (*txn, error){s.Begin, conn.Begin} {
		if _, err := begin(mvcc.ReadCommitted); err == nil || !strings.Contains(err.Error(), "no slot is free") {
			t.Errorf("Begin without room for a session: %v", err)
		}
	}
	refused(t, conn.Close(), nil)
	m.full = false
	write(t, s, row(1), 7)
}
