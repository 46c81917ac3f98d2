package spec

import "xidlab/core"

// Sequences implements [core.Sequencer]. The CSNs are the instants.
func (m *Manager) Sequences(outer core.Sequencer) bool { return outer == m }

// CommitCSN implements [core.Sequencer]. It knows the CSN of every transaction that was handed out.
func (m *Manager) CommitCSN(_ core.Session, x core.Xid) uint64 {
	if t := m.txs[x]; t != nil && !t.aborted {
		return t.committed
	}
	return 0
}

// OldestCSN implements [core.Sequencer].
func (m *Manager) OldestCSN() uint64 { return m.oldestProtected(m.now) }

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister].
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	for _, v := range m.guards {
		csns = append(csns, v.at)
	}
	from = m.now
	for v := range m.firsts {
		from = min(from, v.at)
	}
	return csns, from
}
