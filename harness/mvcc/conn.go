package mvcc

import "xidlab/core"

// A Conn is a connection to a store. It runs one transaction at a time, through its own
// [core.Session]. One goroutine at a time may use it.
type Conn[V any] struct {
	session core.Session // nil after Close, or if there was no room for it
	closed  error        // what Begin returns if there is no session
	txn     Txn[V]
	_       [128]byte // keeps the connections of different threads on separate cache lines
}

// Connect returns a new connection. Close it after use. If a sessions-only manager has no room for
// another session, the connection's Begin returns that error.
func (s *Store[V]) Connect() *Conn[V] {
	c := &Conn[V]{txn: Txn[V]{s: s, failed: errEnded}}
	c.session, c.closed = c.txn.open()
	return c
}

// beginAlone starts a transaction in a connection that ends with it.
func (s *Store[V]) beginAlone(level Level) (*Txn[V], error) {
	c := s.Connect()
	c.txn.closes = true
	return c.Begin(level)
}

// Begin starts a transaction, like [Store.Begin]. The next Begin reuses the Txn. The transaction's
// snapshot ends with it, so use Store.Begin for one that you give to [Store.BeginAt].
// Further errors: [core.ErrBusy] if the previous transaction is open, and [core.ErrClosed].
func (c *Conn[V]) Begin(level Level) (*Txn[V], error) {
	switch {
	case c.session == nil:
		return nil, c.closed
	case c.txn.failed != errEnded:
		return nil, core.ErrBusy
	}
	c.txn.session, c.txn.failed = c.session, nil
	t, err := c.txn.s.start(&c.txn, level)
	if err != nil {
		c.txn.end()
	}
	return t, err
}

// Close rolls back the open transaction, if there is one, and closes the session. It returns the
// error of that rollback. Further calls do nothing.
func (c *Conn[V]) Close() error {
	if c.session == nil {
		return nil
	}
	err := c.txn.Rollback() // not left to the session, which would set no hint bits
	c.session.Close()
	c.session, c.closed = nil, core.ErrClosed
	return err
}

// The methods below call t's session, or the manager if t has none. Savepoints and the commit of
// a serializable transaction always call the manager.

func (t *Txn[V]) beginXid() (core.Xid, error) {
	if t.session != nil {
		return t.session.Begin()
	}
	return t.s.m.Begin(), nil
}

func (t *Txn[V]) commitXid() error {
	if t.session != nil {
		return t.session.Commit()
	}
	return t.s.m.Commit(t.xid)
}

func (t *Txn[V]) rollbackXid() error {
	if t.session != nil {
		return t.session.Rollback()
	}
	return t.s.m.Rollback(t.xid)
}

// retain takes t's snapshot, with a guard if the manager has guards.
func (t *Txn[V]) retain() (err error) {
	switch {
	case t.session != nil:
		t.snap, err = t.session.Retain()
	case t.s.retainer != nil:
		t.guard = t.s.retainer.Retain(t.xid)
		t.snap = t.guard.Snapshot
	default:
		t.snap = t.s.m.Snapshot(t.xid)
	}
	t.readBounds()
	return err
}

func (t *Txn[V]) release() {
	if t.session != nil {
		_ = t.session.Release() // fails only if retain has failed
	} else {
		t.guard.Release()
	}
}
