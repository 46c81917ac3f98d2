package procarray

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// TestBurstOfTransactions: an idle connection does not keep its scan of a large array.
func TestBurstOfTransactions(t *testing.T) {
	const n = 4 * ledger.SmallBuffer
	m := With(Options{Connections: 1, IdleSlots: 2})
	for range n {
		m.Begin()
	}
	m.Snapshot(core.None)
	for x := core.Xid(n); x > 0; x-- {
		if err := m.Commit(x); err != nil {
			t.Fatal(err)
		}
	}
	if l := m.connections.Acquire().State.local.Read(); l.last != nil || l.xip != nil {
		t.Errorf("the connection keeps its snapshot, or a buffer of %d xids", len(l.xip))
	}
}
