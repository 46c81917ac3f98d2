package stress

import "xidlab/core"

// A connection is an actor's session, and what the actor has open in it.
type connection struct {
	core.Session          // nil until the actor needs one
	xid          core.Xid // the latest; anybody may have finished it
	snap         core.Snapshot
	guarded      bool
}

func (a *actor) session() *connection {
	if a.conn.Session == nil {
		a.conn.Session = a.w.Open()
	}
	return &a.conn
}

// sessionBegin is refused if the session's transaction is still active. It does nothing while
// another actor is the only writer, because that one may stay so until the next window.
func sessionBegin(a *actor) {
	if a.oneWriter && !a.board.writer.CompareAndSwap(nil, a) {
		return
	}
	c := a.session()
	if x, err := c.Begin(); err == nil {
		c.xid = x
		a.publish(x)
	}
}

// sessionFinish finishes the session's transaction, sometimes with a plain call.
func sessionFinish(a *actor) {
	switch c, n := a.session(), a.rng.IntN(8); {
	case n > 1 || a.only != nil || a.oneWriter:
		sessionEnd(a)
	case n == 0:
		_ = a.w.Commit(c.xid)
	default:
		_ = a.w.Rollback(c.xid)
	}
}

// sessionEnd finishes the session's transaction through the session.
func sessionEnd(a *actor) {
	if c := a.session(); a.rng.IntN(3) == 0 {
		_ = c.Rollback()
	} else {
		_ = c.Commit()
	}
	a.stopWriting()
}

func (a *actor) stopWriting() {
	if a.oneWriter {
		a.board.writer.CompareAndSwap(a, nil)
	}
}

// sessionHorizon asks for the horizon of a manager that has one. Package onerow checks that of a [core.SessionManager].
func sessionHorizon(a *actor) {
	if a.only != nil {
		a.only.Horizon()
	} else if offers[core.Retainer](a.w.Recorded()) {
		required(a)
	}
}

// sessionGroup commits the session's transaction together with a savepoint.
func sessionGroup(a *actor) {
	sessionBegin(a)
	if sub := a.take(); a.w.CommitGroup(a.conn.xid, sub) != nil {
		_ = a.w.Rollback(sub)
	}
}

// sessionRetain is refused if the session has a guard. It then asks that guard again.
func sessionRetain(a *actor) {
	c := a.session()
	if s, err := c.Retain(); err == nil {
		c.snap, c.guarded = s, true
	}
	a.askSession()
}

func sessionRelease(a *actor) {
	a.askSession()
	_ = a.session().Release()
	a.conn.guarded = false
}

// askSession asks the session's guard, if it has one, also about the session's transaction.
func (a *actor) askSession() {
	if c := &a.conn; c.guarded {
		a.ask(c.snap)
		if c.xid != core.None {
			_, _ = a.w.Lookup(c.snap, c.xid)
		}
	}
}

// sessionShare makes a plain guard of the session's snapshot, which may outlive the session's own.
func sessionShare(a *actor) {
	if !a.conn.guarded || len(a.guards) == mostGuards {
		release(a)
	} else if g, err := a.w.RetainSnapshot(a.conn.snap); err == nil {
		a.guards = append(a.guards, g)
	}
}

// sessionWrite is a whole transaction, which takes its guard before or after Begin.
func sessionWrite(a *actor) {
	first, second := sessionBegin, sessionRetain
	if a.rng.IntN(2) == 0 {
		first, second = second, first
	}
	first(a)
	second(a)
	sessionFinish(a)
	sessionRelease(a)
}

// sessionClose closes the session with whatever it has open, and sometimes uses it afterwards.
func sessionClose(a *actor) {
	c := a.session()
	c.Close()
	if c.guarded = false; a.rng.IntN(4) == 0 {
		sessionWrite(a)
		c.Close()
	}
	a.stopWriting()
	*c = connection{}
}
