package onerow

import "xidlab/core"

// Sequences reports whether the wrapped manager is a [core.Sequencer].
func (m *Manager) Sequences(outer core.Sequencer) bool {
	return outer == m && core.SequencerOf(m.inner) != nil
}

// OldestCSN is that of the wrapped manager.
func (m *Manager) OldestCSN() uint64 { return core.SequencerOf(m.inner).OldestCSN() }

// CommitCSN is that of the wrapped manager.
func (m *Manager) CommitCSN(s core.Session, x core.Xid) uint64 {
	if own, ok := s.(*session); ok {
		s = own.Session
	}
	return core.SequencerOf(m.inner).CommitCSN(s, x)
}

// Lists reports whether the wrapped manager is a [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool {
	return outer == m && core.GuardListerOf(m.inner) != nil
}

// GuardCSNs is that of the wrapped manager.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	return core.GuardListerOf(m.inner).GuardCSNs()
}
