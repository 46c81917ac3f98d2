package hekaton

import (
	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/internal/slots"
)

// A session is also the view of its snapshots.
type session struct {
	slots.Session
	m         *Manager
	own       *slot
	writeBack func(x, stamp core.Xid)
	_         [128]byte // keeps the sessions of different threads on separate cache lines
}

func (s *session) Begin() (core.Xid, error) {
	if err := s.CheckBegin(); err != nil {
		return core.None, err
	}
	x := xidFlag + slots.Xid(s.own.last+1, s.Slot)
	if x > core.MaxXid {
		panic(core.ErrExhausted)
	}
	s.own.last++
	s.Xid = x
	return x, nil
}

func (s *session) Commit() error {
	if s.Xid == core.None {
		return slots.NoTransaction("commit")
	}
	atomic.StorePlain(&s.own.end, preparing) // visible at the latest with the increment (I1)
	end := s.m.clock.Add(1)
	atomic.StorePlain(&s.own.end, end)
	s.writeBack(s.Xid, core.Xid(end))
	atomic.StorePlain(&s.own.end, active) // no version has the xid any more (I2)
	s.Xid = core.None
	return nil
}

// Rollback changes no shared state, because the store has removed the transaction's marks.
func (s *session) Rollback() error {
	if s.Xid == core.None {
		return slots.NoTransaction("rollback")
	}
	s.Xid = core.None
	return nil
}

func (s *session) Retain() (snap core.Snapshot, err error) {
	if err := s.CheckRetain(); err != nil {
		return snap, err
	}
	s.own.hold.Store(s.m.clock.Load() + 1)
	now := s.m.clock.Load() // after the hold is visible (I3)
	s.Guarded = true
	core.SetSnapshot(&snap, s, s.Xid, core.Xid(now+1), core.MaxXid+1, now)
	// The first hold protects the guard until here (I3). Directly after the load, this store slows the workload
	// session-guarded by 5 % on an Intel Xeon.
	atomic.StorePlain(&s.own.hold, (now+1)|exact)
	return snap, nil
}

func (s *session) Release() error {
	if !s.Guarded {
		return core.ErrNoGuard
	}
	s.Guarded = false
	atomic.StorePlain(&s.own.hold, 0)
	return nil
}

func (s *session) Close() {
	if s.Closed {
		return
	}
	_ = s.Release() // fails only if there is no guard
	s.Xid, s.Closed = core.None, true
	s.m.slots.Free(s.Slot)
}

// Lookup implements [core.View]. The snapshot's lower bound has already decided the visible stamps.
func (s *session) Lookup(x core.Xid, at uint64) (bool, error) {
	if x < xidFlag {
		return false, nil
	}
	writer := s.m.slots.All()[slots.Of(x)]
	for {
		if end := writer.end.Load(); end != preparing {
			return end != active && end <= at, nil
		}
		sync.Yield()
	}
}

// ToleratesStaleMarks lets the store read without a latch; see [core.SessionManager]. A lookup changes nothing.
func (*session) ToleratesStaleMarks() {}
