package sharded

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

// ownedSnapshot is Snapshot for a transaction. It enters the snapshot into the owners of the caller's guard shard, so
// the argument at [guardShard] holds for it as for a guard. The transaction's commit need not find that entry, which
// saves a lock. A transaction that moves between processors has at most one entry in each guard shard.
func (m *Manager) ownedSnapshot(snap *core.Snapshot, self core.Xid) {
	home := m.enter()
	m.capture(snap, self) // I8: under the lock
	if _, owner, _, _, _ := snap.Parts(); owner != core.None {
		h, owners := m.hiddenFrom(snap), &home.records.Write().owners
		owners.Add(owner, h.at, h, h.has)
		if crowded(owners, h) && m.trimFrom.Load() == uint64(noXid) {
			m.trimFrom.Store(0)
		}
	}
	home.mu.Unlock()
	if self%ledger.TrimEvery == 0 {
		m.trimOwners(self)
	}
}

// has reports whether x, which is not None, was unfinished for the snapshot.
func (h hidden) has(x core.Xid) bool { return x >= h.rest || h.view != nil && h.view.next(x) == x }

func (m *Manager) isActive(x core.Xid) bool { return m.Status(x) == core.Active }

// crowded reports whether owners, whose entries are about as large as h, keeps too much memory for an idle manager.
func crowded(owners *ledger.Owners[hidden], h hidden) bool {
	return owners.Len() > ledger.MaxSpares || owners.Len() > 0 && h.view != nil && h.view.backlog.large()
}

// trimOwners frees the entries of a burst in every guard shard, even if no horizon follows it. A pass reads every
// entry, so the next one waits for half as many xids.
func (m *Manager) trimOwners(x core.Xid) {
	if from := m.trimFrom.Load(); uint64(x) < from || x >= m.bound() || !m.trimFrom.CompareAndSwap(from, uint64(noXid)) {
		return
	}
	left := 0
	for k := range m.guards {
		home := &m.guards[k]
		home.mu.Lock()
		if owners := &home.records.Write().owners; owners.Len() > 0 {
			var snap core.Snapshot
			m.capture(&snap, core.None) // under the lock, so that it is newer than every entry
			owners.Sweep(m.hiddenFrom(&snap).has)
			left += owners.Len()
		}
		home.mu.Unlock()
	}
	if left > 0 {
		m.trimFrom.Store(uint64(x) + uint64(left/2))
	}
}

// oldestOwned returns the oldest snapshot of an active transaction in home. It needs the lock of home, and no shard's.
func (m *Manager) oldestOwned(home *guardShard) (oldest hidden) {
	if o := home.records.Write().owners.Oldest(m.isActive); o != nil {
		oldest = o.State
	}
	return oldest
}

// oldestProtected returns the oldest guard or snapshot of an active transaction. It needs lockGuards, and no shard's lock.
func (m *Manager) oldestProtected() (oldest hidden) {
	if g := m.oldestGuard(); g != nil {
		oldest = g.State.hidden
	}
	for k := range m.guards {
		oldest = oldest.older(m.oldestOwned(&m.guards[k]))
	}
	return oldest
}
