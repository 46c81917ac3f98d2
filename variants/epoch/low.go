package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A lowMark is the low bound of new snapshots. The directory's settled mark moves only
// once in a segment; this one follows the allocator closely, so that recent rows cost
// one comparison too. Snapshots move it, so a write-only phase does not pay for it.
//
// Every xid below it was seen committed before it was stored, and a snapshot loads it
// before the clock (I16). Any earlier value is right as well.
type lowMark struct {
	xid  atomic.Uint64
	due  atomic.Uint64 // the allocator's bound at which the next snapshot moves it
	step uint64        // xids between two moves
}

// The low mark moves this many times in a segment, but not more than once in minLowStep xids.
// Nor does it pay to move it often while it waits for the blocks of many processors.
const (
	lowSteps   = 16
	minLowStep = 8
)

// advanceLow moves the low mark, unless another thread has seen due first. It reads two
// segments at most, and leaves a longer way to the next trim.
func (m *Manager) advanceLow(due uint64) {
	high := m.PeekNext()
	if !m.low.due.CompareAndSwap(due, min(uint64(high)+m.low.step, uint64(core.MaxXid))) {
		return
	}
	d := m.dir.Load() // after the bound: it has the gaps below (I9)
	low := max(core.Xid(m.low.xid.Load()), d.settled)
	if low < high {
		m.low.xid.Store(uint64(d.firstUnsettled(low, min(high, low+2<<d.shift))))
	}
}

// catchUpLow makes the next snapshot move the low mark, if the allocator has reached high since the
// last move. When writers pause, readers of whole pages so get a mark without a lag.
func (m *Manager) catchUpLow(high core.Xid) {
	if due := m.low.due.Load(); uint64(high) < due && uint64(high)+m.low.step > due {
		m.low.due.CompareAndSwap(due, uint64(high))
	}
}
