package script

import "xidlab/core"

// A connection is a worker's session, and what the worker has open in it.
type connection struct {
	core.Session          // nil until the worker needs one
	xid          core.Xid // the latest; anybody may have finished it
	snap         core.Snapshot
	guarded      bool
}

func (w *Worker) session() *connection {
	if w.conn.Session == nil {
		w.conn.Session = w.Open()
	}
	return &w.conn
}

// sessionBegin is refused if the session's transaction is still active. It does nothing while
// another worker is the only writer, because that one may stay so until the next window.
func sessionBegin(w *Worker) {
	if w.oneWriter && !w.board.writer.CompareAndSwap(nil, w) {
		return
	}
	c := w.session()
	if x, err := c.Begin(); err == nil {
		c.xid = x
		w.publish(x)
	}
}

// sessionFinish finishes the session's transaction, sometimes with a plain call.
func sessionFinish(w *Worker) {
	switch c, n := w.session(), w.Rand.IntN(8); {
	case n > 1 || w.only != nil || w.oneWriter:
		sessionEnd(w)
	case n == 0:
		_ = w.Commit(c.xid)
	default:
		_ = w.Rollback(c.xid)
	}
}

// sessionEnd finishes the session's transaction through the session.
func sessionEnd(w *Worker) {
	if c := w.session(); w.Rand.IntN(3) == 0 {
		_ = c.Rollback()
	} else {
		_ = c.Commit()
	}
	w.stopWriting()
}

func (w *Worker) stopWriting() {
	if w.oneWriter {
		w.board.writer.CompareAndSwap(w, nil)
	}
}

// sessionHorizon asks for the horizon of a manager that has one. Package onerow checks that of a [core.SessionManager].
func sessionHorizon(w *Worker) {
	if w.only != nil {
		w.only.Horizon()
	} else if offers[core.Retainer](w.Recorded()) {
		required(w)
	}
}

// sessionGroup commits the session's transaction together with a savepoint.
func sessionGroup(w *Worker) {
	sessionBegin(w)
	if sub := w.take(); w.CommitGroup(w.conn.xid, sub) != nil {
		_ = w.Rollback(sub)
	}
}

// sessionRetain is refused if the session has a guard. It then asks that guard again.
func sessionRetain(w *Worker) {
	c := w.session()
	if s, err := c.Retain(); err == nil {
		c.snap, c.guarded = s, true
	}
	w.askSession()
}

func sessionRelease(w *Worker) {
	w.askSession()
	_ = w.session().Release()
	w.conn.guarded = false
}

// askSession asks the session's guard, if it has one, also about the session's transaction.
func (w *Worker) askSession() {
	if c := &w.conn; c.guarded {
		w.ask(c.snap)
		if c.xid != core.None {
			_, _ = w.Lookup(c.snap, c.xid)
		}
	}
}

// sessionShare makes a plain guard of the session's snapshot, which may outlive the session's own.
func sessionShare(w *Worker) {
	if !w.conn.guarded || len(w.guards) == mostGuards {
		release(w)
	} else if g, err := w.RetainSnapshot(w.conn.snap); err == nil {
		w.guards = append(w.guards, g)
	}
}

// sessionWrite is a whole transaction, which takes its guard before or after Begin.
func sessionWrite(w *Worker) {
	first, second := sessionBegin, sessionRetain
	if w.Rand.IntN(2) == 0 {
		first, second = second, first
	}
	first(w)
	second(w)
	sessionFinish(w)
	sessionRelease(w)
}

func sessionRead(w *Worker) {
	sessionRetain(w)
	w.between()
	sessionRelease(w)
}

// sessionVacuum holds no guard, and asks for the horizon right after a commit. So only a reader that is just
// registering can hold that horizon back.
func sessionVacuum(w *Worker) {
	sessionBegin(w)
	_ = w.session().Commit()
	w.stopWriting()
	sessionHorizon(w)
}

// sessionClose closes the session with whatever it has open, and sometimes uses it afterwards.
func sessionClose(w *Worker) {
	c := w.session()
	c.Close()
	if c.guarded = false; w.Rand.IntN(4) == 0 {
		sessionWrite(w)
		c.Close()
	}
	w.stopWriting()
	*c = connection{}
}
