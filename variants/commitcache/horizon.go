package commitcache

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
)

// lockBoth excludes finishes and snapshots.
func (m *Manager) lockBoth() {
	m.commitQueue.Lock()
	m.dbMutex.Lock()
}

func (m *Manager) unlockBoth() {
	m.dbMutex.Unlock()
	m.commitQueue.Unlock()
}

// OldestRequired implements [core.Retainer] from the oldest registered snapshot.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.lockBoth()
	defer m.unlockBoth()
	var oldest contract.Reader
	if entry := m.snapshots.Read().guards.Oldest(); entry != nil {
		oldest = entry.State
	}
	next := m.PeekNext()
	h := m.book.Horizon(m.prepared.oldest(next), oldest)
	return h, h < next
}

// At implements [contract.Reader].
func (g *guard) At() uint64 { return g.entry.At }

// FirstHidden implements [contract.Reader].
func (g *guard) FirstHidden(from, limit core.Xid) core.Xid {
	for x := max(from, g.minUncommitted); x < limit; x++ {
		if g.m.finishedBy(x, g.At()) == no && g.m.book.Outcome(x) == core.Committed {
			return x
		}
	}
	return limit
}

// RetainSnapshot implements [core.Retainer].
func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	v, _, low, _, at := s.Parts()
	if v != (*view)(m) {
		return core.Guard{}, core.ErrForeign
	}
	m.lockBoth()
	defer m.unlockBoth()
	candidate := &guard{m: m, entry: ledger.Guard[*guard]{At: at}, minUncommitted: low}
	if at < m.lost.Read().maxCSN || m.book.TooOld(candidate) {
		return core.Guard{}, core.ErrTooOld
	}
	m.old.setFloor(min(at, m.old.state.Read().floor), m.lost.Write()) // I4
	g := core.Guard{Snapshot: s}
	m.register(&g, low, at)
	return g, nil
}

// PruneAborted implements [core.Pruner].
func (m *Manager) PruneAborted(below core.Xid) int {
	m.lockBoth()
	defer m.unlockBoth()
	forgotten := m.book.Prune(below, m.snapshots.Read().guards.Since())
	m.publish()
	return forgotten
}
