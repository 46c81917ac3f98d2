package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A scan for the oldest transaction or the horizon seals the rest of every block that it passes.
// If one follows each transaction, a block would cost dozens of seals and yield one xid. So while
// scans keep close behind the allocator, a cursor whose block was sealed early stays empty, and
// its goroutines allocate single xids. Once the scans fall behind, it takes a block again.
//
// This is only a choice of size. A single xid is reserved, or the first of its block, as any other
// (I11). A scan may seal it before it is taken; after a few such losses the caller takes a block.

// singleTries is how many single xids a call may lose to scans.
const singleTries = 4

// near is the number of xids within which a scan counts as close: a quarter of a block.
func (m *Manager) near() uint64 { return (m.blockMask + 3) / 4 }

// sealedEarly reports whether a cursor at x, which a caller could not take, is empty or has had
// little use of its block.
func (m *Manager) sealedEarly(x core.Xid) bool {
	return m.blockMask != 0 && (x == core.None || (uint64(x)-1)&m.blockMask < m.near())
}

// takeSingle is take, of a single xid for the cursor c, which was at old. It returns None if the
// caller has to allocate a block.
func (m *Manager) takeSingle(c *atomic.Uint64, old core.Xid, tag int) core.Xid {
	for range singleTries {
		x := m.single(c, old)
		if x == core.None || m.take(x, tag) {
			return x
		}
		// A first xid is the caller's even if another thread has guessed it and changed its word.
		if m.first(x) && (tag == inProgress || m.Commit(x) == nil) {
			return x
		}
	}
	return core.None
}

// single allocates an xid, or returns None if no scan is close.
func (m *Manager) single(c *atomic.Uint64, old core.Xid) core.Xid {
	m.prepare()
	scanned := max(m.oldest.Load(), uint64(m.horizon.Load().xid))
	next := m.next.Load()
	x, rest := next&^parity, core.None
	var after uint64 // the allocator's bound after this call
	switch {
	case scanned == 1:
		return core.None
	case x < scanned+m.near():
		after = m.next.Add(1) &^ parity
		x = after - 1
	case x&m.blockMask == 0 || !m.realign(next):
		return core.None
	default:
		rest, after = core.Xid(x+1), (x|m.blockMask)+1 // the single xids have left this much of a block
	}
	m.allocated(core.Xid(x), core.Xid(after))
	if rest != old {
		c.CompareAndSwap(uint64(old), uint64(rest)) // I4: after the segment
	}
	return core.Xid(x)
}
