// Package xids adapts an engine in the style of PostgreSQL or InnoDB, whose rows have the xids of their writers.
package xids

import (
	"xidlab/core"
	"xidlab/core/internal/optional"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// An Engine hands out xids and snapshots. Txn and Snapshot are its own types. Its methods must be safe for concurrent
// use, and may block. One goroutine at a time uses a transaction or a snapshot.
//
// If Begin takes the snapshot, Snapshot is the type Txn. A reader then calls Begin, Sees and Commit. Any other engine
// has two more methods. Release is called once for each snapshot, and Sees is not called after it.
//
//	Snapshot() Snapshot
//	Release(s Snapshot)
//
// By default, the store removes a transaction's rows before it calls Abort. An engine that leaves them in place must
// have the following method. The checks then require that no snapshot sees an aborted xid, until that method has been
// called with a higher bound. The bound is an earlier result of Horizon, and the vacuum has removed the aborted rows
// below it. The calls do not overlap, and their bounds increase. Committed xids below the bound must stay visible.
//
//	ForgetAborted(below uint64)
//
// The engine may also have the methods of a [core.Lagger] or a [core.Limiter], and a method Close. If Begin takes the
// snapshot, a limit must be at least 8. Half of it is kept for readers.
type Engine[Txn, Snapshot any] interface {
	// Begin starts a transaction. Its xid lies between 1 and 2^60 - 1, and was not returned before.
	Begin() (txn Txn, xid uint64)

	// Commit ends a transaction. Every snapshot that is taken after Commit has returned must see its xid.
	Commit(txn Txn)

	// Abort ends a transaction whose rows are discarded.
	Abort(txn Txn)

	// Sees reports whether xid had committed when s was taken. The adapter itself answers for the reader's own writes.
	// The store may also ask about an abort whose rows it has just removed, and ignores that answer.
	Sees(s Snapshot, xid uint64) bool

	// Horizon returns the bound for the vacuum. Every xid below it has ended. Every open or future snapshot sees those
	// that have committed. If no transaction and no snapshot is open, it must be above every committed xid, unless the
	// horizon may lag. The lowest xmin of all snapshots and transactions, or else the next xid, is such a bound.
	//
	// An engine without a vacuum may leave this method out; see [AdaptWithoutVacuum].
	Horizon() uint64
}

// Adapt returns a manager whose sessions call e. It panics if the snapshots of e fit neither form of [Engine].
func Adapt[Txn, Snapshot any](e Engine[Txn, Snapshot]) core.SessionManager {
	return adapt(e, optional.Owner(e).(bounder), optional.Of(e))
}

// AdaptWithoutVacuum is [Adapt] for an engine without the method Horizon. A store on it keeps every version, and never
// calls ForgetAborted.
func AdaptWithoutVacuum[Txn, Snapshot any](e transactor[Txn, Snapshot]) core.SessionManager {
	return adapt(e, noVacuum{}, optional.WithoutVacuum(e))
}

// A transactor is an Engine without Horizon.
type transactor[Txn, Snapshot any] interface {
	Begin() (Txn, uint64)
	Commit(Txn)
	Abort(Txn)
	Sees(Snapshot, uint64) bool
}

type bounder = interface{ Horizon() uint64 }

type noVacuum struct{}

func (noVacuum) Horizon() uint64 { return 0 }

func adapt[Txn, Snapshot any](e transactor[Txn, Snapshot], b bounder, methods optional.Methods) core.SessionManager {
	m := &manager[Txn, Snapshot]{engine: e, bounder: b, Methods: methods}
	m.snapshots, _ = e.(snapshotter[Snapshot])
	m.forgetter, _ = optional.Owner(e).(forgetter)
	if _, same := any(new(Snapshot)).(*Txn); m.snapshots == nil && !same {
		panic("xids: Sees does not take the result of Begin, so the engine needs the methods Snapshot and Release")
	}
	return m
}

type snapshotter[Snapshot any] interface {
	Snapshot() Snapshot
	Release(Snapshot)
}

type forgetter interface{ ForgetAborted(below uint64) }

type manager[Txn, Snapshot any] struct {
	optional.Methods
	engine    transactor[Txn, Snapshot]
	bounder   bounder
	snapshots snapshotter[Snapshot] // nil if Begin takes them
	forgetter forgetter             // or nil

	_         [128]byte
	vacuum    sync.Mutex
	passed    uint64        // the highest horizon so far; guarded by vacuum
	forgotten atomic.Uint64 // the latest argument of ForgetAborted, stored before that call
}

func (m *manager[Txn, Snapshot]) Open(func(x, stamp core.Xid)) core.Session {
	s := &session[Txn, Snapshot]{engine: m.engine, snapshots: m.snapshots}
	if m.snapshots == nil {
		s.reader = any(&s.snapshot).(*Txn)
	}
	return s
}

// Horizon keeps a result such as math.MaxUint64 from overflowing, so that the checks report it as too high.
func (m *manager[Txn, Snapshot]) Horizon() core.Xid {
	_, h := m.Vacuum()
	return core.Xid(min(h, uint64(core.MaxXid+1)))
}

// Vacuum first lets the engine forget the aborts below the earlier horizons, and returns that bound or 0. A real vacuum
// needs the time in between to remove their rows. So the checks notice an engine that forgets in Horizon itself.
func (m *manager[Txn, Snapshot]) Vacuum() (forgotten, horizon uint64) {
	if m.forgetter == nil {
		return 0, m.bounder.Horizon()
	}
	forgotten = m.forget()
	horizon = m.bounder.Horizon()
	m.vacuum.Lock()
	defer m.vacuum.Unlock()
	m.passed = max(m.passed, horizon)
	return forgotten, horizon
}

func (m *manager[Txn, Snapshot]) forget() (below uint64) {
	m.vacuum.Lock()
	defer m.vacuum.Unlock()
	if m.forgotten.Swap(m.passed) == m.passed {
		return 0
	}
	m.forgetter.ForgetAborted(m.passed)
	return m.passed
}

// Hides reports whether a snapshot still must not see x, if x has aborted. A false result is final.
func (m *manager[Txn, Snapshot]) Hides(x core.Xid) bool {
	return m.forgetter != nil && uint64(x) >= m.forgotten.Load()
}

// AdaptedXids tells xbench which methods the engine has.
func (m *manager[Txn, Snapshot]) AdaptedXids() (snapshotInBegin, keepsAborts bool) {
	return m.snapshots == nil, m.forgetter != nil
}

// MaxOpen halves a limit of the engine if each session may need one transaction to read, and another to write.
func (m *manager[Txn, Snapshot]) MaxOpen() int {
	if limit := m.Methods.MaxOpen(); m.snapshots == nil && limit > 1 {
		return limit / 2
	}
	return m.Methods.MaxOpen()
}
