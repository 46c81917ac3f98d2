package coretest

import (
	"errors"
	"fmt"

	"xidlab/core"
)

// A connection is a session of a trial. Like the trial's methods, its own enter the call into the
// diary, and claim that it succeeds.
type connection struct {
	t       *trial
	session core.Session
	name    string
}

func (t *trial) connect() connection {
	t.sessions++
	c := connection{t, core.Open(t.m), fmt.Sprintf("c%d", t.sessions)}
	t.say("%s = Open()", c.name)
	return c
}

// returned claims that the named call has returned want, which may be nil.
func (c connection) returned(call string, err, want error) {
	c.t.Helper()
	c.t.say("%s.%s", c.name, call)
	if !errors.Is(err, want) {
		c.t.fail("the call returned the error %v, want %v", err, want)
	}
}

func (c connection) begin() core.Xid {
	c.t.Helper()
	c.t.needOneMore()
	defer c.t.suggestLimit()
	x, err := c.session.Begin()
	c.returned("Begin() = "+name(x), err, nil)
	if x == core.None || c.t.has[x] {
		c.t.fail("xid %s is None or was already handed out", name(x))
	}
	c.t.has[x] = true
	return x
}

func (c connection) retain() snap {
	c.t.Helper()
	snapshot, err := c.session.Retain()
	s := c.t.named(snapshot)
	c.returned("Retain() = "+s.name, err, nil)
	return s
}

func (c connection) commit()   { c.t.Helper(); c.returned("Commit()", c.session.Commit(), nil) }
func (c connection) rollback() { c.t.Helper(); c.returned("Rollback()", c.session.Rollback(), nil) }
func (c connection) release()  { c.t.Helper(); c.returned("Release()", c.session.Release(), nil) }

func (c connection) close() {
	c.session.Close()
	c.t.say("%s.Close()", c.name)
}

// transact runs a guarded transaction, which leaves the session with whatever it caches.
func (c connection) transact() core.Xid {
	c.t.Helper()
	x := c.begin()
	c.t.includes(c.retain(), x)
	c.commit()
	c.release()
	return x
}

func (c connection) refusesBegin(want error) {
	c.t.Helper()
	_, err := c.session.Begin()
	c.returned("Begin()", err, want)
}

func (c connection) refusesRetain(want error) {
	c.t.Helper()
	_, err := c.session.Retain()
	c.returned("Retain()", err, want)
}

func (c connection) hasNoTransaction() {
	c.t.Helper()
	c.returned("Commit()", c.session.Commit(), core.ErrNotActive)
	c.returned("Rollback()", c.session.Rollback(), core.ErrNotActive)
}

func (c connection) hasNoGuard() {
	c.t.Helper()
	c.returned("Release()", c.session.Release(), core.ErrNoGuard)
}
