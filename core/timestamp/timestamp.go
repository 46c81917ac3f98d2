// Package timestamp adapts an engine that stamps its rows with commit timestamps and has no xids.
package timestamp

import (
	"xidlab/core"
	"xidlab/core/internal/optional"
	"xidlab/internal/sync/atomic"
)

// An Engine hands out the timestamps of a store. Its methods must be safe for concurrent use, and may block.
// Commit timestamps lie between 1 and 2^59 - 1.
//
// It may also have the methods of a [core.Lagger] or a [core.Limiter], and a method Close. If its readers have handles,
// see [AdaptHandles].
//
// With this optional method, the store also removes the versions between two readers; see [core.GuardLister]:
//
//	ListReaders() (timestamps []uint64, from uint64)
//
// Every current or future reader must have a timestamp that is in the new slice, or is at least from. Unless the
// horizon may lag, the slice has no reader that has ended, and from reaches the latest commit once that has returned.
type Engine interface {
	// StartRead registers a reader, which sees exactly the commits with a timestamp of at most ts. These must
	// include every Commit that has returned and all that an earlier reader sees. Each of them must have finished
	// its apply.
	StartRead() (ts uint64)

	// EndRead ends one reader for which StartRead has returned ts.
	EndRead(ts uint64)

	// Commit obtains a timestamp, calls apply with it, and publishes it. apply writes the timestamp into
	// the transaction's rows. It must run once before Commit returns, and may run on another goroutine.
	//
	// The calls of apply are not ordered: that of a later timestamp may begin and end first. A store that checks for
	// conflicts or appends to a log in timestamp order needs a further stage, such as CommitOrdered of
	// xidlab/variants/pipeline. The adapter calls no such stage, so xbench does not check it.
	Commit(apply func(ts uint64))

	// Discardable returns a timestamp that is not above that of any current or future reader. If no reader
	// and no commit is running, it must have reached the latest commit, unless the horizon may lag.
	//
	// An engine without a vacuum may leave this method out; see [AdaptWithoutVacuum].
	Discardable() uint64
}

// Adapt returns a manager whose sessions call e. Retain calls StartRead, Release calls EndRead, Commit calls
// Commit, and Horizon calls Discardable. Begin and Rollback do not reach e.
func Adapt(e Engine) core.SessionManager { return adapt(e, e) }

// AdaptWithoutVacuum is [Adapt] for an engine without the method Discardable. A store on it keeps every version, and
// never calls ListReaders.
func AdaptWithoutVacuum(e transactor) core.SessionManager {
	return &manager{engine: e, vacuum: noVacuum{}, Methods: optional.WithoutVacuum(e)}
}

// adapt takes the vacuum, if there is one, and the optional methods from the user's own engine.
func adapt[Own comparable](e transactor, own Own) core.SessionManager {
	if vacuum, ok := optional.Owner(own).(discarder); ok {
		return &manager{engine: e, vacuum: vacuum, Methods: optional.Of(own)}
	}
	return &manager{engine: e, vacuum: noVacuum{}, Methods: optional.WithoutVacuum(own)}
}

// A transactor is an Engine without Discardable.
type transactor interface {
	StartRead() uint64
	EndRead(uint64)
	Commit(func(uint64))
}

type discarder interface{ Discardable() uint64 }

type noVacuum struct{}

func (noVacuum) Discardable() uint64 { return 0 }

// firstXid is above every timestamp.
const firstXid = 1 << 59

// A manager invents the xids that mark uncommitted rows. They lie above all timestamps, so no horizon passes
// them, and only their owner's snapshot includes them. Each session reserves its xids in blocks, so the
// adapter adds no contention to that of the engine.
type manager struct {
	optional.Methods
	engine       transactor
	vacuum       discarder
	_            [128]byte
	reservedXids atomic.Uint64
}

func (m *manager) Open(writeBack func(x, stamp core.Xid)) core.Session {
	s := &session{m: m, engine: m.engine, writeBack: writeBack}
	if shared, ok := m.engine.(interface{ forSession() transactor }); ok {
		s.engine = shared.forSession()
	}
	s.apply = s.stamp
	return s
}

// Horizon keeps a result such as math.MaxUint64 from overflowing, so that the checks report it as too high.
func (m *manager) Horizon() core.Xid { return core.Xid(min(m.vacuum.Discardable(), firstXid-1) + 1) }

// A lister is an Engine with the optional method.
type lister interface {
	ListReaders() (timestamps []uint64, from uint64)
}

func (m *manager) Lists(outer core.GuardLister) bool {
	_, ok := m.vacuum.(lister)
	return ok && outer == m
}

func (m *manager) GuardCSNs() (csns []uint64, from uint64) {
	if l, ok := m.vacuum.(lister); ok {
		return l.ListReaders()
	}
	return nil, m.vacuum.Discardable()
}
