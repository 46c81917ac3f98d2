package epoch

import (
	"testing"

	"xidlab/core"
)

// ownBlock returns a session that takes its own block for its first transaction.
func ownBlock(m *Manager) core.Session {
	s := m.Open().(*session)
	s.shared = 0
	return s
}

// transact runs one guarded transaction.
func transact(s core.Session) {
	_, begin := s.Begin()
	_, retain := s.Retain()
	if begin != nil || retain != nil || s.Commit() != nil || s.Release() != nil {
		panic("the session has refused a valid call")
	}
}

// Sessions that are mostly idle must not use a block of xids or a guard slot each.
func TestIdleSessionsWasteLittle(t *testing.T) {
	const count, rounds = 1000, 8
	m := New()
	slots := m.guards.Len()
	sessions := make([]core.Session, count)
	for i := range sessions {
		sessions[i] = ownBlock(m)
		transact(sessions[i])
	}
	m.OldestRequired() // seals their blocks
	first := m.PeekNext()
	for range rounds {
		for _, s := range sessions {
			transact(s)
		}
		m.OldestRequired()
	}
	if xids := m.PeekNext() - first; xids > 2*count*rounds {
		t.Errorf("%d transactions used %d xids", count*rounds, xids)
	}
	if m.guards.Len() != slots {
		t.Errorf("the table of guards grew from %d to %d slots for one guard at a time", slots, m.guards.Len())
	}
}
