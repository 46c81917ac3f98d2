package sharded

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

// OldestActive implements [core.Manager] in O(shards), and normally takes no lock.
//
// A finished Xid stays finished. So if the result of oldestUnfinished is still unfinished after next was read, it was
// the smallest unfinished Xid at that moment. The result is fixed before any wait, and no lock is held during it.
func (m *Manager) OldestActive() (core.Xid, bool) {
	for range ledger.CollectTries {
		x := m.oldestUnfinished()
		bound := m.bound()
		if m.shard(x).oldest() == x {
			if x < bound && bound-x <= 2 { // so young an Xid shows that a thread is writing the lines of this scan
				m.turns.Collided(uint64(bound), &m.next)
			}
			return activeBelow(x, bound)
		}
	}
	m.lock()
	defer m.unlock()
	return activeBelow(m.oldestLocked(), m.bound())
}

func activeBelow(x, bound core.Xid) (core.Xid, bool) {
	if x < bound {
		return x, true
	}
	return core.None, false
}

// oldestUnfinished reads one shard after the other. Every Xid below its result has finished by the time it returns. If
// no shard changes meanwhile, the result is the smallest active Xid, or else next.
func (m *Manager) oldestUnfinished() core.Xid {
	oldest := noXid
	for k := range m.shards {
		oldest = min(oldest, m.shards[k].oldest())
	}
	return oldest
}

// oldestLocked is oldestUnfinished for a caller that has every shard's lock.
func (m *Manager) oldestLocked() core.Xid {
	oldest := noXid
	for k := range m.shards {
		oldest = min(oldest, m.shards[k].first())
	}
	return oldest
}

// oldest returns the smallest unfinished Xid of s. It takes the lock only if it meets a change twice.
func (s *shard) oldest() core.Xid {
	for range 2 {
		version := s.version.Load()
		if x := s.first(); version&1 == 0 && s.version.Load() == version { // I4: a refused group undoes its change
			return x
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.first()
}

func (s *shard) first() core.Xid { return core.Xid(min(s.base.Load(), s.oldestListed.Load())) }
