package sharded

import (
	"math"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// never is the value of Manager.trimFrom while no guard shard is crowded.
const never = math.MaxUint64

// crowded reports whether owners, whose entries are about as large as h, keeps too much memory for an idle manager.
func crowded(owners *ledger.Owners[hidden], h hidden) bool {
	return owners.Len() > ledger.MaxSpares || h.view != nil && owners.Len()*h.view.backlog.size() > ledger.SmallBuffer
}

// scheduleTrim makes a trim due from an instant on, and makes every finish look for it (I13). The caller holds no
// shard's lock.
func (m *Manager) scheduleTrim(from uint64) {
	m.trimFrom.Store(from) // first, or a finish would lower carefulUpTo again
	for k := range m.shards {
		s := &m.shards[k]
		s.mu.Lock()
		s.fates.Write().needCare(noXid)
		s.mu.Unlock()
	}
}

// afterFinish frees the snapshots of finished transactions, even if no horizon or snapshot follows them. It costs one
// load unless a guard shard is crowded. The caller holds no lock of m (I7).
func (m *Manager) afterFinish(x core.Xid) {
	if m.trimFrom.Load() != never {
		m.trimIfDue(x)
	}
}

// trimIfDue trims if x was the last active Xid, because no further call may come. Otherwise only one Xid in
// TrimEvery reads the versions of all shards.
func (m *Manager) trimIfDue(x core.Xid) {
	from := m.trimFrom.Load()
	due := m.isEmpty(m.shard(x)) && m.allEmpty()
	if !due && x%ledger.TrimEvery == 0 {
		now, _ := m.versions()
		due = now >= from
	}
	if due && from != never && m.trimFrom.CompareAndSwap(from, never) {
		m.trimOwners()
	}
}

// isEmpty reports whether s seems to have no active Xid. A wrong answer only moves a trim.
func (m *Manager) isEmpty(s *shard) bool {
	return s.oldestListed.Load() == uint64(noXid) && s.base.Load() >= uint64(m.bound())
}

func (m *Manager) allEmpty() bool {
	for k := range m.shards {
		if !m.isEmpty(&m.shards[k]) {
			return false
		}
	}
	return true
}

// trimOwners drops the free entries of every guard shard. A pass reads every entry, so the next one waits for half as
// many finishes, each of which advances the instant by two.
func (m *Manager) trimOwners() {
	var snap core.Snapshot
	left := 0
	for k := range m.guards {
		home := &m.guards[k]
		home.mu.Lock()
		if owners := &home.records.Write().owners; owners.Len() > 0 {
			m.capture(&snap, core.None) // under the lock, so that it is newer than every entry
			owners.Sweep(m.hiddenFrom(&snap).has)
			left += owners.Len()
		}
		home.mu.Unlock()
	}
	if left > 0 {
		m.scheduleTrim(m.hiddenFrom(&snap).at + uint64(left))
	}
}
