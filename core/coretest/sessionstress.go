package coretest

import (
	"runtime"
	"time"

	"xidlab/core"
	"xidlab/internal/onerow"
)

// sessionStress runs real threads on a [core.SessionsOnly], each with one session. Package onerow checks the horizon.
var sessionStress = layer{"Stress", []check{
	{"concurrent sessions give a valid history", 0, race(80, transacts(40), transacts(40), transacts(40), vacuums(80))},
	{"a horizon is computed while a guard is taken or released", 0,
		race(80, commitsAndVacuums(40), guards(40), guards(20))},
	{"each thread's own results satisfy the contract", 0, freeSessions},
}, false}

// transacts runs transactions that take their guard before Begin, after it or not at all. If the manager allows only
// one writer, the other threads read.
func transacts(n int) script {
	return func(w *worker) {
		if w.calls.Number() >= core.MaxOpen(w.m) {
			guards(n)(w)
			return
		}
		s := w.calls.Open()
		for range n {
			release, guardAt := func() {}, w.rng.IntN(3)
			if guardAt == 0 {
				release = w.retainIn(s)
			}
			w.pause()
			if x, err := s.Begin(); err == nil {
				w.publish(x)
			}
			if guardAt == 1 {
				release = w.retainIn(s)
			}
			if w.pause(); w.rng.IntN(4) == 0 {
				_ = s.Rollback()
			} else {
				_ = s.Commit()
			}
			release()
		}
		s.Close()
	}
}

func guards(n int) script {
	return func(w *worker) {
		s := w.calls.Open()
		for range n {
			w.retainIn(s)()
		}
		s.Close()
	}
}

// commitsAndVacuums holds no guard, and asks for each horizon right after a commit. So only a reader that is just
// registering can hold that horizon back.
func commitsAndVacuums(n int) script {
	return func(w *worker) {
		s := w.calls.Open()
		for range n {
			if x, err := s.Begin(); err == nil {
				w.publish(x)
			}
			_ = s.Commit()
			vacuums(1)(w)
		}
		s.Close()
	}
}

func vacuums(n int) script {
	return func(w *worker) {
		for range n {
			w.m.(core.SessionsOnly).Design.Horizon()
			w.pause()
		}
	}
}

// retainIn takes the guard of a session. It asks that guard at once and again before the release, but never later.
func (w *worker) retainIn(s core.Session) (release func()) {
	w.pause()
	snap, err := s.Retain()
	if err != nil {
		return func() {}
	}
	w.probe(snap, 0)
	return func() {
		w.pause()
		w.probe(snap, 1)
		_ = s.Release()
	}
}

// freeSessions is freeRunning for sessions. Its threads run for many time slices without a pause, so their calls
// overlap also on a busy machine. The time limit only shortens it for a manager whose calls wait.
func freeSessions(t *trial) {
	const threads, limit = 4, 2 * time.Second
	m, began, each := onerow.Wrap(t.m), time.Now(), 20_000
	if t.short {
		each /= 3 // a tenth would fit into one time slice
	}
	t.unrecorded(m, threads, 0, func(r *runner, thread int) {
		s := core.Open(m)
		for i := 0; i < each && (i%16 > 0 || time.Since(began) < limit); i++ {
			r.transact(s, thread < t.maxOpen, i%8 == 0)
		}
		s.Close()
	})
	if t.checkIdle(m); runtime.GOMAXPROCS(0) == 1 && t.behind == "" {
		t.warn("with GOMAXPROCS=1, calls hardly overlap, so a missing lock may pass; raise it, or run xbench explore")
	}
}

// transact takes a guard and a horizon. If it writes, it has a transaction beside that guard, and then another guard.
func (r *runner) transact(s core.Session, writes, aborts bool) {
	before, err := s.Retain()
	r.succeeds("Retain", err)
	var x core.Xid
	if writes {
		x, err = s.Begin()
		if r.succeeds("Begin", err); aborts {
			r.succeeds("Rollback", s.Rollback())
		} else {
			r.succeeds("Commit", s.Commit())
		}
	}
	r.m.(core.SessionsOnly).Design.Horizon()
	if writes {
		r.claim(!before.Includes(x), "a guard includes xid %d, which the thread began after it", x)
		r.succeeds("Release", s.Release())
		after, err := s.Retain()
		r.succeeds("Retain", err)
		r.claim(after.Includes(x) != aborts, "a new guard includes xid %d: %v, want %v", x, aborts, !aborts)
	}
	r.succeeds("Release", s.Release())
}

func (r *runner) succeeds(method string, err error) {
	r.claim(err == nil, "a session's %s returned %q, want nil", method, err)
}

// checkIdle notes a horizon that stays behind after the threads have closed their sessions.
func (t *trial) checkIdle(m core.Manager) {
	if err := onerow.CheckIdle(m); err != nil && t.behind == "" {
		t.behind = "after the threads: " + err.Error()
	}
}
