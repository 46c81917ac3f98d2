package sharded

import (
	"math"
	"slices"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync/atomic"
)

// A backlog is an immutable copy of the shards' lists, which have the long transactions. Snapshots share it.
//
// The lists were read one after the other, so they need not belong to one instant. But they are all current at any
// moment at which no shard is changing and Manager.relisted equals the backlog's field (I5).
type backlog struct {
	relisted  uint64       // Manager.relisted before the lists were read
	count     int          // of the Xids
	low, high core.Xid     // the smallest and the largest Xid, or noXid and None
	lists     [][]core.Xid // by class, each ascending; nil if all are empty

	all atomic.Pointer[[]core.Xid] // the result of sorted, or nil
}

// sorted returns the Xids of all lists in ascending order. The caller must not change them.
func (b *backlog) sorted() []core.Xid {
	if b.count == 0 {
		return nil
	}
	if b.all.Load() == nil {
		all := slices.Concat(b.lists...)
		slices.Sort(all)
		b.all.Store(&all)
	}
	return *b.all.Load()
}

// size is about the memory of b, in words.
func (b *backlog) size() int { return b.count + len(b.lists) }

// large reports whether b is too large to be kept once it is stale.
func (b *backlog) large() bool { return b.size() > ledger.SmallBuffer }

// noLists is the backlog of a view that has no listed Xid.
var noLists = backlog{low: noXid}

// dropped stands for a large backlog that has become stale. It is never current.
var dropped = backlog{relisted: math.MaxUint64, count: ledger.SmallBuffer + 1}

// dropLarge frees a large backlog after a list has changed, because no further snapshot may come to replace it.
func (m *Manager) dropLarge() {
	if b := m.backlog.Load(); b.large() && b != &dropped {
		m.backlog.Store(&dropped)
		m.recent.Store(nil)
	}
}

// emptyList is the copy of every empty list.
var emptyList []core.Xid

// renew publishes a new backlog. It copies only the lists that have changed, and locks one shard at a time for that,
// unless the caller has locked them all.
func (m *Manager) renew(locked bool) *backlog {
	b := &backlog{relisted: m.relisted.Load(), low: noXid} // I5: before the lists
	for k := range m.shards {
		s := &m.shards[k]
		copied := s.copied.Load()
		if copied == nil && locked {
			copied = m.copyList(s)
		} else if copied == nil {
			s.mu.Lock()
			copied = m.copyList(s)
			s.mu.Unlock()
		}
		if list := *copied; len(list) > 0 {
			if b.lists == nil {
				b.lists = make([][]core.Xid, len(m.shards))
			}
			b.lists[k], b.count = list, b.count+len(list)
			b.low, b.high = min(b.low, list[0]), max(b.high, list[len(list)-1])
		}
	}
	m.backlog.Store(b) // it may replace a newer one, which costs only another renewal
	return b
}

// lockedBacklog returns a current backlog. It needs every shard's lock.
func (m *Manager) lockedBacklog() *backlog {
	if b := m.backlog.Load(); b.relisted == m.relisted.Load() {
		return b
	}
	return m.renew(true)
}

// copyList needs the lock of s.
func (m *Manager) copyList(s *shard) *[]core.Xid {
	copied := s.copied.Load()
	if copied != nil { // another snapshot was faster
		return copied
	}
	copied = &emptyList
	if listed := &s.fates.Read().listed; listed.Len() > 0 {
		copied = new(listed.AppendTo(nil))
		m.tally.Add(copies, 1)
		m.tally.Add(copiedXids, uint64(listed.Len()))
	}
	s.copied.Store(copied)
	return copied
}
