package compiled

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/mvcc"
)

// A store presents the rows of an [mvcc.Store] as a [core.SessionManager], so that the same programs and the same
// checker apply. Each session has one row, which is a set of bits. The session's nth transaction adds bit n. A guard
// includes that transaction if it reads the bit, without a latch where the store allows that.
type store struct {
	*mvcc.Store[uint64]
	sessions, begun atomic.Uint64
	writes          sync.Map // of write by xid
}

type write struct {
	row mvcc.Key
	bit uint64
}

func onStore(m core.Manager) core.Manager {
	s := &store{Store: mvcc.Open[uint64](m, mvcc.Options{Stripes: 4, Hints: true, Intervals: true, Unlatched: true})}
	must(s.Fill("rows", mostClients, 0))
	return core.SessionsOnly{Design: s}
}

// Horizon runs the vacuum, but promises nothing. A version that the vacuum removes too early shows in a read.
func (s *store) Horizon() core.Xid {
	s.Vacuum()
	return core.None
}

func (*store) HorizonLags() bool { return true }

func (s *store) Open(func(x, stamp core.Xid)) core.Session {
	row := mvcc.Row(core.RowKey{Collection: "rows", ID: s.sessions.Add(1) - 1})
	return &storeSession{store: s, next: write{row, 1}, writer: s.Connect(), reader: s.Connect()}
}

// A storeSession is also the view of its snapshots. It reads through a transaction of its own.
type storeSession struct {
	*store
	next             write
	writer, reader   *mvcc.Conn[uint64]
	writing, reading *mvcc.Txn[uint64]
	xid              core.Xid // of the open transaction, or None
}

func (s *storeSession) Begin() (x core.Xid, err error) {
	if s.next.bit == 0 {
		return x, errors.New("the row has no bit for another transaction")
	}
	if s.writing, err = s.writer.Begin(mvcc.Snapshot); err != nil {
		return x, err
	}
	bits, err := value(s.writing, s.next.row)
	if err != nil {
		return x, err
	}
	_, err = s.writing.Put(s.next.row, bits|s.next.bit)
	s.xid = core.Xid(s.begun.Add(1))
	s.writes.Store(s.xid, s.next)
	s.next.bit <<= 1
	return s.xid, err
}

func value(t *mvcc.Txn[uint64], row mvcc.Key) (uint64, error) {
	bits, found, err := t.Value(&row)
	if err == nil && !found {
		err = fmt.Errorf("the row %v is lost", row)
	}
	return bits, err
}

func (s *storeSession) Commit() error   { s.xid = core.None; return s.writing.Commit() }
func (s *storeSession) Rollback() error { s.xid = core.None; return s.writing.Rollback() }
func (s *storeSession) Release() error  { return s.reading.Commit() }
func (s *storeSession) Close()          { must(errors.Join(s.writer.Close(), s.reader.Close())) }

func (s *storeSession) Retain() (_ core.Snapshot, err error) {
	s.reading, err = s.reader.Begin(mvcc.Snapshot)
	return core.NewSnapshot(s, s.xid, 1, core.MaxXid+1, 0), err
}

func (s *storeSession) Lookup(x core.Xid, _ uint64) (bool, error) {
	w, _ := s.writes.Load(x)
	bits, err := value(s.reading, w.(write).row)
	return bits&w.(write).bit != 0, err
}

// RolledBack is asked only about the open transaction.
func (*storeSession) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }

func (*storeSession) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, errors.ErrUnsupported
}
