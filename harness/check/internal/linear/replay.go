package linear

import (
	"fmt"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
)

// replays checks that ObserveCommitted(x) moves the bound to x+1 and no further.
//
// A Begin or AllocateCommitted may reserve any number of xids during its call, so only the
// intervals without such a call are judged. If the bound was at most x in one, and x is then
// observed, every xid above x that is allocated in the rest of the interval needs an
// observation of its own or of a larger xid.
func (c *checker) replays() {
	fixed := map[int32]replay{} // by the operations that ran after such an observation
	r, from, since := c.past.replay, 0, int64(first)
	for i := range c.ops {
		o := &c.ops[i]
		if (o.Kind == history.Begin || o.Kind == history.AllocateCommitted) && (o.IsPending() || !c.isPast(int32(i))) {
			c.followReplay(fixed, r, from, i, since, o.Call)
			r, from, since = replay{bound: core.MaxXid + 1}, i+1, max(since, o.Return)
		}
	}
	c.replay = c.followReplay(fixed, r, from, len(c.ops), since, history.Pending)
	c.replay.op = none
	if len(fixed) == 0 {
		return
	}
	for i := range c.ops {
		q, instant := int32(i), int32(i)
		if o := &c.ops[i]; o.Kind == history.Lookup {
			instant = c.base(o.Of)
		}
		r, ok := fixed[instant]
		if x := largestAllocated(&c.ops[q]); ok && !c.mayBeObserved(x, c.ops[instant].Return) {
			observation, ops := "an earlier ObserveCommitted", c.pair(instant, q)
			if r.op != none {
				observation, ops = c.say(r.op), append(ops, int(r.op))
			}
			c.bad(fmt.Sprintf("%s, but %s moved the bound to %d, and no call can have allocated %d", c.say(q), observation, r.bound, x), ops...)
		}
	}
}

// A replay is what is known of the bound in an interval without allocations.
type replay struct {
	bound  core.Xid // only an observation has moved the bound beyond this
	jumped bool     // one has moved it here:
	op     int32    // this one, or none if it is in an earlier window
}

// followReplay advances r over those of c.ops[from:to] that ran strictly between since and
// until, and enters the ones after a jump into fixed.
func (c *checker) followReplay(fixed map[int32]replay, r replay, from, to int, since, until int64) replay {
	for i := int32(from); i < int32(to); i++ {
		o := &c.ops[i]
		if o.Call <= since || o.Return >= until || c.isPast(i) {
			continue
		}
		if r.jumped && (r.op == none || c.ops[r.op].Return < o.Call) {
			fixed[i] = r
		}
		switch {
		case o.Kind == history.ObserveCommitted && o.Granted() && o.Xid >= r.bound:
			r = replay{o.Xid + 1, true, i}
		case o.Next != core.None && !r.jumped:
			r.bound = min(r.bound, o.Next)
		}
	}
	return r
}

// largestAllocated returns the largest xid that the answer of o shows to be below the bound,
// or None.
func largestAllocated(o *history.Op) core.Xid {
	switch {
	case o.IsPending():
		return core.None
	case o.Kind == history.CommitGroup && o.Result == history.NotActive:
		return o.Other
	case o.Result == history.NotActive, o.Result == history.NotCommitted,
		o.Kind == history.Status && o.Status != core.Unallocated,
		o.Kind == history.Lookup && o.Yes:
		return o.Xid
	case o.Kind == history.OldestRequired:
		return max(o.Xid, 1) - 1
	}
	x := max(o.Next, 1) - 1
	for _, p := range o.Probes {
		if p.Yes {
			x = max(x, p.Xid)
		}
	}
	return x
}
