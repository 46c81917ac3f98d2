package mvcc_test

import (
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/variants/rwmutex"
)

type countsStatus struct {
	*rwmutex.Manager
	calls int
}

func (m *countsStatus) Status(x core.Xid) core.Status {
	m.calls++
	return m.Manager.Status(x)
}

func TestVacuumRevisitsOnlyUnsettledRows(t *testing.T) {
	m := &countsStatus{Manager: rwmutex.New()}
	s := mvcc.Open[int](m, mvcc.Options{})
	k := mvcc.Row(core.RowKey{Collection: "rows"})
	succeeds := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	start := func(write func(*mvcc.Txn[int]) (mvcc.Wrote, error)) *mvcc.Txn[int] {
		txn, err := s.Begin(mvcc.Snapshot)
		succeeds(err)
		_, err = write(txn)
		succeeds(err)
		return txn
	}
	put := func(txn *mvcc.Txn[int]) (mvcc.Wrote, error) { return txn.Put(k, 1) }
	vacuum := func(when string, removed, calls int) {
		t.Helper()
		m.calls = 0
		if n := s.Vacuum(); n != removed || m.calls != calls {
			t.Errorf("%s: %d versions removed with %d calls of Status, want %d with %d", when, n, m.calls, removed, calls)
		}
	}

	txn := start(put)
	vacuum("active creator", 0, 1)
	succeeds(txn.Rollback())
	vacuum("aborted creator", 1, 1)
	succeeds(start(put).Commit())
	vacuum("committed creator", 0, 1)
	vacuum("no write since", 0, 0)
	reader := m.Retain(core.None)
	succeeds(start(func(txn *mvcc.Txn[int]) (mvcc.Wrote, error) { return txn.Delete(k) }).Commit())
	vacuum("deleted beside a reader", 0, 1)
	reader.Release()
	vacuum("after the reader", 1, 0)
}
