package commitcache

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// ObserveCommitted implements [core.Recoverer]. The skipped xids, the gap, get no
// cache entries. Instead the eviction bound moves past them, so lookups treat them as
// commits that were evicted long ago. That is correct for later snapshots. Earlier
// ones never look the gap up, because it is at or above their bound.
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.prepareQueue.Lock()
	defer m.prepareQueue.Unlock()
	m.commitQueue.Lock()
	defer m.commitQueue.Unlock()
	isNew, err := m.book.Observe(x, m.status(x))
	if !isNew {
		return err
	}
	m.prepared.delay(x)              // I3
	m.maxEvictedXid.Store(uint64(x)) // before nextXid: a snapshot with the new bound looks up the gap

	m.announced.Store(m.book.Now()) // I5: a snapshot gets both the new bound and the new CSN, or neither
	m.nextXid.Store(uint64(x) + 1)
	m.publish()
	return nil
}

// longWalk is the number of xids that a search looks up one by one. It takes the rest from
// [Manager.finishedAfter], because a range may hold a gap of any length. A lookup that misses
// the cache takes locks, so the walk is much shorter than that scan.
func (m *Manager) longWalk() core.Xid { return core.Xid(max(len(m.cache)/16, ledger.MinWalk)) }

// finishedAfter returns the xids in [from, limit) whose CSN is known and above at, in
// ascending order. It reads the whole cache and old-commit map, and needs commitQueue.
func (m *Manager) finishedAfter(at uint64, from, limit core.Xid) (xids []core.Xid) {
	if from >= limit {
		return nil
	}
	consider := func(x core.Xid, csn uint64) {
		if csn > at && from <= x && x < limit {
			xids = append(xids, x)
		}
	}
	for i := range m.cache {
		e := &m.cache[i]
		consider(core.Xid(e.xid.Load()), e.csn.Load()&^aborted)
	}
	for key, p := range m.old.state.Read().pages {
		for i, csn := range &p.csns {
			consider(key*pageXids+core.Xid(i), csn)
		}
	}
	slices.Sort(xids)
	return xids
}
