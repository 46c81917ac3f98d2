package osic

import "xidlab/core"

// Sequences implements [core.Sequencer].
func (m *Manager) Sequences(outer core.Sequencer) bool { return outer == m }

// CommitCSN implements [core.Sequencer]. It knows the time of a session's latest commit.
func (*Manager) CommitCSN(of core.Session, x core.Xid) uint64 {
	if s, ok := of.(*session); ok && s.log != nil {
		if newest := s.log.entries[s.logged-1]; newest.last == x {
			return newest.time
		}
	}
	return 0
}

// OldestCSN implements [core.Sequencer]. It reads one word of every worker.
func (m *Manager) OldestCSN() uint64 { return oldestSnapshot(m.scan()) }
