package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// OldestActive returns the oldest active xid, or false if there is none. It scans from where the last
// call stopped, so it costs amortized O(1) per xid.
func (m *Manager) OldestActive() (core.Xid, bool) {
	from := core.Xid(m.oldest.Load())
	d := m.log.Current()
	s := d.Segment(from)
	c := d.Cell(s, from)
	if c == nil {
		_, c, _ = d.Load(from) // from may be a long transaction
	}
	if c != nil { // fast path: the previous result is still active; an xid in a gap is never open
		w := status.Word(c.Load())
		if !w.Open() {
			return m.oldestSlow(from, w)
		}
		if !s.Reused() && m.words.Push(c, w, m.clock.LatestSnapshot()) {
			return from, true
		}
	}
	return m.oldestSlow(from, status.Word(status.Reserved))
}

// oldestSlow scans the log. w is the word of from, or any unfinished word.
func (m *Manager) oldestSlow(from core.Xid, w status.Word) (x core.Xid, active bool) {
	next := m.log.PeekNext() // I25: the xids of a step must not look active
	// A single new xid needs no scan. If w is finished, so is from, even in a reused array: only finished xids are
	// compacted. w was read first, so all allocated xids had finished at the load of next.
	if next == from+1 && !w.Unfinished() {
		m.raise(&m.oldest, from, next)
		return core.None, false
	}
	// I9: load each directory after reading the allocator, so that it has every gap below the scan's limit.
	for x = m.log.Current().SkipFinished(from, next); !active; x, active = m.log.Current().FirstActive(x, next) {
		if x < next {
			continue
		}
		if next = m.log.PeekNext(); x == next { // all allocated xids had finished at this load
			break
		}
		// Writers keep allocating xids ahead of the scan, so use a snapshot. The first xid that is active in the
		// snapshot was the oldest at some instant of this call. If there is none, no xid was active at the capture.
		d, xmax, csn := m.capture()
		if oldest, found, known := d.FirstActiveAt(x, xmax, csn); known {
			x, active = oldest, found
			break
		}
	}
	if x > from {
		m.raise(&m.oldest, from, x)
	}
	if !active {
		return core.None, false
	}
	return x, true
}

// raise moves the mark of a scan up to its result. The scan has loaded the mark as from. If another scan has moved it
// since, the two have collided. The mark is loaded first, because even a CAS that fails takes the cache line.
func (m *Manager) raise(mark *atomic.Uint64, from, to core.Xid) {
	if mark.Load() != uint64(from) || !mark.CompareAndSwap(uint64(from), uint64(to)) {
		counter.RaiseTo(mark, uint64(to)) // I8: the other scan may have stopped below this result
		m.turns.Collided(uint64(to), mark)
	}
}
