package coretest

import (
	"xidlab/core"
	"xidlab/internal/onerow"
)

// sessionStress runs real threads on a [core.SessionsOnly], each with one session. Package onerow checks the horizon.
var sessionStress = layer{"Stress", []check{
	{"concurrent sessions give a valid history", 0, race(80, transacts(40), transacts(40), transacts(40))},
	{"the horizon respects concurrent transactions and guards", 0,
		race(80, transacts(60), transacts(60), guards(60), vacuums(120))},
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

func vacuums(n int) script {
	return func(w *worker) {
		for range n {
			w.pause()
			w.m.(core.SessionsOnly).Design.Horizon()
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

// checkIdle notes a horizon that stays behind after the threads have closed their sessions.
func (t *trial) checkIdle(m core.Manager) {
	if err := onerow.CheckIdle(m); err != nil && t.behind == "" {
		t.behind = "after the threads: " + err.Error()
	}
}
