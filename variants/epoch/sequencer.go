package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

// Sequences implements [core.Sequencer].
func (m *Manager) Sequences(outer core.Sequencer) bool { return outer == m }

// CommitCSN implements [core.Sequencer]. It reads the status word, which the commit has usually just written.
func (m *Manager) CommitCSN(_ core.Session, x core.Xid) uint64 {
	if s := m.log.Cached(x); s.Has(x) {
		w := status.Word(m.log.Cell(s, x).Load())
		if w.State() == status.Committed && !s.Reused() { // I13: a reused array has the CSN of another xid
			return w.CSN()
		}
	} else if _, c, w := m.log.Load(x); c != nil && w.State() == status.Committed { // x may be a long transaction
		return w.CSN()
	}
	return 0
}

// OldestCSN implements [core.Sequencer]. It reads the guards (I7) but not the log, so it seals no xid.
func (m *Manager) OldestCSN() uint64 { return m.guards.Oldest() }

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister]. It reads every guard slot, and takes the maintenance mutex.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	m.maintenance.Lock() // otherwise RetainSnapshot could move a snapshot to a slot that the scan has passed
	defer m.maintenance.Unlock()
	return m.guards.List()
}
