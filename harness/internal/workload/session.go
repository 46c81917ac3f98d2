package workload

import (
	"cmp"
	"math/rand/v2"

	"xidlab/core"
	"xidlab/internal/horizon"
)

// sessionBatch is the number of transactions in a step of a mix that uses sessions.
const sessionBatch = 32

// openSession gives w its own session, which Finish closes.
func openSession(r *mixRun, w *mixWorker, _ *rand.Rand) {
	if only, ok := core.AsSessionsOnly(w.plain.m); ok {
		w.plain.session = only.Design.Open(func(_, stamp core.Xid) { w.stamp = stamp })
	} else {
		w.plain.session = core.Open(w.plain.m)
	}
	if s, ok := w.plain.session.(interface{ SharesTransactions(beginsFirst bool) }); ok {
		s.SharesTransactions(true)
	}
	if r.turn != nil {
		w.plain.session = &queuedSession{Session: w.plain.session, turn: r.turn}
	}
}

// commit commits x, the session's transaction, and notes its mark.
func (w *mixWorker) commit(c *calls, x core.Xid) {
	err := c.session.Commit()
	if w.stamp != core.None {
		x = w.stamp
	}
	w.committed(x, err)
}

// accepted notes an error of a session that was used correctly.
func (w *mixWorker) accepted(err error) {
	if err != nil {
		w.broken("a session rejected a valid call: %w", err)
	}
}

func sessionTxn() *Mix {
	return &Mix{
		name:     "session-txn",
		summary:  "short transactions through each worker's own session: Begin, Commit",
		unit:     "transaction",
		sessions: true,
		equip:    openSession,
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			for range sessionBatch {
				x, err := c.session.Begin()
				w.accepted(err)
				w.commit(c, x)
			}
			return sessionBatch
		},
	}
}

func sessionGuarded() *Mix {
	return &Mix{
		name:     guardedFamily,
		summary:  "guarded transactions through each worker's own session: Begin, Retain, Commit, Release",
		unit:     "transaction",
		sessions: true,
		prepare:  func(r *mixRun, _ *rand.Rand) error { return r.needRetainer() },
		equip:    openSession,
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			for i := range sessionBatch {
				x, err := c.session.Begin()
				w.accepted(err)
				s, err := c.session.Retain()
				w.accepted(err)
				// Only one snapshot of a step is checked, because a lookup costs as much as a Retain.
				if i == 0 && err == nil {
					w.checkGuard(s, x)
				}
				w.commit(c, x)
				w.accepted(c.session.Release())
			}
			return sessionBatch
		},
		finish: checkIdleHorizon,
	}
}

// checkGuard checks the snapshot of x, the session's transaction.
func (w *mixWorker) checkGuard(s core.Snapshot, x core.Xid) {
	if !s.Includes(x) || !s.Includes(w.latest(0)) {
		w.broken("the snapshot of xid %d does not include itself or %d, which committed before it", x, w.latest(0))
	}
}

func sessionHorizon() *Mix {
	return &Mix{
		name:     "session-horizon",
		summary:  "a horizon query after each transaction of a session: Begin, Commit, OldestRequired or Horizon",
		unit:     "transaction",
		sessions: true,
		prepare:  func(r *mixRun, _ *rand.Rand) error { return cmp.Or(r.needRetainer(), needVacuum(r.m)) },
		equip:    openSession,
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			for range horizonBatch {
				x, err := c.session.Begin()
				w.accepted(err)
				if x < w.horizon {
					w.broken("the horizon was %d before xid %d began; "+horizon.TooHigh, w.horizon, x)
				}
				w.commit(c, x)
				w.horizon, _ = c.r.OldestRequired()
			}
			return horizonBatch
		},
		finish: checkIdleHorizon,
	}
}

// timedSession times the calls that the mixes make.
type timedSession struct {
	core.Session
	s *Sampler
}

func (t timedSession) Begin() (core.Xid, error) {
	if !t.s.Due() {
		return t.Session.Begin()
	}
	start := t.s.Now()
	x, err := t.Session.Begin()
	t.s.Record(OpBegin, start)
	return x, err
}

func (t timedSession) Retain() (core.Snapshot, error) {
	if !t.s.Due() {
		return t.Session.Retain()
	}
	start := t.s.Now()
	s, err := t.Session.Retain()
	t.s.Record(OpRetain, start)
	return s, err
}

func (t timedSession) Commit() error  { return t.end(OpCommit, core.Session.Commit) }
func (t timedSession) Release() error { return t.end(OpRelease, core.Session.Release) }

func (t timedSession) end(op Op, call func(core.Session) error) error {
	if !t.s.Due() {
		return call(t.Session)
	}
	start := t.s.Now()
	err := call(t.Session)
	t.s.Record(op, start)
	return err
}
