package readview

import (
	"errors"
	"reflect"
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

// TestBurstBesideASession: an idle session does not keep its copy of a large vector either.
func TestBurstBesideASession(t *testing.T) {
	const n = 4 * ledger.SmallBuffer
	m := New()
	for range n {
		m.Begin()
	}
	c := usedClient(t, m)
	for x := core.Xid(n); x > 0; x-- {
		if err := m.Commit(x); err != nil {
			t.Fatal(err)
		}
	}
	if c.view.ids != nil || c.buffer.Read().large {
		t.Error("the idle session keeps its copy of the vector")
	}
}

// TestBurstOfSessions: no purge passes the view of an idle session twice, and none that of a closed one.
func TestBurstOfSessions(t *testing.T) {
	m := New()
	usedClient(t, m)
	usedClient(t, m)
	m.AllocateCommitted()
	m.OldestRequired()
	usedClient(t, m).Close()
	if m.views.Read().Oldest() != nil {
		t.Error("the view of an idle or closed session is still listed")
	}
}

func TestCloseFreesTheBuffer(t *testing.T) {
	m := New()
	m.Begin()
	c := usedClient(t, m)
	if c.Close(); !reflect.ValueOf(*c.buffer.Read()).IsZero() {
		t.Error("the closed session keeps its copy of the vector")
	}
}

// TestWatchEnds: once a deferred prune has run, the next Release takes no lock.
func TestWatchEnds(t *testing.T) {
	m := New()
	old, young := m.Open(), m.Open().(*client)
	_, oldErr := old.Retain()
	m.PruneAborted(1)
	_, youngErr := young.Retain()
	if err := errors.Join(oldErr, youngErr, old.Release()); err != nil || young.state.Load() != open {
		t.Errorf("a view that no prune waits for is watched, or a call failed: %v", err)
	}
}

func usedClient(t *testing.T, m *Manager) *client {
	s := m.Open()
	if _, err := s.Retain(); err != nil || s.Release() != nil {
		t.Fatalf("Retain or Release failed: %v", err)
	}
	return s.(*client)
}
