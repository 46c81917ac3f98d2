package readview

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// TestBurstOfTransactions: the vector, a shard and an idle connection return their memory.
func TestBurstOfTransactions(t *testing.T) {
	const n = 4 * ledger.SmallBuffer
	m := With(Options{Connections: 1, Shards: 1})
	for range n {
		m.Begin()
	}
	m.Snapshot(core.None)
	for x := core.Xid(n); x > 0; x-- {
		if err := m.Commit(x); err != nil {
			t.Fatal(err)
		}
	}
	if ids, shard := cap(*m.ids.Read()), cap(*m.shards[0].active.Read()); ids > ledger.SmallBuffer || shard > ledger.ShardXids {
		t.Errorf("the empty vector has room for %d xids, and the shard for %d", ids, shard)
	}
	if m.connections.Acquire().State.Read().closed[0].ids != nil {
		t.Error("the idle connection keeps its copy of the vector")
	}
}

// TestBurstOfGuards: no purge passes an outdated closed view twice.
func TestBurstOfGuards(t *testing.T) {
	m := With(Options{Connections: 1})
	for _, g := range []core.Guard{m.Retain(core.None), m.Retain(core.None)} {
		g.Release()
	}
	m.AllocateCommitted()
	m.OldestRequired()
	if m.views.Read().Oldest() != nil {
		t.Error("a closed view is still listed")
	}
}
