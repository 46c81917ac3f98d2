package sharded

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A guardShard has the guards that were taken on one processor. Any guard shard would be correct for any guard.
//
// Retain takes its snapshot and registers it in one hold of the lock (I8). OldestRequired first finds the oldest active
// Xid, and then visits the guard shards one at a time. So a guard that it misses has either ended, or has a snapshot
// that is newer than the visit. That snapshot sees every commit below the oldest active Xid, so the horizon is safe for
// it.
//
// A prune visits all guard shards at once, so it knows exactly whether a guard is live. If one is, the prune waits for
// one guard shard that has an older guard (I9). Only the Release of the last such guard in that shard takes more than
// its own lock. It runs the prunes that are ready, and chooses the next shard to wait for.
type guardShard struct {
	mu      sync.Mutex
	used    atomic.Bool        // written under mu; while it is false, the shard has no guard, owner or session
	records sync.Cell[records] // guarded by mu
	_       [line]byte
	slot    slot // needs no lock
}

type records struct {
	live     ledger.Guards[record]
	spares   ledger.Spares[record]
	owners   ledger.Owners[hidden]
	sessions []*session // those that may start and end a guard without the lock
	awaited  uint64     // I9: a prune waits for the guards of smaller instants
}

// A guard holds the horizon back for one snapshot. The lock of its guard shard protects it.
type guard ledger.Guard[record]

// A record is the state of a guard, which is reused after Release.
type record struct {
	m      *Manager    // never changes, so Release may read it without a lock
	home   *guardShard // changes only if seated, and then only between two guards of the session
	seated bool        // the guard is part of a session, so it never becomes a spare

	hidden hidden
	token  uint64 // advances at each release

	_ [64]byte // keeps the guards of two processors on separate cache lines
}

// enter locks the guard shard of the caller's processor, for a new guard.
func (m *Manager) enter() *guardShard {
	home := &m.guards[sync.Processor(len(m.guards))]
	home.mu.Lock()
	if !home.used.Load() {
		home.used.Store(true) // I8: before the snapshot, so a scan that skips home is older than the snapshot
	}
	return home
}

// lockGuards locks horizon and every guard shard (I7), so that no guard starts or ends.
func (m *Manager) lockGuards() {
	m.horizon.Lock()
	for k := range m.guards {
		m.visit(&m.guards[k])
	}
}

func (m *Manager) unlockGuards() {
	for k := range m.guards {
		m.guards[k].mu.Unlock()
	}
	m.horizon.Unlock()
}

// oldestGuard returns the live guard of the smallest instant, or nil. It needs lockGuards.
func (m *Manager) oldestGuard() (oldest *ledger.Guard[record]) {
	for k := range m.guards {
		if g := m.guards[k].records.Read().live.Oldest(); g != nil && (oldest == nil || g.At < oldest.At) {
			oldest = g
		}
	}
	return oldest
}

// scanGuards locks one guard shard at a time, and returns what the oldest protected snapshot that it finds hides.
func (m *Manager) scanGuards() (oldest hidden) {
	for k := range m.guards {
		home := &m.guards[k]
		if !home.used.Load() {
			continue
		}
		m.visit(home)
		r := home.records.Read()
		if r.owners.Len() > 0 {
			oldest = oldest.older(m.oldestOwned(home))
		}
		if g := r.live.Oldest(); g != nil {
			oldest = oldest.older(g.State.hidden)
		} else if r.owners.Len() == 0 {
			home.used.Store(false)
		}
		home.mu.Unlock()
	}
	return oldest
}

// Retain implements [core.Retainer]. It costs a snapshot and a lock that other processors rarely take.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	home := m.enter()
	m.capture(&g.Snapshot, self) // I8: under the lock
	m.register(home, m.hiddenFrom(&g.Snapshot)).set(&g)
	home.mu.Unlock()
	return g
}

// RetainSnapshot implements [core.Retainer]. It succeeds in O(processors + log guards) if a snapshot at least as old
// as s is protected. Otherwise it fails exactly if a returned horizon has passed s, or an xid was pruned after s and
// before every protected snapshot. It then also scans the aborted Xids that are invisible to s, consecutive ones 64 at a time.
func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	h := m.hiddenFrom(&s)
	if !h.exists() {
		return core.Guard{}, core.ErrForeign
	}
	m.horizon.Lock() // until the guard is registered, so that no horizon or prune passes it in between
	defer m.horizon.Unlock()
	oldest := m.scanGuards() // I11: that snapshot may end now, but dropping its aborts needs horizon
	if !oldest.covers(h) && (m.lostSince(h.at, oldest) || m.passed(h)) {
		return core.Guard{}, core.ErrTooOld
	}
	g, home := core.Guard{Snapshot: s}, m.enter()
	m.register(home, h).set(&g)
	home.mu.Unlock()
	return g, nil
}

// register starts a guard. It needs the lock of home.
func (m *Manager) register(home *guardShard, h hidden) *guard {
	r := home.records.Write()
	g := r.spares.Take()
	if g == nil {
		g = &ledger.Guard[record]{State: record{m: m, home: home}}
	}
	g.At, g.State.hidden = h.at, h
	r.live.Insert(g)
	return (*guard)(g)
}

// set makes result a handle of g. It needs the lock of the guard's shard.
func (g *guard) set(result *core.Guard) { core.SetGuard(result, g, g.State.token) }

// Release implements [core.Holder]. It takes O(1) under the lock of one guard shard, unless a prune waits for g.
func (g *guard) Release(token uint64) bool {
	g.State.home.mu.Lock()
	return g.endAndUnlock(token)
}

// Live implements [core.LiveHolder] under the lock of the guard's shard, which other processors rarely take.
func (g *guard) Live(token uint64) bool {
	g.State.home.mu.Lock()
	defer g.State.home.mu.Unlock()
	return token == g.State.token
}

// endAndUnlock is Release for a caller that has locked the guard's shard.
func (g *guard) endAndUnlock(token uint64) bool {
	m, home, entry := g.State.m, g.State.home, (*ledger.Guard[record])(g)
	r := home.records.Write()
	if token != g.State.token {
		home.mu.Unlock()
		return false
	}
	r.live.Remove(entry)
	if g.At >= r.awaited || r.live.Since() < r.awaited {
		g.recycle(r)
		home.mu.Unlock()
		return true
	}
	r.live.Move(entry, g.At) // I9: g stays, so that it ends at the instant at which the prune runs
	home.mu.Unlock()
	m.lockGuards()
	defer m.unlockGuards()
	if r = home.records.Write(); token != g.State.token {
		return false
	}
	r.live.Remove(entry)
	g.recycle(r)
	m.settle()
	return true
}

// recycle ends g, which has left the live guards of r.
func (g *guard) recycle(r *records) {
	g.State.hidden.view = nil
	g.State.token++
	if !g.State.seated {
		r.spares.Put((*ledger.Guard[record])(g))
	}
}
