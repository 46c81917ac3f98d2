package commitcache

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
)

// A snapshotList is the state under dbMutex.
type snapshotList struct {
	announced uint64 // maxEvictedCSN, or the value that it is about to get
	first     uint64 // the CSN of the first snapshot ever taken
	unlisted  int    // calls of Snapshot under way; stands in for their list updates
	guards    ledger.Guards[*guard]
	spare     []*guard
}

// A guard is a reusable entry of the snapshot list.
type guard struct {
	m              *Manager
	entry          ledger.Guard[*guard]
	minUncommitted core.Xid
	bound          core.Xid // of its snapshot
	token          uint64   // advances at each release
}

// Collapses implements [core.Collapser]: eviction discards CSNs that no guard needs.
func (m *Manager) Collapses() bool { return true }

// Snapshot implements [core.Manager] in O(1). Such a snapshot is never released, so the
// call takes dbMutex twice, to model both GetSnapshot and ReleaseSnapshot.
func (m *Manager) Snapshot(self core.Xid) (s core.Snapshot) {
	m.lockAndCapture(&s, self)
	m.snapshots.Write().unlisted++
	m.dbMutex.Unlock()

	m.dbMutex.Lock()
	m.snapshots.Write().unlisted--
	m.dbMutex.Unlock()
	return s
}

// Retain implements [core.Retainer]. It takes a snapshot and adds it to the list of
// registered snapshots.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	minUncommitted, at := m.lockAndCapture(&g.Snapshot, self)
	m.register(&g, minUncommitted, at)
	m.dbMutex.Unlock()
	return g
}

// lockAndCapture takes a snapshot and returns with dbMutex held.
func (m *Manager) lockAndCapture(s *core.Snapshot, self core.Xid) (minUncommitted core.Xid, at uint64) {
	minUncommitted = m.prepared.oldest(m.PeekNext()) // before the CSN, which then covers all below
	m.dbMutex.Lock()
	at = m.published.Load()
	next := m.PeekNext()
	if at != m.published.Load() || at < m.snapshots.Read().announced { // I5
		// A commit is under way. Retry once, behind it.
		m.dbMutex.Unlock()
		m.commitQueue.Lock()
		m.dbMutex.Lock()
		at, next = m.published.Load(), m.PeekNext()
		m.commitQueue.Unlock()
	}
	list := m.snapshots.Write()
	list.first = min(list.first, at)
	if self < minUncommitted || self >= next || m.finishedBy(self, at) != no {
		self = core.None
	}
	low := min(minUncommitted, core.Xid(m.oldestAborted.Load()))
	core.SetSnapshot(s, (*view)(m), self, low, next, at)
	return minUncommitted, at
}

// register makes result, whose snapshot is set, a guard. It needs dbMutex.
func (m *Manager) register(result *core.Guard, minUncommitted core.Xid, at uint64) {
	list := m.snapshots.Write()
	if len(list.spare) == 0 {
		list.spare = append(list.spare, &guard{m: m})
	}
	g := list.spare[len(list.spare)-1]
	list.spare = list.spare[:len(list.spare)-1]
	g.entry, g.minUncommitted, g.bound = ledger.Guard[*guard]{At: at, State: g}, minUncommitted, result.Bound()
	list.guards.Insert(&g.entry)
	core.SetGuard(result, g, g.token)
}

// Release implements [core.Holder] under dbMutex, and commitQueue if a prune waits for g.
func (g *guard) Release(token uint64) bool {
	m := g.m
	m.dbMutex.Lock()
	if !m.book.Awaits(g.At()) {
		released := g.unregister(token)
		m.dbMutex.Unlock()
		return released
	}
	m.dbMutex.Unlock()
	m.lockBoth()
	defer m.unlockBoth()
	released := g.unregister(token)
	m.book.Settle(m.snapshots.Read().guards.Since())
	m.publish()
	return released
}

func (g *guard) unregister(token uint64) bool {
	list := g.m.snapshots.Write()
	if g.token != token {
		return false
	}
	g.token++
	list.guards.Remove(&g.entry)
	if len(list.spare) < contract.MaxSpare {
		list.spare = append(list.spare, g)
	}
	return true
}
