package starter

//ci:skip-package race

import "testing"

func TestEndedTransactionsLeaveNothing(t *testing.T) {
	e := New()
	for i := range 1000 {
		txn, _ := e.Begin()
		s := e.Snapshot()
		[]func(uint64){e.Commit, e.Abort}[i%2](txn)
		e.Release(s)
	}
	if cap(e.xids) > 4 || len(e.xmins) > 0 || e.Horizon() != 1001 {
		t.Errorf("it keeps room for %d xids, and the xmins %v; the horizon is %d", cap(e.xids), e.xmins, e.Horizon())
	}
}
