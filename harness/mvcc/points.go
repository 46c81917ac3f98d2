package mvcc

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// readPoints are the CSNs at which the store can be read: the listed ones, and all that are at least from.
// The zero value has every CSN.
type readPoints struct {
	listed []uint64 // ascending, and below from; never changed
	from   uint64
}

// next returns the first read point that is at least csn.
func (r *readPoints) next(csn uint64) uint64 {
	switch n := len(r.listed); {
	case n == 0 || csn > r.listed[n-1]:
		return max(csn, r.from)
	case csn <= r.listed[0]: // as for most rows
		return r.listed[0]
	}
	i, _ := slices.BinarySearch(r.listed, csn)
	return r.listed[i]
}

func (r *readPoints) has(csn uint64) bool { return r.next(csn) == csn }

// intersect returns the points of r that are also in csns or at least from. It lists no new point below r.from.
func (r *readPoints) intersect(csns []uint64, from uint64) readPoints {
	above, _ := slices.BinarySearch(r.listed, from)
	csns, from = slices.Concat(csns, r.listed[above:]), max(from, r.from)
	csns = slices.DeleteFunc(csns, func(csn uint64) bool { return csn >= from || !r.has(csn) })
	slices.Sort(csns)
	return readPoints{slices.Compact(csns), from}
}

// A csnOrder lets the store read and vacuum by CSNs; see [Options.Hints] and [Options.Intervals].
//
// A commit writes its hints after it has taken effect, and a hint gives the same answer as a lookup of the xid. So
// no reader depends on whether the hint is there yet, and a commit may leave it out.
//
// Each vacuum narrows the read points to those that the manager reports. Its report covers every guard except one
// that RetainSnapshot registers later. So BeginAt registers its guard first, and then looks its CSN up. A vacuum holds
// the mutex while it asks the manager and narrows the points. One of the two sees the other. A point never returns,
// although a later report may have it: a BeginAt that is about to fail has a guard too.
type csnOrder struct {
	sequencer core.Sequencer   // if this is nil, a committed version has its CSN as its mark
	lister    core.GuardLister // nil without Options.Intervals; the points are then those from OldestCSN on
	pinner    core.Pinner      // or nil

	mutex  sync.Mutex
	points atomic.Pointer[readPoints] // stored under the mutex
	passes atomic.Uint64              // of the vacuum
}

// newCSNOrder returns nil if m has no CSNs to offer.
func newCSNOrder(m core.Manager, intervals bool) *csnOrder {
	o := &csnOrder{sequencer: core.SequencerOf(m)}
	if intervals {
		o.lister = core.GuardListerOf(m)
	}
	if o.sequencer == nil && o.lister == nil {
		return nil
	}
	o.pinner, _ = m.(core.Pinner)
	o.points.Store(&readPoints{})
	return o
}

// stamps reports whether the marks of commits are their CSNs.
func (o *csnOrder) stamps() bool { return o != nil && o.sequencer == nil }

// advance narrows the read points for a vacuum. A pin has no CSN, so beside a pin they stay as they are.
func (o *csnOrder) advance() {
	if o == nil {
		return
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	csns, from := o.guards()
	if o.pinner != nil {
		if _, pinned := o.pinner.OldestPinned(); pinned { // after the guards, because a pin may replace one
			return
		}
	}
	o.points.Store(new(o.points.Load().intersect(csns, from)))
}

func (o *csnOrder) guards() (csns []uint64, from uint64) {
	var oldest uint64 // a list that lags may still have older CSNs
	if o.sequencer != nil {
		oldest = o.sequencer.OldestCSN()
	}
	if o.lister != nil {
		csns, from = o.lister.GuardCSNs()
	}
	return slices.DeleteFunc(csns, func(csn uint64) bool { return csn < oldest }), max(from, oldest)
}

// hasPassed reports whether a vacuum may have removed versions that a registered snapshot needs.
func (o *csnOrder) hasPassed(snap core.Snapshot) bool {
	if o == nil {
		return false
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	_, _, _, _, csn := snap.Parts()
	return !o.points.Load().has(csn)
}

// Without CSN hints, each unpruned abort makes readers look up all later xids. With them it costs only memory,
// whereas a prune slows the Release of every live guard. So only one vacuum in passesPerPrune prunes.
const passesPerPrune = 8

func (o *csnOrder) pruneIsDue() bool { return o == nil || o.passes.Add(1)%passesPerPrune == 1 }
