package epoch

import "xidlab/core"

// The log needs a new segment and a compaction once in a segment. A Begin does that work before it
// allocates its xid. Both allocate memory, so the Go GC may make the goroutine assist and
// reschedule it several times, and an active xid would hold the horizon for all of these waits.
//
// A Begin learns from its own xid that the work is due, and leaves a request for the next Begin
// that allocates. To load the allocator first instead would transfer its cache line twice.
//
// A request is only a hint. If it is lost or late, a Begin that finds no segment for its xid
// allocates one (I4), and the next compaction does the work of two.
const (
	noRequest = iota

	// The allocator is at the middle of a segment. One Begin claims the request, adds the next
	// segment and compacts. The others go on.
	routineRequest

	// The allocator is in the last quarter of the last segment, so the routine request was lost
	// or its Begin has stalled. Every Begin tries to add the segment, and then one compacts.
	urgentRequest
)

// requestFor returns the request that is due in d when next is the next xid to allocate.
func (d *directory) requestFor(next core.Xid) uint64 {
	switch {
	case next&core.Xid(d.mask) == d.half():
		return routineRequest
	case !d.covers(next + d.half()/2):
		return urgentRequest
	}
	return noRequest
}

// half returns half the number of xids in a segment.
func (d *directory) half() core.Xid { return core.Xid(d.mask+1) / 2 }

// prepare serves a request, if there is one. The caller has not allocated its xid yet.
func (m *Manager) prepare() {
	if r := m.request.Load(); r != noRequest {
		m.serve(r)
	}
}

func (m *Manager) serve(request uint64) {
	ahead := m.PeekNext() + m.dir.Load().half()
	if request == urgentRequest {
		m.awaitSegment(ahead)
		m.extend(ahead) // before the claim, so that the request outlasts a stall here
	}
	if m.request.CompareAndSwap(request, noRequest) {
		m.extend(ahead)
		m.collect()
	}
}

const (
	maxAllocators = 8
	maxYields     = 16
)

// yieldToAllocators lets the threads run that have stalled in extend, if there are many and the
// segment of x is missing.
//
// The runtime parks a goroutine that allocates while a GC cycle starts, or that owes it work. That can
// last for time slices. Meanwhile every goroutine would come to need the segment, and allocate an
// array of its own. The yields lower that peak; the memory bound does not depend on them. A call
// yields at most maxYields times for each stalled thread, so Begin stays lock-free.
func (m *Manager) yieldToAllocators(x core.Xid, yield func()) {
	for most, left := int64(0), 0; ; left-- {
		switch n := m.allocating.Load(); {
		case n < maxAllocators || m.dir.Load().covers(x):
			return
		case n > most: // another has stopped yielding; without this, all would stop in the same round
			most, left = n, maxYields
		case left == 0:
			return
		}
		yield()
	}
}

// allocated returns a directory with the segment of x, which the caller has just allocated. It
// leaves a request if one is due at next.
func (m *Manager) allocated(x, next core.Xid) *directory {
	d := m.dir.Load()
	if !d.covers(x) {
		d = m.roomFor(x)
	}
	if r := d.requestFor(next); r != noRequest {
		m.request.Store(r)
	}
	return d
}

// roomFor adds the segment of x after x was allocated: following a gap, or a lost request.
func (m *Manager) roomFor(x core.Xid) *directory {
	m.awaitSegment(x)
	m.extend(x) // also if it panics: the last xids may be reserved by now
	if x > core.MaxXid {
		// next stays above MaxXid and has 2^63 - 2^60 xids to go.
		panic(core.ErrExhausted)
	}
	d := m.dir.Load()
	if d.last != nil { // gaps may skip every xid at which a request is due
		m.collect()
	}
	return d
}
