package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
)

// Once per segment, a Begin extends and compacts the log. It does so before it allocates its xid: the Go GC may suspend
// a goroutine that allocates memory, and an active xid would hold back the horizon meanwhile. But a Begin learns that
// the work is due only from the xid that it gets. So it leaves a request for the next Begin that allocates.
//
// A request is only a hint. If it is lost, a Begin that finds no segment for its xid adds one (I4),
// and the next compaction does the work of two.
const (
	noRequest      = iota
	routineRequest // made in the middle of a segment: one Begin serves it, and the others ignore it
	urgentRequest  // made in the last quarter of the last segment: every Begin tries to add a segment
)

// requestFor returns which request to extend the log is due when the allocator reaches the given xid.
func (m *Manager) requestFor(d *commitlog.Directory, next core.Xid) uint64 {
	switch half := m.halfSegment; {
	case next&(2*half-1) == half:
		return routineRequest
	case !d.Covers(next + half/2):
		return urgentRequest
	}
	return noRequest
}

// prepare extends and compacts the log if an earlier Begin has requested that. The caller has not allocated its xid
// yet.
func (m *Manager) prepare() {
	if r := m.request.Load(); r != noRequest {
		m.serve(r)
	}
}

func (m *Manager) serve(request uint64) {
	ahead := m.PeekNext() + m.halfSegment
	if request == urgentRequest {
		// Add the segment before clearing the request, so that other Begins still see it if this thread stalls.
		m.extendLate(ahead)
	}
	if m.request.CompareAndSwap(request, noRequest) {
		m.log.Extend(ahead)
		m.compact()
	}
}

// On average, one guard slot is read per slotCost allocated xids, to find out whether the table of guards can shrink.
const slotCost = 8

// compact shrinks the table of guards and the log. It runs once per segment.
func (m *Manager) compact() {
	m.guards.Age(1 + 2*int64(m.halfSegment)/slotCost)
	m.log.Compact(&m.guards)
}

// allocated is called after x was allocated, with the allocator's new next xid. It returns a directory that has the
// segment of x. If the log is due to be extended, it asks the next Begin to do that.
func (m *Manager) allocated(x, next core.Xid) *commitlog.Directory {
	d := m.log.Current()
	if !d.Covers(x) { // happens after replay has skipped xids, or if no Begin has extended the log in time
		if m.extendLate(x); x > core.MaxXid { // extend before the panic, because the last valid xids need a segment
			panic(core.ErrExhausted) // the counter cannot wrap around: it has 2^62 - 2^60 values left
		}
		// Compact here after a gap: replay may have skipped all the xids at which Begin asks for a compaction.
		if d = m.log.Current(); d.HasCompletedGap() {
			m.compact()
		}
	}
	if r := m.requestFor(d, next); r != noRequest {
		m.request.Store(r)
	}
	return d
}

// cyclesPerWord is a generous estimate of the time to allocate one word of a segment, in counter ticks.
const cyclesPerWord = 4

// extendLate adds the segment of x, which other threads are likely to need too. With the hardware clock and large
// segments, it first waits briefly for another thread to add it. The wait is bounded, so Begin stays lock-free.
func (m *Manager) extendLate(x core.Xid) {
	if segment := 2 * uint64(m.halfSegment); m.clock.IsHardware() && segment > defaultSegment && x <= core.MaxXid {
		for deadline := m.clock.Cycles() + cyclesPerWord*segment; !m.log.Current().Covers(x) && m.clock.Cycles() < deadline; {
		}
	}
	m.log.Extend(x)
}
