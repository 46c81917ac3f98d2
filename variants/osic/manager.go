package osic

import (
	"cmp"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/internal/slots"
)

// A Manager is a [core.SessionManager] with one clock, and a commit log for each worker. A session is a worker.
//
// An xid is the time of its Begin and the number of its worker. A worker runs one transaction after
// another, and the store undoes those that abort. So a snapshot includes exactly those marks of a worker
// that are at most its LCB, the last xid that the worker committed before the snapshot. For example, a
// worker begins at 3 and 7, and commits at 5 and 9. For a snapshot at 8, the LCB is the xid of time 3.
//
// A worker says that it is committing before it increments the clock. So a reader whose time covers the commit
// finds the entry, or waits for it (I1). A full log keeps only the LCBs of the live snapshots, and its newest entry (I2).
//
// Cleaning a log and computing the horizon both scan the workers. A scan could miss a worker that has read
// the clock but not yet published its time. So a scan first raises the floor to the clock, and a worker
// reads the floor after it has published. Either the scan sees the time, or the worker sees the floor and
// takes a later time (I3).
type Manager struct {
	_     [128]byte
	clock atomic.Uint64 // starts at 1; every commit and rollback increments it
	_     [128]byte

	floor     atomic.Uint64 // the time of the latest scan
	watermark atomic.Uint64 // the highest horizon; snapshots include the marks below it without a lookup
	opt       Options
	workers   slots.Table[worker]
}

// Options set the sizes. The zero value has the defaults.
type Options struct {
	// Log is the number of entries at which a commit log is cleaned. The default is
	// two more than the number of workers, and at least 128.
	Log int
	// Cache is the most workers whose LCB a session remembers. It is rounded up to a power of two. The default is 1024.
	Cache int
}

// New returns a manager with the default sizes.
func New() *Manager { return With(Options{}) }

// With returns a manager with the given sizes.
func With(opt Options) *Manager {
	opt.Cache = cmp.Or(opt.Cache, 1024)
	m := &Manager{opt: opt}
	m.clock.Store(1)
	return m
}

// Open implements [core.SessionManager]. The session never calls writeBack. Open panics if
// [Manager.MaxOpen] sessions are open.
func (m *Manager) Open(func(x, stamp core.Xid)) core.Session {
	s := &session{m: m}
	s.Slot, s.own = m.workers.Take()
	s.log = s.own.log.Load()
	s.logged = len(s.log.committed())
	return s
}

// MaxOpen returns the limit of open sessions.
func (*Manager) MaxOpen() int { return slots.Max }

// Horizon implements [core.SessionManager]. It reads two words of every worker, and
// the logs of those that have committed since the oldest snapshot.
func (m *Manager) Horizon() core.Xid {
	now, workers := m.scan()
	oldest := oldestSnapshot(now, workers)
	horizon := slots.Xid(now, 0) // a transaction that the scan misses has a later time (I3)
	for i, w := range workers {
		// The word is read before the log, so a transaction that commits in between is in one of the two.
		time, state := unpack(w.transaction.Load())
		if state != idle {
			horizon = min(horizon, slots.Xid(time, i))
		}
		if time > oldest { // otherwise the worker has not committed since (I4)
			horizon = min(horizon, w.firstAfter(oldest))
		}
	}
	return core.Xid(raise(&m.watermark, uint64(horizon)))
}

// oldestSnapshot returns the earliest time of any present or future guard, from the results of scan.
func oldestSnapshot(now uint64, workers []*worker) uint64 {
	oldest := now
	for _, w := range workers {
		if time, state := unpack(w.snapshot.Load()); state == active {
			oldest = min(oldest, time)
		}
	}
	return oldest
}

// scan returns a time and the workers. A time that a worker publishes from now on is not earlier.
func (m *Manager) scan() (now uint64, workers []*worker) {
	now = m.clock.Load()
	raise(&m.floor, now)
	return now, m.workers.All() // after the floor, so a worker that opens later reads it (I3)
}

// publish stores the time in a word of a worker, and returns it. It retries only if a scan has begun meanwhile.
// So it is lock-free but not wait-free: commits and scans that never pause can starve it.
func (m *Manager) publish(word *atomic.Uint64) uint64 {
	for {
		now := m.clock.Load()
		word.Store(pack(now, active))
		if m.floor.Load() <= now { // after the store (I3)
			return now
		}
	}
}

// raise sets a to at least v, and returns its value.
func raise(a *atomic.Uint64, v uint64) uint64 {
	for {
		if old := a.Load(); old >= v || a.CompareAndSwap(old, v) {
			return max(old, v)
		}
	}
}
