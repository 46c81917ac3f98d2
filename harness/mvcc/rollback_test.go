package mvcc_test

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/mvcc"
)

// A preempted manager lets other work run just after each Rollback.
type preempted struct {
	full
	meanwhile func()
}

func (m *preempted) Rollback(x core.Xid) error {
	defer m.meanwhile()
	return m.full.Rollback(x)
}

func savepoint(t *testing.T, x *txn) mvcc.Savepoint {
	t.Helper()
	p, err := x.Savepoint()
	refused(t, err, nil)
	return p
}

func TestRollbackBesidePrune(t *testing.T) {
	onEach(t, func(t *testing.T, inner core.Manager) {
		for _, level := range []mvcc.Level{mvcc.ReadCommitted, mvcc.Snapshot, mvcc.Serializable} {
			m := &preempted{full: inner.(full)}
			s, other := mvcc.Open[int](m, mvcc.Options{}), mvcc.Open[string](m, mvcc.Options{})
			m.meanwhile = func() {
				other.Vacuum()
				m.PruneAborted(m.PeekNext())
				expect(t, begin(t, s, mvcc.ReadCommitted), row(1), 7)
			}
			write(t, s, row(1), 7)
			x := begin(t, s, level)
			p := savepoint(t, x)
			put(t, x, row(1), 8)
			refused(t, x.RollbackTo(p), nil)
			m.meanwhile()
			put(t, x, row(1), 9)
			refused(t, x.Rollback(), nil)
			m.meanwhile()
			s.Vacuum()
			m.meanwhile()
		}
	})
}

// The victim is rolled back in the manager, and does nothing while others prune.
func TestRollbackInManagerBesidePrune(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		for _, level := range []mvcc.Level{mvcc.ReadCommitted, mvcc.Snapshot, mvcc.Serializable} {
			for variation := range 8 {
				plain, nested, early := variation&1 != 0, variation&2 != 0, variation&4 != 0
				s, other := mvcc.Open[int](m, mvcc.Options{}), mvcc.Open[string](m, mvcc.Options{})
				first := begin(t, s, mvcc.Snapshot)
				_, err := first.PutUnique(row(1), 7, "taken")
				put(t, first, row(2), 7)
				refused(t, errors.Join(err, first.Commit()), nil)

				conn := s.Connect()
				start := conn.Begin
				if plain {
					start = s.Begin
				}
				victim, err := start(level)
				refused(t, err, nil)
				if nested {
					savepoint(t, victim)
				}
				abort := func() {
					for x, ok := m.OldestActive(); ok; x, ok = m.OldestActive() {
						refused(t, m.Rollback(x), nil)
					}
					other.Vacuum()
					m.(core.Pruner).PruneAborted(m.PeekNext())
				}
				if early { // before the first write
					abort()
				}
				_, _ = victim.PutUnique(row(1), 8, "free") // these may fail after the abort
				_, _ = victim.Delete(row(2))
				_, _ = victim.Put(row(3), 8)
				abort()

				for _, step := range []func(){func() { s.Vacuum() }, func() { _ = victim.Rollback() }, abort, abort} {
					x := begin(t, s, mvcc.Snapshot)
					expect(t, x, row(1), 7)
					expect(t, x, row(2), 7)
					expect(t, x, row(3), 0)
					_, err = x.PutUnique(row(4), 9, "free")
					refused(t, err, nil)
					_, err = x.PutUnique(row(5), 9, "taken")
					refused(t, err, mvcc.ErrDuplicate)
					refused(t, x.Rollback(), nil)
					step()
				}
				refused(t, conn.Close(), nil)
			}
		}
	})
}

// The caller commits the parent's xid, so the rollback aborts only the savepoint.
func TestPartlyRefusedRollbackBesidePrune(t *testing.T) {
	m := spec.New()
	s := mvcc.Open[int](m, mvcc.Options{})
	x, parent := writer(t, s, mvcc.ReadCommitted)
	savepoint(t, x)
	put(t, x, row(1), 8)
	refused(t, m.Commit(parent), nil)
	refused(t, x.Rollback(), core.ErrNotActive)
	m.PruneAborted(m.PeekNext())
	expect(t, begin(t, s, mvcc.Snapshot), row(1), 7)
}

// The caller aborts the outer savepoint, so RollbackTo fails after it has aborted the inner one.
func TestPartlyRefusedRollbackToBesidePrune(t *testing.T) {
	m := spec.New()
	s := mvcc.Open[int](m, mvcc.Options{})
	x := begin(t, s, mvcc.ReadCommitted)
	outer := savepoint(t, x)
	refused(t, m.Rollback(m.PeekNext()-1), nil)
	savepoint(t, x)
	put(t, x, row(1), 8)
	refused(t, x.RollbackTo(outer), core.ErrNotActive)
	m.PruneAborted(m.PeekNext())
	_, err := x.Put(row(1), 9)
	refused(t, err, core.ErrNotActive)
	expect(t, begin(t, s, mvcc.Snapshot), row(1), 0)
}

// A revealing manager commits what it should roll back.
type revealing struct{ core.Manager }

func (m revealing) Rollback(x core.Xid) error { return m.Commit(x) }

func TestKeepAbortedShowsTheManagersAnswer(t *testing.T) {
	for keep, want := range map[bool]int{false: 0, true: 8} {
		s := mvcc.Open[int](revealing{spec.New()}, mvcc.Options{KeepAborted: keep})
		x := begin(t, s, mvcc.Snapshot)
		_, err := x.Put(row(1), 8)
		refused(t, errors.Join(err, x.Rollback()), nil)
		expect(t, begin(t, s, mvcc.Snapshot), row(1), want)
	}
}
