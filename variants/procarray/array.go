package procarray

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync/atomic"
)

// An array has one slot for each transaction, in no order. Begin fills a free slot under
// xidGenLock, and a finish frees it under procArrayLock.
//
// A PostgreSQL backend knows its slot, but here it is found from the xid. Short transactions
// reuse the last slots, where the search starts. The others have a hint, which is written
// only when the array is resized and so adds no shared write to a transaction.
type array struct {
	xids  []atomic.Uint64
	xmins []atomic.Pointer[contract.Copy] // the first result of Snapshot of each transaction, or nil (I5)
	hints []int32                         // by xid modulo the length: a likely index in xids
}

const free = uint64(core.None)

func (a *array) hint(x core.Xid) *int32 { return &a.hints[int(x)&(len(a.hints)-1)] }

// find returns the slot of x, or -1.
func (a *array) find(x core.Xid) int {
	if x == core.None {
		return -1
	}
	xids := a.xids
	if i := int(*a.hint(x)); xids[i].Load() == uint64(x) {
		return i
	}
	for i := len(xids) - 1; i >= 0; i-- {
		if xids[i].Load() == uint64(x) {
			return i
		}
	}
	return -1
}

// vacate frees a slot. It needs procArrayLock exclusively.
func (a *array) vacate(slot int) {
	if a.xmins[slot].Load() != nil {
		a.xmins[slot].Store(nil)
	}
	a.xids[slot].Store(free)
}

// collect writes the xids below xmax to xip, which is as long as the array, and counts them.
//
//go:noinline
func (a *array) collect(xip []core.Xid, xmax core.Xid) (n int) {
	xids := a.xids
	for i := range xids {
		if x := core.Xid(xids[i].Load()); x-1 < xmax-1 { // a free slot wraps around
			xip[n] = x
			n++
		}
	}
	return n
}

// oldest returns the minimum of limit and all xids.
func (a *array) oldest(limit core.Xid) core.Xid {
	for i := range a.xids {
		if x := a.xids[i].Load(); x != free {
			limit = min(limit, core.Xid(x))
		}
	}
	return limit
}

// extend adds a free slot that is meant for x, as a new connection does.
func (a *array) extend(x core.Xid) *atomic.Uint64 {
	if n := len(a.xids); n == cap(a.xids) {
		a.compact(n)
	} else {
		a.xids = a.xids[:n+1]
	}
	last := len(a.xids) - 1
	*a.hint(x) = int32(last)
	return &a.xids[last]
}

// compact leaves the occupied slots, of which there are at most running, and one free slot.
func (a *array) compact(running int) {
	size := contract.PowerOfTwo(max(running+running/2, ledger.FirstRoom))
	old, xmins, n := a.xids, a.xmins, 0
	a.xids, a.xmins, a.hints = make([]atomic.Uint64, size), make([]atomic.Pointer[contract.Copy], size), make([]int32, size)
	for i := range old {
		if x := old[i].Load(); x != free {
			a.xids[n].Store(x)
			a.xmins[n].Store(xmins[i].Load())
			*a.hint(core.Xid(x)) = int32(n)
			n++
		}
	}
	a.xids = a.xids[:n+1]
}
