// Package free has an unsafe snapshot manager that does no work. BenchmarkRivals uses it as an upper bound on what
// any manager can gain in the store. It is not a variant, because it provides no isolation.
//
// The manager has no clock, no registered snapshots and no shared writes in a transaction. Every commit gets the
// same timestamp, and every snapshot sees it. So concurrent writers lose updates. The store also has less work than
// with a correct manager: it keeps no old versions for readers, and a writer conflicts only with uncommitted rows.
package free

import (
	"errors"
	"sync/atomic"

	"xidlab/core"
)

const (
	stamp    = 1       // of every commit
	firstXid = 1 << 59 // above the horizon
	xidsEach = 1 << 40 // for each session
)

// New returns the manager.
func New() core.Manager { return core.SessionsOnly{Design: new(manager)} }

type manager struct{ sessions atomic.Uint64 }

func (m *manager) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return &session{writeBack: writeBack, last: core.Xid(firstXid + m.sessions.Add(1)*xidsEach)}
}

func (*manager) Horizon() core.Xid { return stamp + 1 }

// Lists and GuardCSNs give the store's vacuum the same path as with the rivals.
func (m *manager) Lists(outer core.GuardLister) bool     { return outer == m }
func (*manager) GuardCSNs() (csns []uint64, from uint64) { return nil, stamp }

// A session is padded, so that it shares no cache line with another.
type session struct {
	_         [128]byte
	writeBack func(x, stamp core.Xid)
	last, xid core.Xid
	_         [128]byte
}

func (s *session) Begin() (core.Xid, error) {
	s.last++
	s.xid = s.last
	return s.xid, nil
}

func (s *session) Commit() error {
	s.writeBack(s.xid, stamp)
	s.xid = core.None
	return nil
}

func (s *session) Rollback() error {
	s.xid = core.None
	return nil
}

func (s *session) Retain() (snap core.Snapshot, _ error) {
	core.SetSnapshot(&snap, s, s.xid, stamp+1, stamp+1, stamp)
	return snap, nil
}

func (*session) Release() error { return nil }
func (*session) Close()         {}

// ToleratesStaleMarks lets the store read without latches, as it does for the rivals.
func (*session) ToleratesStaleMarks() {}

func (*session) Lookup(core.Xid, uint64) (bool, error)     { return false, nil }
func (*session) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }
func (*session) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, errors.ErrUnsupported
}
