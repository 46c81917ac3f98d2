package procarray

import (
	"errors"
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

// TestBurstBesideASession: an idle session does not keep its scan of a large array either.
func TestBurstBesideASession(t *testing.T) {
	const n = 4 * ledger.SmallBuffer
	m := With(Options{IdleSlots: 2})
	for range n {
		m.Begin()
	}
	s := usedSession(t, m)
	for x := core.Xid(n); x > 0; x-- {
		if err := m.Commit(x); err != nil {
			t.Fatal(err)
		}
	}
	if c := s.seat.Read(); c.last != nil || c.xip != nil || s.held != nil {
		t.Errorf("the session keeps its snapshot, or a buffer of %d xids", len(c.xip))
	}
}

// TestBurstOfSessions: no second scan reads many idle sessions, and none reads a closed one.
func TestBurstOfSessions(t *testing.T) {
	for name, scan := range map[string]func(*Manager){
		"horizon": func(m *Manager) { m.OldestRequired() },
		"prune":   func(m *Manager) { m.PruneAborted(1) },
	} {
		m := New()
		for range 2 * ledger.SmallBuffer {
			usedSession(t, m)
		}
		guarded := usedSession(t, m)
		if _, err := guarded.Retain(); err != nil {
			t.Fatal(err)
		}
		scan(m)
		if list := *m.sessions.Read(); len(list) != 1 || list[0] != guarded || cap(list) > ledger.SmallBuffer {
			t.Errorf("after a %s, %d sessions are listed, with room for %d; want only the one with a guard", name, len(list), cap(list))
		}
		if guarded.Close(); len(*m.sessions.Read()) > 0 {
			t.Error("a closed session is still listed")
		}
	}
}

// TestWatchEnds: once a deferred prune has run, the next Release takes no lock.
func TestWatchEnds(t *testing.T) {
	m := New()
	old, young := m.Open(), m.Open().(*session)
	_, oldErr := old.Retain()
	m.PruneAborted(1)
	_, youngErr := young.Retain()
	if err := errors.Join(oldErr, youngErr, old.Release()); err != nil || young.xmin.Load() != young.held {
		t.Errorf("a guard that no prune waits for is watched, or a call failed: %v", err)
	}
}

func usedSession(t *testing.T, m *Manager) *session {
	s := m.Open()
	if _, err := s.Retain(); err != nil || s.Release() != nil {
		t.Fatalf("Retain or Release failed: %v", err)
	}
	return s.(*session)
}
