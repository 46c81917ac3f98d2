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
	owned := m.book.OwnedSince()
	if oldest := m.oldestReader(); oldest != nil {
		return min(oldest.At(), owned)
	}
	return min(m.book.Now(), owned)
}

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister]. It takes the outdated closed views off the list, as a purge does.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for _, e := range m.views.Read().All() {
		if !m.retire(e.State) {
			csns = append(csns, e.At)
		}
	}
	return csns, min(m.book.Now(), m.book.OwnedSince())
}
