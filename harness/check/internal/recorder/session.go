package recorder

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
)

// A session records each call of the manager's session as the plain call that has the same effect.
type session struct {
	w      *Worker
	s      core.Session
	xid    core.Xid // None once the session has finished it
	guard  uint64   // the id of its snapshot, or 0
	closed bool
}

// Open implements [core.Opener]. It opens a session of the manager with [core.Open], and records
// its calls in w's log. The session therefore belongs to w's goroutine.
func (w *Worker) Open() core.Session { return &session{w: w, s: core.Open(w.m)} }

// reveals turns e into an IsActive of x, because its call changed nothing and showed only that.
func (e *entry) reveals(x core.Xid, active bool) {
	*e = entry{kind: history.IsActive, call: e.call, ret: e.ret, x: x, ok: active}
}

// expect checks an error that follows from the session's own calls, which no history can hold.
func (s *session) expect(call string, err, want error) {
	if !errors.Is(err, want) {
		s.w.broken("%s of a session returned %v, want %v", call, err, want)
	}
}

// misuse returns the error that Begin or Retain must return, or nil.
func (s *session) misuse(busy bool) error {
	switch {
	case s.closed:
		return core.ErrClosed
	case busy:
		return core.ErrBusy
	}
	return nil
}

func (s *session) Begin() (core.Xid, error) {
	previous := s.xid
	e := s.w.called(history.Begin, core.None)
	x, err := s.s.Begin()
	s.w.returned(e)
	s.expect("Begin", err, s.misuse(err != nil && previous != core.None))
	if err != nil {
		e.reveals(previous, previous != core.None)
		return x, err
	}
	e.y, s.xid = x, x
	if previous != core.None { // a plain call must have finished it
		s.w.returned(s.w.called(history.IsActive, previous))
	}
	return x, nil
}

func (s *session) Commit() error   { return s.finish(history.Commit, core.Session.Commit) }
func (s *session) Rollback() error { return s.finish(history.Rollback, core.Session.Rollback) }

func (s *session) finish(k history.Kind, call func(core.Session) error) error {
	e := s.w.called(k, s.xid)
	err := call(s.s)
	s.w.returned(e)
	s.w.refused(e, err)
	switch {
	case err == nil:
		s.xid = core.None
	case e.result == history.NotActive && (s.xid == core.None || e.z != s.xid):
		e.reveals(s.xid, false) // the status in the error is not that of the transaction
	}
	return err
}

func (s *session) Retain() (core.Snapshot, error) {
	w, kind := s.w, history.Retain
	if w.retainer == nil {
		kind = history.Snapshot
	}
	e := w.called(kind, s.xid)
	snap, err := s.s.Retain()
	w.returned(e)
	s.expect("Retain", err, s.misuse(s.guard != 0))
	if err != nil {
		e.reveals(core.None, false)
		return snap, err
	}
	from := w.taken(e, snap)
	if s.guard = e.of; w.retainer == nil {
		return w.wrap(from, snap, nil), nil
	}
	return w.hold(from, e.of, core.Guard{Snapshot: snap}).Snapshot, nil
}

// registered reports whether the session has a guard that the history knows as one.
func (s *session) registered() bool { return s.guard != 0 && s.w.retainer != nil }

func (s *session) Release() error {
	e := s.w.called(history.Release, core.None)
	e.of = s.guard
	err := s.s.Release()
	s.w.returned(e)
	if e.ok = err == nil; !s.registered() {
		e.reveals(core.None, false)
	}
	if s.guard == 0 {
		s.expect("Release", err, core.ErrNoGuard)
	} else {
		s.expect("Release", err, nil)
	}
	s.guard = 0
	return err
}

// Close does not say whether it rolled back, so Take decides that: see findRollbacks.
func (s *session) Close() {
	w, first := s.w, len(s.w.log)
	e := w.called(history.IsActive, s.xid)
	e.closes = true
	if s.registered() {
		w.log = append(w.log, entry{kind: history.Release, call: e.call, of: s.guard, closes: true})
		w.noted.Store(int64(len(w.log)))
	}
	s.s.Close()
	w.returned(&w.log[first])
	if s.registered() {
		w.log[first+1].ret, w.log[first+1].ok = w.log[first].ret, true
	}
	s.xid, s.guard, s.closed = core.None, 0, true
}

// findRollbacks turns each Close into a Rollback of the session's transaction, unless another
// call has finished that transaction. Such a Close shows only that it is no longer active.
func (t *taking) findRollbacks() {
	closes, open := map[core.Xid]*entry{}, map[core.Xid]bool{}
	for _, w := range t.workers {
		for i := range w.log {
			if e := &w.log[i]; e.closes && e.x != core.None {
				closes[e.x] = e
				_, open[e.x] = t.open[e.x]
			}
		}
	}
	if len(closes) == 0 {
		return
	}
	for _, w := range t.workers {
		for i := range w.log {
			switch e := &w.log[i]; {
			case e.result != history.OK:
			case e.kind == history.Begin && closes[e.y] != nil:
				open[e.y] = true
			case e.kind == history.Commit || e.kind == history.Rollback:
				delete(closes, e.x)
			case e.kind == history.CommitGroup:
				for _, x := range w.arena[e.at : e.at+e.n] {
					delete(closes, core.Xid(x))
				}
			}
		}
	}
	for x, e := range closes {
		if open[x] {
			e.kind = history.Rollback
		}
	}
}
