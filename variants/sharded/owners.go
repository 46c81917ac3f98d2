package sharded

import "xidlab/core"

// ownedSnapshot is Snapshot for a transaction. It enters the snapshot into the owners of the caller's guard shard, so
// the argument at [guardShard] holds for it as for a guard. The transaction's commit need not find that entry, which
// saves a lock. A transaction that moves between processors has at most one entry in each guard shard.
func (m *Manager) ownedSnapshot(snap *core.Snapshot, self core.Xid) {
	home := m.enter()
	m.capture(snap, self) // I8: under the lock
	if _, owner, _, _, _ := snap.Parts(); owner != core.None {
		h, owners := m.hiddenFrom(snap), &home.records.Write().owners
		owners.Add(owner, h.at, h, h.has)
		if crowded(owners, h) && m.trimFrom.Load() == never {
			m.scheduleTrim(0)
		}
	}
	home.mu.Unlock()
}

// has reports whether x, which is not None, was unfinished for the snapshot.
func (h hidden) has(x core.Xid) bool { return x >= h.rest || h.view != nil && h.view.next(x) == x }

func (m *Manager) isActive(x core.Xid) bool { return m.Status(x) == core.Active }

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
