package compiled

import (
	"errors"
	"slices"

	"xidlab/core"
	"xidlab/harness/check/script"
)

// A handle says how a client calls the manager.
type handle string

const (
	bySession handle = "session"
	byPlain   handle = "plain"
)

// A client has at most one transaction and one guard. One goroutine at a time uses it, and its calls are recorded.
type client struct {
	e       *execution
	w       *script.Worker
	only    core.SessionManager // nil if the manager has plain calls
	session core.Session        // nil for plain calls

	xid     core.Xid // the latest
	active  bool
	guard   core.Guard // of a session, only the snapshot
	guarded bool
	owned   bool // the transaction has the snapshot in guard, which is no guard then
}

// newClient uses a session in any case if the manager has no plain calls.
func (e *execution) newClient(h handle) *client {
	c := &client{e: e, w: e.recording.Workers[len(e.clients)]}
	only, sessionsOnly := core.AsSessionsOnly(c.w.Recorded())
	if c.only = only.Design; sessionsOnly || h == bySession {
		c.session = c.w.Open()
	}
	e.clients = append(e.clients, c)
	return c
}

// mention makes all later questions include x.
func (e *execution) mention(x core.Xid) {
	if x != core.None && !slices.Contains(e.xids, x) {
		e.xids = append(e.xids, x)
	}
}

// The history checker accepts some errors, but no call of these programs may fail.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (c *client) begin() {
	var err error
	if c.active = true; c.session != nil {
		c.xid, err = c.session.Begin()
	} else {
		c.xid = c.w.Begin()
	}
	must(err)
}

func (c *client) commit()   { c.end(core.Session.Commit, (*script.Worker).Commit) }
func (c *client) rollback() { c.end(core.Session.Rollback, (*script.Worker).Rollback) }

// end finishes the client's transaction, if it has one.
func (c *client) end(inSession func(core.Session) error, plain func(*script.Worker, core.Xid) error) {
	switch {
	case !c.active:
	case c.session != nil:
		must(inSession(c.session))
	default:
		must(plain(c.w, c.xid))
	}
	c.active, c.owned = false, false
}

func (c *client) retain() {
	var err error
	if c.guarded = true; c.session != nil {
		c.guard.Snapshot, err = c.session.Retain()
	} else {
		c.guard = c.w.Retain(core.None)
	}
	must(err)
}

// snapshot takes a snapshot that the client's transaction protects. A sessions-only manager gets a guard instead.
func (c *client) snapshot() {
	if c.only != nil {
		c.retain()
		return
	}
	c.guard.Snapshot, c.owned = c.w.Snapshot(c.xid), true
}

// release ends the client's guard, if it has one.
func (c *client) release() {
	switch {
	case !c.guarded:
	case c.session != nil:
		must(c.session.Release())
	case !c.w.Release(c.guard):
		panic("Release reports false for a live guard")
	}
	c.guarded = false
}

// ask records what the client's protected snapshot sees, if it has one.
func (c *client) ask() {
	if c.guarded || c.owned {
		must(c.question(c.guard.Snapshot))
	}
}

func (c *client) question(s core.Snapshot) (err error) {
	for _, x := range c.e.xids {
		if _, err := c.w.Lookup(s, x); err != nil {
			return err
		}
	}
	if c.only == nil {
		_, err = c.w.InProgress(s)
	}
	return err
}

// hold takes a guard, and keeps it.
func (c *client) hold() {
	c.retain()
	c.ask()
}

func (c *client) read() {
	c.hold()
	c.release()
}

func (c *client) write() {
	c.begin()
	c.commit()
}

// peek takes a snapshot that no guard protects, and asks for each status. A sessions-only manager gets a guard instead.
func (c *client) peek() {
	if c.only != nil {
		c.read()
		return
	}
	if err := c.question(c.w.Snapshot(core.None)); !errors.Is(err, core.ErrTooOld) {
		must(err)
	}
	for _, x := range c.e.xids {
		c.w.Status(x)
	}
	c.w.OldestActive()
}

// horizon returns None for a sessions-only manager. Package onerow checks that horizon.
func (c *client) horizon() core.Xid {
	if c.only != nil {
		c.only.Horizon()
		return core.None
	}
	h, _ := c.w.OldestRequired()
	return h
}

// vacuum prunes the aborted xids below the horizon.
func (c *client) vacuum() {
	if h := c.horizon(); h != core.None {
		c.w.PruneAborted(h)
	}
}
