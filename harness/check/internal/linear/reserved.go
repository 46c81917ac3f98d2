package linear

import (
	"cmp"
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
)

// reservations decide whether an ordered manager can have reserved an xid that it never handed out.
//
// A replay commits the xids of its gap at the instant at which the bound passes them. That does not hold for an xid
// that was reserved before the replay. An ordered manager reserves xids only in an AllocateCommitted. That call must
// overlap the time in which the bound can have passed the xid.
type reservations struct {
	bounds  []timed  // by bound: the latest call that saw it, or a lower one
	replays []timed  // by xid, descending: the earliest return of a replay of it, or of a higher one
	calls   []period // the calls of AllocateCommitted in their order, each with the latest return so far
	past    core.Xid // the highest that the bound can have been at the start of the window
}

type (
	timed struct {
		x  core.Xid
		at int64
	}
	period struct{ call, ret int64 }
)

func (c *checker) reservations() reservations {
	r := reservations{past: c.past.replay.bound}
	for i := range c.ops {
		switch o := &c.ops[i]; {
		case o.Kind == history.AllocateCommitted:
			r.calls = append(r.calls, period{o.Call, o.Return})
		case o.IsPending() || c.isPast(int32(i)):
		case o.Kind == history.ObserveCommitted && o.Granted():
			r.replays = append(r.replays, timed{o.Xid, o.Return})
		case o.Kind == history.Begin:
			r.bounds = append(r.bounds, timed{o.Xid + 1, o.Call})
		case o.Next != core.None:
			r.bounds = append(r.bounds, timed{o.Next, o.Call})
		}
	}
	slices.SortFunc(r.bounds, func(a, b timed) int { return cmp.Compare(a.x, b.x) })
	slices.SortFunc(r.replays, func(a, b timed) int { return cmp.Compare(b.x, a.x) })
	for i := 1; i < len(r.bounds); i++ {
		r.bounds[i].at = max(r.bounds[i].at, r.bounds[i-1].at)
	}
	for i := 1; i < len(r.replays); i++ {
		r.replays[i].at = min(r.replays[i].at, r.replays[i-1].at)
	}
	for i := 1; i < len(r.calls); i++ {
		r.calls[i].ret = max(r.calls[i].ret, r.calls[i-1].ret)
	}
	return r
}

// mayInclude reports whether x can have been reserved.
func (r *reservations) mayInclude(x core.Xid) bool {
	since, until := int64(first), history.Pending // the bound passed x between these
	if n := sort.Search(len(r.bounds), func(i int) bool { return r.bounds[i].x > x }); n > 0 {
		since = r.bounds[n-1].at
	} else if r.past > x { // a call of an earlier window can have reserved it
		return true
	}
	if n := sort.Search(len(r.replays), func(i int) bool { return r.replays[i].x < x }); n > 0 {
		until = r.replays[n-1].at
	}
	n := sort.Search(len(r.calls), func(i int) bool { return r.calls[i].call > until })
	return n > 0 && r.calls[n-1].ret >= since
}
