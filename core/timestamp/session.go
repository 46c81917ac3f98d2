package timestamp

import (
	"errors"
	"fmt"

	"xidlab/core"
)

// A session's blocks of xids double between these sizes, so a short session wastes few xids.
const leastBlock, mostBlock = 64, 1 << 16

// A session is also the view of its snapshots.
type session struct {
	m         *manager
	engine    transactor
	writeBack func(x, stamp core.Xid)
	apply     func(ts uint64) // s.stamp, bound once so that Commit does not allocate

	next, end, block uint64   // its unused xids are [next, end)
	xid              core.Xid // of the open transaction, or None
	readTS           uint64
	reading, closed  bool
	_                [128]byte // keeps the sessions of different threads on separate cache lines
}

func (s *session) check(busy bool) error {
	switch {
	case s.closed:
		return core.ErrClosed
	case busy:
		return core.ErrBusy
	}
	return nil
}

func (s *session) Begin() (core.Xid, error) {
	if err := s.check(s.xid != core.None); err != nil {
		return core.None, err
	}
	if s.next == s.end {
		s.block = min(max(2*s.block, leastBlock), mostBlock)
		end := firstXid + s.m.reservedXids.Add(s.block)
		if core.Xid(end) > core.MaxXid {
			panic(core.ErrExhausted)
		}
		s.next, s.end = end-s.block, end
	}
	s.xid = core.Xid(s.next)
	s.next++
	return s.xid, nil
}

func (s *session) Commit() error {
	if s.xid == core.None {
		return core.FinishError("commit", core.None, core.Committed)
	}
	if s.engine.Commit(s.apply); s.xid != core.None {
		panic("the engine's Commit returned before it had called apply; call apply, and wait for it")
	}
	return nil
}

func (s *session) stamp(ts uint64) {
	switch {
	case s.xid == core.None:
		panic("the engine called apply a second time; call it once in each Commit")
	case ts == 0 || ts >= firstXid:
		panic(outOfRange("Commit", ts))
	}
	s.writeBack(s.xid, core.Xid(ts))
	s.xid = core.None
}

func outOfRange(method string, ts uint64) string {
	return fmt.Sprintf("the engine's %s gave the timestamp %d; shift the timestamps so that commits get 1 to 2^59 - 1",
		method, ts)
}

func (s *session) Rollback() error {
	if s.xid == core.None {
		return core.FinishError("rollback", core.None, core.Committed)
	}
	s.xid = core.None
	return nil
}

func (s *session) Retain() (snap core.Snapshot, err error) {
	if err := s.check(s.reading); err != nil {
		return snap, err
	}
	if s.readTS, s.reading = s.engine.StartRead(), true; s.readTS >= firstXid {
		panic(outOfRange("StartRead", s.readTS))
	}
	bound := core.Xid(s.readTS + 1)
	core.SetSnapshot(&snap, s, s.xid, bound, bound, s.readTS)
	return snap, nil
}

func (s *session) Release() error {
	if !s.reading {
		return core.ErrNoGuard
	}
	s.reading = false
	s.engine.EndRead(s.readTS)
	return nil
}

func (s *session) Close() {
	_ = s.Release() // fails only if there is no guard
	s.xid, s.closed = core.None, true
}

// Lookup implements [core.View]. The snapshot's bounds give the same answer without a call.
func (*session) Lookup(mark core.Xid, ts uint64) (bool, error) { return uint64(mark) <= ts, nil }

// RolledBack reports false, because no version keeps the mark of a transaction that rolled back.
func (*session) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }

func (*session) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, errors.ErrUnsupported
}

// ToleratesStaleMarks lets the store read without a latch; see [core.SessionManager].
func (*session) ToleratesStaleMarks() {}
