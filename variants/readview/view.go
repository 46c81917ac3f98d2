package readview

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

type connection = contract.Connection[sync.Cell[session]]

// A session is the state of one connection.
type session struct {
	closed []*view // possibly still in the list of views; the last is used next
	copier contract.Copier
}

// A view is a read view. It belongs to one connection or client, which reuses it.
type view struct {
	m      *Manager
	c      *connection
	client *client     // if set, c is nil, and the client's state takes the place of its lock
	token  uint64      // advances at each release; under c
	open   atomic.Bool // written under c

	ids        *contract.Copy // written under c and mutex; if nil, the view is not listed
	lowLimitNo uint64         // likewise; see Manager.enlist

	entry ledger.Guard[*view] // under mutex
	_     [64]byte
}

func newView(m *Manager, c *connection) *view {
	v := &view{m: m, c: c}
	v.entry = ledger.Unlisted(v)
	return v
}

// Snapshot implements [core.Manager]. It prepares a read view but does not mark it as
// open. A transaction's first snapshot holds the horizon back through the owners instead.
func (m *Manager) Snapshot(self core.Xid) (s core.Snapshot) {
	c := m.connections.Acquire()
	v := m.closedView(c)
	if !m.reusable(v, self) || v.ids.Xmax() != m.PeekNext() { // I3
		m.mutex.Lock()
		m.prepare(v, &c.State.Write().copier)
		if self != core.None && m.isActive(self) {
			m.owners.Write().Add(self, v.ids.At(), v.ids, m.isActive) // I4
		}
		m.mutex.Unlock()
	}
	v.ids.Fill(&s, self, v.ids.Xmax())
	c.Unlock()
	return s
}

// Retain implements [core.Retainer] by opening a read view, which holds the horizon
// back until it is released.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	c := m.connections.Acquire()
	v := m.closedView(c)
	if !m.reusable(v, self) || !m.reopen(v) {
		m.mutex.Lock()
		m.prepare(v, &c.State.Write().copier)
		v.open.Store(true) // I4
		m.mutex.Unlock()
	}
	v.ids.Fill(&g.Snapshot, self, v.ids.Xmax())
	v.lend(&g)
	c.Unlock()
	return g
}

// RetainSnapshot implements [core.Retainer] in O(log views).
func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	ids := m.book.CopyOf(s)
	if ids == nil {
		return core.Guard{}, core.ErrForeign
	}
	c := m.connections.Acquire()
	defer c.Unlock()
	v, g := m.closedView(c), core.Guard{Snapshot: s}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	// The list also has closed views. But while the book awaits the oldest one, settle has left an open one first.
	if m.book.TooOld(ids, m.views.Read().Since) {
		return core.Guard{}, core.ErrTooOld
	}
	v.place(ids)
	v.open.Store(true)
	v.lend(&g)
	return g, nil
}

// closedView returns the view that c uses next.
func (m *Manager) closedView(c *connection) *view {
	s := c.State.Write()
	if len(s.closed) == 0 {
		s.closed = append(s.closed, newView(m, c))
	}
	return s.closed[len(s.closed)-1]
}

// lend makes v, the result of closedView, the holder of g.
func (v *view) lend(g *core.Guard) {
	s := v.c.State.Write()
	s.closed = s.closed[:len(s.closed)-1]
	core.SetGuard(g, v, v.token)
}

// reusable reports whether v can serve a reader again if no id was assigned since (I3).
func (m *Manager) reusable(v *view, self core.Xid) bool {
	return self == core.None && v.ids != nil && v.ids.Empty() && !m.book.Awaits(v.ids.At())
}

// reopen opens v without the mutex, if it is still current. The flag is set before the
// counter is read, so a purge that follows any later commit sees v open (I4). A purge that
// sees a failed attempt only gets a lower horizon.
func (m *Manager) reopen(v *view) bool {
	v.open.Store(true)
	if v.ids.Xmax() == m.PeekNext() {
		return true
	}
	v.open.Store(false)
	return false
}

// prepare copies the vector into v and makes it the newest view. It needs mutex.
func (m *Manager) prepare(v *view, copier *contract.Copier) {
	v.lowLimitNo = m.minNo.Load()
	ids := copier.Copy(&m.book, *m.ids.Read(), m.PeekNext(), contract.Sorted)
	v.place(ids)
}

// place gives v new ids and moves it to their position, in O(1) if they are current. Like
// unlist, it needs v's connection and mutex.
func (v *view) place(ids *contract.Copy) {
	v.ids = ids
	v.m.views.Write().Move(&v.entry, ids.At())
}

// unlist takes v, which is closed, off the list. It must be prepared before its next use.
func (v *view) unlist() {
	v.m.views.Write().Remove(&v.entry)
	v.ids = nil
}

// Release implements [core.Holder]. It only clears a flag, unless a prune waits for v or
// the connection has enough closed views.
func (v *view) Release(token uint64) (released bool) {
	m := v.m
	v.c.Lock()
	if v.token != token {
		v.c.Unlock()
		return false
	}
	if !m.book.Awaits(v.ids.At()) {
		if v.surplus() {
			m.mutex.Lock()
			v.close()
			m.mutex.Unlock()
		} else {
			v.close()
		}
		v.c.Unlock()
		return true
	}
	v.c.Unlock()
	m.connections.Exclusively(&m.mutex, func() {
		if released = v.token == token; released {
			v.close()
			m.settle(m.book.Settle)
		}
	})
	return released
}

// Live implements [core.LiveHolder]. It locks only the view's connection, which Release holds while it closes v.
func (v *view) Live(token uint64) bool {
	v.c.Lock()
	defer v.c.Unlock()
	return v.token == token
}

func (v *view) surplus() bool { return len(v.c.State.Read().closed) >= ledger.MaxSpares }

// close needs v's connection, and mutex if v is surplus.
func (v *view) close() {
	v.token++
	v.open.Store(false)
	if v.surplus() {
		v.unlist()
		return
	}
	s := v.c.State.Write()
	s.closed = append(s.closed, v)
}
