package commitcache

import "xidlab/core"

// Sequences implements [core.Sequencer].
func (m *Manager) Sequences(outer core.Sequencer) bool { return outer == m }

// CommitCSN implements [core.Sequencer]. It knows the CSN until the cache evicts x.
func (m *Manager) CommitCSN(_ core.Session, x core.Xid) uint64 {
	e := m.cache.entry(x)
	if x == core.None || e.xid.Load() != uint64(x) {
		return 0
	}
	if word := e.csn.Load(); word&aborted == 0 && e.xid.Load() == uint64(x) { // the sequence lock of entry.get
		return word
	}
	return 0
}

// OldestCSN implements [core.Sequencer].
func (m *Manager) OldestCSN() uint64 {
	m.dbMutex.Lock() // Retain captures and registers its snapshot under this lock
	defer m.dbMutex.Unlock()
	return min(m.published.Load(), m.snapshots.Read().guards.Since(), m.book.OwnedSince())
}

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister]. It copies the snapshot list, as a compaction of RocksDB does.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	m.dbMutex.Lock() // as in OldestCSN
	defer m.dbMutex.Unlock()
	for _, g := range m.snapshots.Read().guards.All() {
		csns = append(csns, g.At)
	}
	return csns, min(m.published.Load(), m.book.OwnedSince())
}
