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

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister]. It reads one word of every worker.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	from, workers := m.scan() // a time that the loop misses is at least from (I3)
	for _, w := range workers {
		if time, state := unpack(w.snapshot.Load()); state == active {
			csns = append(csns, time)
		}
	}
	return csns, from
}
