package endure

import (
	"fmt"
	"sync/atomic"

	"xidlab/core"
)

const (
	rollbackOneIn = 10
	batch         = 1024 // the most transactions between two reports of a worker
)

// A session runs the server's mix.
type session struct {
	core.Session
	count     int
	committed core.Xid  // the latest, or the stamp that has replaced it
	_         [128]byte // keeps the sessions of different threads on separate cache lines
}

func (r *run) open() *session {
	s := new(session)
	if r.sessions != nil {
		s.Session = r.sessions.Open(func(_, stamp core.Xid) { s.committed = stamp })
	} else {
		s.Session = core.Open(r.m)
	}
	return s
}

// transact runs Begin, Retain, a visibility check, Commit or Rollback, and Release.
func (s *session) transact(r *run) {
	if r.turn != nil {
		r.turn.Lock()
		defer r.turn.Unlock()
	}
	x, err := s.Begin()
	r.accepted(err)
	s.read(r)
	if s.count++; s.count%rollbackOneIn == 0 {
		err = s.Rollback()
	} else {
		s.committed = x
		err = s.Commit()
	}
	r.accepted(err)
	r.accepted(s.Release())
}

// read takes a guard, and checks that the session's latest commit is visible to it.
func (s *session) read(r *run) {
	snap, err := s.Retain() // without a Retainer, it may become too old to answer
	r.accepted(err)
	if visible, err := snap.Lookup(s.committed); err == nil && !visible {
		r.fail(fmt.Sprintf("a snapshot does not include xid %d, which committed before it", s.committed))
	} else if err != nil && (r.retainer != nil || r.sessions != nil) {
		r.fail("a lookup through a live guard failed: " + err.Error())
	}
}

func (r *run) accepted(err error) {
	if err != nil {
		r.fail("a session rejected a valid call: " + err.Error())
	}
}

// horizon is the oldest active xid on a manager without guards.
func (r *run) horizon() core.Xid {
	if r.sessions != nil {
		return r.sessions.Horizon()
	}
	if r.retainer != nil {
		x, _ := r.retainer.OldestRequired()
		return x
	}
	next := r.m.PeekNext()
	if x, ok := r.m.OldestActive(); ok {
		return x
	}
	return next
}

func (r *run) vacuum() {
	if p, ok := r.m.(core.Pruner); ok {
		p.PruneAborted(r.horizon())
	} else if r.sessions != nil {
		r.horizon()
	}
}

// next returns what the horizon has to reach to pass the transactions so far, as far as s knows.
func (r *run) next(s *session) core.Xid {
	if r.sessions != nil {
		return s.committed + 1
	}
	return r.m.PeekNext()
}

type worker struct {
	transactions atomic.Int64 // as of its last report
	latencies    histogram    // since its last report
}

// work times every transaction from the end of the previous one, with one read of the clock. It
// reports after a batch, and when a reading of the monitor is due.
func (w *worker) work(r *run) {
	s := r.open()
	period := int64(float64(readingPeriod) / r.Clock.Nanoseconds(1))
	for !r.stop.Load() {
		began := r.Clock.Now()
		now := began
		for i := 0; i < batch && now-began <= period; i++ {
			s.transact(r)
			before := now
			now = r.Clock.Now()
			w.latencies.record(now - before)
		}
		at := r.since(now)
		w.latencies.moveTo(&r.latencies[r.interval(at)])
		w.transactions.Store(int64(s.count))
		r.monitor.read(r, s, at)
		if at >= r.Length {
			r.stop.Store(true)
		}
	}
	s.Close() // not deferred, because a panic may have left a lock held
}
