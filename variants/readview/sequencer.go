package readview

import "xidlab/core"

// Sequences implements [core.Sequencer].
func (m *Manager) Sequences(outer core.Sequencer) bool { return outer == m }

// CommitCSN implements [core.Sequencer]. It knows the instant of a session's latest commit.
func (*Manager) CommitCSN(s core.Session, x core.Xid) uint64 {
	if c, ok := s.(*client); ok {
		return c.CommittedAt(x)
	}
	return 0
}

// OldestCSN implements [core.Sequencer]. It corresponds to InnoDB's purge by the oldest read view.
func (m *Manager) OldestCSN() uint64 {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if oldest := m.oldestReader(); oldest != nil {
		return oldest.At()
	}
	return m.book.Now()
}
