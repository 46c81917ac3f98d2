package readview

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A client is a [core.Session]. It owns one read view, which it closes and reopens without any lock,
// as a transaction in InnoDB does. The view's state decides each race with a purge or a prune.
//
// The client only swaps closed and open. A holder of mutex adds the flag claimed, which makes that
// compare-and-swap fail and sends the client to the mutex:
//
//   - No purge or prune passes a closed view without claiming it (I5). So if a reopening succeeds,
//     nothing has passed the view since the client found it current, and Retain takes effect at
//     that earlier instant.
//   - A prune claims the oldest open view that it waits for (I6). Its Release then closes it and
//     runs the prune at one instant, and claims the next view. The Release of a younger view lets
//     no prune run.
type client struct {
	contract.Session
	state atomic.Uint32

	// These describe the view to the client, which must not read view.ids while the view is closed.
	emptyUntil core.Xid // the view's Xmax if it lists no xid, or else None
	at         uint64

	view   view // its field open stays false
	buffer sync.Cell[buffer]
	_      contract.Pad
}

// The states of a client's view.
const (
	closed  = 0
	open    = 1
	claimed = 2 // a flag that changes only under mutex

	unlisted = closed | claimed
	watched  = open | claimed
)

// A buffer makes a client's copies of the vector, under mutex.
type buffer struct {
	copier contract.Copier
	large  bool // it has copied the vector of a burst
}

// Open implements [core.Opener].
func (m *Manager) Open() core.Session {
	c := &client{Session: contract.NewSession(&m.frontend, m.finish)}
	c.view.m, c.view.client, c.view.entry = m, c, ledger.Unlisted(&c.view)
	return c
}

// Retain implements [core.Session].
func (c *client) Retain() (s core.Snapshot, err error) {
	self, err := c.StartGuard()
	if err != nil {
		return s, err
	}
	if !c.current() || !c.state.CompareAndSwap(closed, open) { // I5
		c.prepare()
	}
	c.view.ids.Fill(&s, self, c.view.ids.Xmax())
	return s, nil
}

// current reports whether the view equals a new one (I3). Both counters only grow, so it did at the first read.
func (c *client) current() bool {
	m := c.view.m
	return c.emptyUntil != core.None && c.emptyUntil == m.PeekNext() && m.settled.Load() <= c.at
}

// prepare opens the view with a new copy of the vector.
func (c *client) prepare() {
	m := c.view.m
	m.mutex.Lock()
	b := c.buffer.Write()
	b.large = b.large || len(*m.ids.Read()) > ledger.SmallBuffer
	m.prepare(&c.view, &b.copier)
	c.state.Store(open) // I4
	m.mutex.Unlock()
	ids := c.view.ids
	if c.emptyUntil, c.at = core.None, ids.At(); ids.Empty() {
		c.emptyUntil = ids.Xmax()
	}
}

// Release implements [core.Session]. It takes no lock unless a prune waits for the view.
func (c *client) Release() error {
	if err := c.EndGuard(); err != nil {
		return err
	}
	if m := c.view.m; !c.state.CompareAndSwap(open, closed) { // I6
		m.connections.Exclusively(&m.mutex, func() {
			c.state.Store(closed)
			m.settle(m.book.Settle)
		})
	}
	return nil
}

// Close implements [core.Session].
func (c *client) Close() {
	c.Shut()
	_ = c.Release() // fails only if there is no guard
	c.view.m.mutex.Lock()
	c.evict()
	*c.buffer.Write() = buffer{}
	c.view.m.mutex.Unlock()
}

// evict takes the view off the list if it is closed, and reports whether it did. It needs mutex.
func (c *client) evict() bool {
	if c.state.Load() != closed || !c.state.CompareAndSwap(closed, unlisted) { // I5
		return false
	}
	c.unlist()
	return true
}

// watch claims the view, and reports whether it is open. If not, it takes it off the list. It needs mutex.
func (c *client) watch() bool {
	if c.state.Load() == watched || c.state.Add(claimed) == watched { // I5, I6
		return true
	}
	c.unlist()
	return false
}

// unlist also frees the copies of a large vector, because the manager forgets c.
func (c *client) unlist() {
	c.view.unlist()
	if c.buffer.Read().large {
		*c.buffer.Write() = buffer{}
	}
}
