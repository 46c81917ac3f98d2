package xids

import (
	"errors"
	"fmt"

	"xidlab/core"
)

// A session is also the view of its snapshots.
//
// If Begin takes the engine's snapshots, a guard is a transaction of the engine. A guard and a transaction of the
// session may begin and end in any order, so each has its own. See SharesTransactions for the exception.
type session[Txn, Snapshot any] struct {
	engine    transactor[Txn, Snapshot]
	snapshots snapshotter[Snapshot] // or nil

	txn Txn
	xid core.Xid // of txn, or None

	snapshot        Snapshot
	reader          *Txn     // &snapshot, if snapshots is nil
	readerXid       core.Xid // None unless Release must end reader
	reading, closed bool

	beginShares, retainShares bool
	_                         [128]byte // keeps the sessions of different threads on separate cache lines
}

// SharesTransactions lets one transaction of the engine both read and write, as it does in the real engine. Otherwise
// a benchmark would make it begin twice as many. The caller must not use a snapshot after Commit or Rollback. With
// beginsFirst, it must also call Retain only directly after Begin.
func (s *session[Txn, Snapshot]) SharesTransactions(beginsFirst bool) {
	s.beginShares, s.retainShares = true, beginsFirst
}

func (s *session[Txn, Snapshot]) begin() (Txn, core.Xid) {
	txn, xid := s.engine.Begin()
	if xid == 0 || xid > uint64(core.MaxXid) {
		panic(fmt.Sprintf("the engine's Begin gave the xid %d; shift the xids to lie from 1 to 2^60 - 1", xid))
	}
	return txn, core.Xid(xid)
}

func (s *session[Txn, Snapshot]) Begin() (core.Xid, error) {
	switch {
	case s.closed:
		return core.None, core.ErrClosed
	case s.xid != core.None:
		return core.None, core.ErrBusy
	case s.beginShares && s.readerXid != core.None:
		s.txn, s.xid, s.readerXid = *s.reader, s.readerXid, core.None
	default:
		s.txn, s.xid = s.begin()
	}
	return s.xid, nil
}

func (s *session[Txn, Snapshot]) Commit() error {
	if s.xid == core.None {
		return core.FinishError("commit", core.None, core.Committed)
	}
	s.engine.Commit(s.end())
	return nil
}

func (s *session[Txn, Snapshot]) Rollback() error {
	if s.xid == core.None {
		return core.FinishError("rollback", core.None, core.Committed)
	}
	s.engine.Abort(s.end())
	return nil
}

// end drops the session's reference, so that an idle session keeps none of the engine's memory.
func (s *session[Txn, Snapshot]) end() (txn Txn) {
	txn, s.txn, s.xid = s.txn, txn, core.None
	return txn
}

// Retain puts the xid of a reader's own transaction, or None, into the snapshot as its instant.
func (s *session[Txn, Snapshot]) Retain() (snap core.Snapshot, err error) {
	switch {
	case s.closed:
		return snap, core.ErrClosed
	case s.reading:
		return snap, core.ErrBusy
	case s.snapshots != nil:
		s.snapshot = s.snapshots.Snapshot()
	case s.retainShares && s.xid != core.None:
		*s.reader = s.txn
	default:
		*s.reader, s.readerXid = s.begin()
	}
	s.reading = true
	core.SetSnapshot(&snap, s, s.xid, 1, core.MaxXid+1, uint64(s.readerXid))
	return snap, nil
}

func (s *session[Txn, Snapshot]) Release() error {
	if !s.reading {
		return core.ErrNoGuard
	}
	if s.snapshots != nil {
		s.snapshots.Release(s.snapshot)
	} else if s.readerXid != core.None {
		s.engine.Commit(*s.reader)
	}
	s.snapshot, s.readerXid, s.reading = *new(Snapshot), core.None, false
	return nil
}

func (s *session[Txn, Snapshot]) Close() {
	if s.xid != core.None {
		s.engine.Abort(s.end())
	}
	_ = s.Release() // fails only if there is no guard
	s.closed = true
}

// Lookup implements [core.View].
func (s *session[Txn, Snapshot]) Lookup(x core.Xid, _ uint64) (bool, error) {
	return s.engine.Sees(s.snapshot, uint64(x)), nil
}

// RolledBack reports false, because a snapshot answers for its owner only until that finishes.
func (*session[Txn, Snapshot]) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }

func (*session[Txn, Snapshot]) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, errors.ErrUnsupported
}

// ToleratesStaleMarks lets the store read without a latch; see [core.SessionManager].
func (*session[Txn, Snapshot]) ToleratesStaleMarks() {}
