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
