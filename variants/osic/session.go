package osic

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/internal/slots"
)

// A session is also the view of its snapshots.
type session struct {
	slots.Session
	m   *Manager
	own *worker

	log    *commitLog // own.log
	logged int        // its length
	owner  core.Xid   // the transaction that was open at Retain
	cache  []cached   // worker i is at i modulo the length, which is a power of two
	needed []int      // buffers of cleaned
	merged []entry
	_      [128]byte
}

// A cached LCB is final for the snapshot at time, and a lower bound for later ones. It names its
// worker even if that has not committed.
type cached struct {
	lcb  core.Xid
	time uint64
}

func (s *session) Begin() (core.Xid, error) {
	if err := s.CheckBegin(); err != nil {
		return core.None, err
	}
	x := slots.Xid(s.m.publish(&s.own.transaction), s.Slot)
	if x > core.MaxXid {
		panic(core.ErrExhausted)
	}
	s.Xid = x
	return x, nil
}

func (s *session) Commit() error {
	if s.Xid == core.None {
		return slots.NoTransaction("commit")
	}
	if s.log == nil || s.logged == len(s.log.entries) {
		s.makeRoom()
	}
	atomic.StorePlain(&s.own.transaction, pack(uint64(s.Xid>>slots.Bits), committing)) // visible at the latest with the increment (I1)
	now := s.m.clock.Add(1)
	s.log.entries[s.logged] = entry{s.Xid, s.Xid, now}
	s.logged++
	atomic.StorePlain(&s.log.length, uint64(s.logged))     // after the entry, which readers may now load
	atomic.StorePlain(&s.own.transaction, pack(now, idle)) // after the length, so a reader that finds no flag finds the entry (I1)
	s.Xid = core.None
	return nil
}

// Rollback logs nothing, because the store has removed the transaction's marks.
func (s *session) Rollback() error {
	if s.Xid == core.None {
		return slots.NoTransaction("rollback")
	}
	atomic.StorePlain(&s.own.transaction, pack(s.m.clock.Add(1), idle)) // the increment makes the next xid a new one
	s.Xid = core.None
	return nil
}

func (s *session) Retain() (snap core.Snapshot, err error) {
	if err := s.CheckRetain(); err != nil {
		return snap, err
	}
	now := s.m.publish(&s.own.snapshot)
	s.Guarded, s.owner = true, s.Xid
	core.SetSnapshot(&snap, s, s.Xid, core.Xid(s.m.watermark.Load()), slots.Xid(now, 0), now)
	return snap, nil
}

func (s *session) Release() error {
	if !s.Guarded {
		return core.ErrNoGuard
	}
	s.Guarded = false
	atomic.StorePlain(&s.own.snapshot, 0)
	return nil
}

func (s *session) Close() {
	if s.Closed {
		return
	}
	_, _ = s.Rollback(), s.Release() // each fails only if there is nothing to end
	if s.log != nil && len(s.log.entries) > shortLog {
		log := s.cleaned(s.log.committed())
		s.replaceLog(log, max(len(log), shortLog))
	}
	s.Closed, s.log, s.cache, s.needed, s.merged = true, nil, nil, nil, nil
	s.m.workers.Free(s.Slot)
}

// Lookup implements [core.View]. For each snapshot, it usually reads a worker's log at most once.
func (s *session) Lookup(x core.Xid, at uint64) (bool, error) {
	writer := slots.Of(x)
	if writer == s.Slot {
		return x != s.owner, nil // x began before the snapshot, so otherwise it had finished
	}
	for writer >= len(s.cache) && len(s.cache) < s.m.opt.Cache {
		s.cache = append(s.cache, make([]cached, max(len(s.cache), 1))...)
	}
	c := &s.cache[writer&(len(s.cache)-1)]
	// The LCB of an earlier snapshot is a lower bound, so it can only prove that x is visible.
	if slots.Of(c.lcb) != writer || x > c.lcb && c.time != at {
		lcb, final := s.m.workers.All()[writer].lcb(x, at)
		if *c = (cached{lcb: max(lcb, slots.Xid(0, writer))}); final {
			c.time = at
		}
	}
	return x <= c.lcb, nil
}

// ToleratesStaleMarks lets the store read without a latch; see [core.SessionManager]. What a lookup caches is true
// of the worker, whichever mark it was asked about.
func (*session) ToleratesStaleMarks() {}
