package sharded

import (
	"xidlab/core"
)

// Pin implements [core.Pinner] in O(log n) amortised.
func (m *Manager) Pin(x core.Xid) error {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	return m.claims.Write().pins.Add(x)
}

// Unpin implements [core.Pinner].
func (m *Manager) Unpin(x core.Xid) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	c := m.claims.Write()
	c.pins.Remove(x)
	if c.spared {
		s := m.shard(x)
		s.mu.Lock()
		s.fates.Write().aborts.Unpin(x)
		s.mu.Unlock()
	}
}

// PinCount implements [core.Pinner].
func (m *Manager) PinCount(x core.Xid) int {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	return m.claims.Read().pins.Count(x)
}

// OldestPinned implements [core.Pinner] in O(1).
func (m *Manager) OldestPinned() (core.Xid, bool) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	return m.claims.Read().pins.Oldest()
}
