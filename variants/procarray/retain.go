package procarray

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
)

// A guard is a reusable record of a registered snapshot. Its connection protects it.
type guard struct {
	m     *Manager
	c     *connection
	entry ledger.Guard[*contract.Copy]
	token uint64 // advances at each release
	_     [64]byte
}

// Retain implements [core.Retainer]. It takes a snapshot and publishes the backend's
// xmin, which holds the horizon back.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	c := m.connections.Acquire()
	m.procArrayLock.RLock()
	data, next := m.snapshotData(&c.State.local.Write().cache), m.PeekNext()
	m.register(&g, c, data) // I5
	m.procArrayLock.RUnlock()
	c.Unlock()
	data.Fill(&g.Snapshot, self, next)
	return g
}

// RetainSnapshot implements [core.Retainer]. It blocks concurrent horizon scans,
// because it may lower an xmin that a scan has already read.
func (m *Manager) RetainSnapshot(s core.Snapshot) (g core.Guard, err error) {
	data := m.book.CopyOf(s)
	if data == nil {
		return g, core.ErrForeign
	}
	c := m.connections.Acquire()
	defer c.Unlock()
	m.procArrayLock.Lock()
	defer m.procArrayLock.Unlock()
	if m.book.TooOld(data, func() uint64 { return m.scanXmins().at }) {
		return g, core.ErrTooOld
	}
	g.Snapshot = s
	m.register(&g, c, data)
	return g, nil
}

func (m *Manager) register(result *core.Guard, c *connection, data *contract.Copy) {
	l := c.State.local.Write()
	var g *guard
	if n := len(l.spare) - 1; n >= 0 {
		g, l.spare = l.spare[n], l.spare[:n]
	} else {
		g = &guard{m: m, c: c}
	}
	g.entry.At, g.entry.State = data.At(), data
	l.registered.Insert(&g.entry)
	c.State.publishXmin()
	core.SetGuard(result, g, g.token)
}

func (b *backend) publishXmin() {
	var xmin *contract.Copy
	if oldest := b.local.Read().registered.Oldest(); oldest != nil {
		xmin = oldest.State
	}
	if b.xmin.Load() != xmin {
		b.xmin.Store(xmin)
	}
}

// Release implements [core.Holder]. It takes no shared lock unless a prune waits for g.
func (g *guard) Release(token uint64) (released bool) {
	m := g.m
	g.c.Lock()
	if g.token != token || !m.book.Awaits(g.entry.At) {
		released = g.unregister(token)
		g.c.Unlock()
		return released
	}
	g.c.Unlock()
	m.connections.Exclusively(&m.procArrayLock, func() {
		released = g.unregister(token)
		m.settle(m.book.Settle)
	})
	return released
}

// Live implements [core.LiveHolder]. It locks only the guard's connection, which Release holds while it ends g.
func (g *guard) Live(token uint64) bool {
	g.c.Lock()
	defer g.c.Unlock()
	return g.token == token
}

func (g *guard) unregister(token uint64) bool {
	l := g.c.State.local.Write()
	if g.token != token {
		return false
	}
	g.token++
	l.registered.Remove(&g.entry)
	g.entry = ledger.Guard[*contract.Copy]{}
	g.c.State.publishXmin()
	if len(l.spare) < ledger.MaxSpares {
		l.spare = append(l.spare, g)
	}
	return true
}

// An xminScan is the result of a scan of all xmins.
type xminScan struct {
	xmin    *contract.Copy // the oldest registered snapshot, or nil
	at      uint64         // its instant, or contract.NoGuard
	session *session       // its holder, or nil for a borrowed connection
	crowded bool           // the idle sessions should be unlisted
}

// scanXmins needs procArrayLock. Under the shared lock it may miss a new snapshot, which
// hides only xids that are still unfinished (I5).
func (m *Manager) scanXmins() (found xminScan) {
	found.at = contract.NoGuard
	for c := range m.connections.Opened {
		if xmin := c.State.xmin.Load(); xmin != nil && xmin.At() < found.at {
			found.xmin, found.at = xmin, xmin.At()
		}
	}
	sessions, idle := *m.sessions.Read(), 0
	for _, s := range sessions {
		if xmin := s.xmin.Load(); xmin == nil {
			idle++
		} else if xmin.At() < found.at {
			found.xmin, found.at, found.session = xmin, xmin.At(), s
		}
	}
	found.crowded = idle > len(sessions)-idle+ledger.IdleSessions
	return found
}

// OldestRequired implements [core.Retainer] by a scan of all xids and xmins.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.procArrayLock.RLock()
	found := m.scanXmins()
	h := m.horizonOf(found.xmin)
	held := h < m.PeekNext()
	m.procArrayLock.RUnlock()
	if found.crowded {
		m.procArrayLock.Lock()
		m.unlistIdle()
		m.procArrayLock.Unlock()
	}
	return h, held
}

// horizon needs procArrayLock.
func (m *Manager) horizon() core.Xid { return m.horizonOf(m.scanXmins().xmin) }

func (m *Manager) horizonOf(xmin *contract.Copy) core.Xid {
	var oldest contract.Reader
	if xmin != nil {
		oldest = xmin
	}
	return m.book.Horizon(m.array.Read().oldest(*m.xmax.Read()), oldest)
}

// PruneAborted implements [core.Pruner].
func (m *Manager) PruneAborted(below core.Xid) (forgotten int) {
	m.connections.Exclusively(&m.procArrayLock, func() {
		forgotten = m.settle(func(oldest uint64) int { return m.book.Prune(below, oldest) })
	})
	return forgotten
}
