package commitcache

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync/atomic"
)

// A snapshotList is the state under dbMutex.
type snapshotList struct {
	guards ledger.Guards[*guard]
	spare  []*guard
	owners ledger.Owners[reader]
}

// A reader is a snapshot as the horizon sees it.
type reader struct {
	m              *Manager
	at             uint64
	minUncommitted core.Xid
	bound          core.Xid
}

// A guard is a reusable entry of the snapshot list.
type guard struct {
	reader
	entry ledger.Guard[*guard]
	token atomic.Uint64 // advances at each release; Live reads it without dbMutex
}

// Collapses implements [core.Collapser]: eviction discards CSNs that no guard needs.
func (m *Manager) Collapses() bool { return true }

// Snapshot implements [core.Manager] in O(1). Without an owner, it models a read that names no snapshot, for
// which RocksDB takes no lock and checks afterwards that no eviction has passed the read. With an owner,
// it models Transaction::SetSnapshot, which registers the snapshot until the transaction ends.
func (m *Manager) Snapshot(self core.Xid) (s core.Snapshot) {
	minUncommitted := m.prepared.oldest(m.PeekNext())
	if self != core.None {
		at := m.lockAndCapture(&s, self, minUncommitted)
		if _, owner, _, _, _ := s.Parts(); owner != core.None {
			first := reader{m: m, at: at, minUncommitted: minUncommitted, bound: s.Bound()}
			m.snapshots.Write().owners.Add(owner, at, first, m.isActive)
		}
		m.dbMutex.Unlock()
		return s
	}
	if _, ok := m.capture(&s, self, minUncommitted); !ok {
		m.commitQueue.Lock()
		m.capture(&s, self, minUncommitted)
		m.commitQueue.Unlock()
	}
	return s
}

// Retain implements [core.Retainer]. It takes a snapshot and adds it to the list of
// registered snapshots.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	minUncommitted := m.prepared.oldest(m.PeekNext())
	at := m.lockAndCapture(&g.Snapshot, self, minUncommitted)
	m.register(&g, minUncommitted, at)
	m.dbMutex.Unlock()
	return g
}

// lockAndCapture is capture for a snapshot that the caller registers. It returns with dbMutex held.
func (m *Manager) lockAndCapture(s *core.Snapshot, self, minUncommitted core.Xid) uint64 {
	m.dbMutex.Lock()
	at, ok := m.capture(s, self, minUncommitted)
	if !ok {
		m.dbMutex.Unlock()
		m.lockBoth()
		at, _ = m.capture(s, self, minUncommitted)
		m.commitQueue.Unlock()
	}
	return at
}

// isActive reports whether the allocated x has no published CSN.
func (m *Manager) isActive(x core.Xid) bool { return m.finishedBy(x, m.published.Load()) == no }

// oldestOwned returns the oldest result of Snapshot whose owner is active, or nil. It needs dbMutex.
func (m *Manager) oldestOwned() contract.Reader {
	if o := m.snapshots.Write().owners.Oldest(m.isActive); o != nil {
		return &o.State
	}
	return nil
}

// capture takes a snapshot and returns its CSN. The caller has read minUncommitted before, so
// the CSN covers every xid below that. It fails if a commit, prune or replay is under way,
// which cannot happen under commitQueue.
func (m *Manager) capture(s *core.Snapshot, self, minUncommitted core.Xid) (at uint64, ok bool) {
	if m.first.Load() == contract.NoGuard {
		m.first.CompareAndSwap(contract.NoGuard, m.published.Load()) // I6
	}
	at = m.published.Load()
	next, oldestAborted := m.PeekNext(), core.Xid(m.oldestAborted.Load())
	// announced is read first: a later eviction may overwrite it, but only after published has moved.
	if at < m.announced.Load() || at != m.published.Load() { // I5
		return 0, false
	}
	if self < minUncommitted || self >= next || m.finishedBy(self, at) != no {
		self = core.None
	}
	core.SetSnapshot(s, (*view)(m), self, min(minUncommitted, oldestAborted), next, at)
	return at, true
}

// register makes result, whose snapshot is set, a guard. It needs dbMutex.
func (m *Manager) register(result *core.Guard, minUncommitted core.Xid, at uint64) {
	list := m.snapshots.Write()
	if len(list.spare) == 0 {
		list.spare = append(list.spare, &guard{reader: reader{m: m}})
	}
	g := list.spare[len(list.spare)-1]
	list.spare = list.spare[:len(list.spare)-1]
	g.at, g.minUncommitted, g.bound = at, minUncommitted, result.Bound()
	g.entry = ledger.Guard[*guard]{At: at, State: g}
	list.guards.Insert(&g.entry)
	core.SetGuard(result, g, g.token.Load())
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

// Live implements [core.LiveHolder] without a lock.
func (g *guard) Live(token uint64) bool { return g.token.Load() == token }

func (g *guard) unregister(token uint64) bool {
	list := g.m.snapshots.Write()
	if !g.Live(token) {
		return false
	}
	atomic.StorePlain(&g.token, token+1) // visible before the unlock lets a horizon or a prune pass g
	list.guards.Remove(&g.entry)
	if len(list.spare) < ledger.MaxSpares {
		list.spare = append(list.spare, g)
	}
	return true
}
