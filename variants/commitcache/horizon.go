package commitcache

import (
	"xidlab/core"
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

// OldestRequired implements [core.Retainer]. It derives the horizon from the oldest
// registered snapshot.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.commitQueue.Lock()
	defer m.commitQueue.Unlock()
	h := m.horizon()
	return h, h < m.PeekNext()
}

// horizon needs commitQueue.
func (m *Manager) horizon() core.Xid {
	m.dbMutex.Lock()
	defer m.dbMutex.Unlock()
	var oldest contract.Reader
	if entry := m.snapshots.Read().guards.Oldest(); entry != nil {
		oldest = entry.State
	}
	return m.book.Horizon(m.prepared.oldest(m.PeekNext()), oldest)
}

// At implements [contract.Reader].
func (r *reader) At() uint64 { return r.at }

// FirstHidden implements [contract.Reader].
func (r *reader) FirstHidden(from, limit core.Xid) core.Xid {
	m := r.m
	from = max(from, r.minUncommitted)
	allocated := min(limit, r.bound)
	for end := min(allocated, from+m.longWalk()); from < end; from++ {
		if m.finishedBy(from, r.At()) == no && !m.book.HasAborted(from) {
			return from
		}
	}
	for _, x := range m.finishedAfter(r.At(), from, allocated) {
		if !m.book.HasAborted(x) {
			return x
		}
	}
	return m.book.FirstCommitted(max(from, r.bound), limit) // a gap has no CSN, but is hidden if it begins here or later
}

// RetainSnapshot implements [core.Retainer].
func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	v, _, low, high, at := s.Parts()
	if v != (*view)(m) {
		return core.Guard{}, core.ErrForeign
	}
	m.lockBoth()
	defer m.unlockBoth()
	candidate := &reader{m: m, at: at, minUncommitted: low, bound: high}
	if at < m.lost.Read().maxCSN || m.book.TooOld(candidate, m.snapshots.Read().guards.Since) {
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
