package enginetest

import (
	"cmp"
	"maps"
	"math"
	"runtime"
	"slices"
	"time"

	"xidlab/core"
	"xidlab/core/xids"
	"xidlab/internal/sync"
)

// These bugs are those of an engine with xids. The last two need two threads.
const (
	OldestActive     Bug = "the horizon ignores the snapshots"
	IdleMaximum      Bug = "an idle horizon has no limit"
	IdleZero         Bug = "an idle horizon is 0"
	LiveSet          Bug = "a lookup reads the current active xids"
	ReusedXid        Bug = "the xid of an abort is handed out again"
	ShowsAborts      Bug = "an abort is not remembered"
	ForgetsInHorizon Bug = "the horizon forgets the aborts below it"
	ForgetsTooMany   Bug = "ForgetAborted includes its bound"
	FewAborts        Bug = "it remembers at most 2000 aborts"
	AbortStays       Bug = "an abort stays active"
	SharedXminStays  Bug = "an xmin stays if two snapshots have shared it"
	LateXmin         Bug = "a snapshot registers after it was taken"
	LateActive       Bug = "an xid becomes active after it was drawn"
)

// Xids describes an engine with xids. The zero value is a correct one, which has the methods Snapshot and Release.
type Xids struct {
	Bug         Bug
	InBegin     bool          // Begin takes the snapshot
	KeepsAborts bool          // it has the method ForgetAborted
	Lags        bool          // it declares a lag, although it has none
	Limit       int           // if it is set, Begin panics beyond so many open transactions
	Flush       time.Duration // how long Commit sleeps
}

// New returns the manager of a new engine.
func (o Xids) New() core.Manager {
	e := &xidEngine{Xids: o, next: 1, xmins: map[uint64]int{}, aborted: map[uint64]bool{}}
	var m core.SessionManager
	switch {
	case o.InBegin && o.KeepsAborts:
		m = xids.Adapt(struct {
			*xidEngine
			forgetter
		}{e, forgetter{e}})
	case o.InBegin:
		m = xids.Adapt(e)
	case o.KeepsAborts:
		m = xids.Adapt(struct {
			snapshotter
			forgetter
		}{snapshotter{e}, forgetter{e}})
	default:
		m = xids.Adapt(snapshotter{e})
	}
	return core.SessionsOnly{Design: m}
}

type xidEngine struct {
	Xids
	mu      sync.Mutex
	next    uint64
	active  []uint64
	xmins   map[uint64]int
	aborted map[uint64]bool
}

// A txn is a transaction, a snapshot or both.
type txn struct {
	xid, xmin, xmax uint64
	active          []uint64
}

// MaxOpen lets the conformance suite skip its slowest check, that of 1100 sessions.
func (e *xidEngine) MaxOpen() int { return cmp.Or(e.Limit, 200) }

func (e *xidEngine) HorizonLags() bool { return e.Lags }

func (e *xidEngine) gap(bug Bug) {
	if e.Bug == bug {
		e.mu.Unlock()
		runtime.Gosched()
		e.mu.Lock()
	}
}

func (e *xidEngine) oldest() uint64 { return slices.Min(append([]uint64{e.next}, e.active...)) }

func (e *xidEngine) take() *txn {
	t := &txn{xmin: e.oldest(), xmax: e.next, active: slices.Clone(e.active)}
	e.gap(LateXmin)
	e.xmins[t.xmin]++
	return t
}

func (e *xidEngine) drop(t *txn) {
	if e.Bug == SharedXminStays && e.xmins[t.xmin] > 1 {
		return
	}
	if e.xmins[t.xmin]--; e.xmins[t.xmin] == 0 {
		delete(e.xmins, t.xmin)
	}
}

func (e *xidEngine) Begin() (*txn, uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Limit > 0 && len(e.active) == e.Limit {
		panic("no room for a transaction")
	}
	t := new(txn)
	if e.InBegin {
		t = e.take()
	}
	t.xid = e.next
	e.next++
	e.gap(LateActive)
	e.active = append(e.active, t.xid)
	return t, t.xid
}

func (e *xidEngine) Commit(t *txn) { time.Sleep(e.Flush); e.end(t, false) }
func (e *xidEngine) Abort(t *txn)  { e.end(t, true) }

func (e *xidEngine) end(t *txn, aborts bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	i := slices.Index(e.active, t.xid) // it panics below if t has ended before
	if e.active = slices.Delete(e.active, i, i+1); e.InBegin {
		e.drop(t)
	}
	if aborts && e.Bug == AbortStays && len(e.active) == 0 {
		e.active = append(e.active, t.xid)
	}
	if aborts && e.KeepsAborts && e.Bug != ShowsAborts && (e.Bug != FewAborts || len(e.aborted) < 2000) {
		e.aborted[t.xid] = true
	}
	if aborts && e.Bug == ReusedXid && t.xid == e.next-1 {
		e.next--
	}
}

func (e *xidEngine) Sees(s *txn, xid uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	active := s.active
	if e.Bug == LiveSet {
		active = e.active
	}
	return xid < s.xmax && !slices.Contains(active, xid) && !e.aborted[xid]
}

func (e *xidEngine) Horizon() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	h := e.oldest()
	switch idle := len(e.active)+len(e.xmins) == 0; {
	case idle && e.Bug == IdleMaximum:
		return math.MaxUint64
	case idle && e.Bug == IdleZero:
		return 0
	case e.Bug != OldestActive:
		h = slices.Min(slices.AppendSeq([]uint64{h}, maps.Keys(e.xmins)))
	}
	if e.Bug == ForgetsInHorizon {
		e.forget(h)
	}
	return h
}

func (e *xidEngine) forget(below uint64) {
	maps.DeleteFunc(e.aborted, func(xid uint64, _ bool) bool { return xid < below })
}

type snapshotter struct{ *xidEngine }

func (e snapshotter) Snapshot() *txn {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.take()
}

func (e snapshotter) Release(s *txn) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.drop(s)
}

type forgetter struct{ e *xidEngine }

func (f forgetter) ForgetAborted(below uint64) {
	f.e.mu.Lock()
	defer f.e.mu.Unlock()
	if f.e.Bug == ForgetsTooMany {
		below++
	}
	f.e.forget(below)
}
