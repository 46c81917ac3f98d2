package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// OldestActive returns the oldest active xid, or false if there is none. It scans from where the last
// call stopped, so it costs amortized O(1) per xid.
func (m *Manager) OldestActive() (core.Xid, bool) {
	from := core.Xid(m.oldest.Load())
	d := m.log.Current()
	s := d.Segment(from)
	if c := d.Cell(s, from); c != nil && d.Gapless() { // fast path: the previous result is still active
		if w := status.Word(c.Load()); w.Open() && !s.Reused() && m.words.Push(c, w, m.clock.LatestSnapshot()) {
			return from, true
		}
	}
	return m.oldestSlow(from)
}

func (m *Manager) oldestSlow(x core.Xid) (_ core.Xid, active bool) {
	next := m.PeekNext()
	// I9: load each directory after reading the allocator, so that it has every gap below the scan's limit.
	for x = m.log.Current().SkipFinished(x, next); !active; x, active = m.log.Current().FirstActive(x, next) {
		if x < next {
			continue
		}
		if next = m.PeekNext(); x == next { // all allocated xids had finished at this load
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
	if counter.RaiseTo(&m.oldest, uint64(x)); !active {
		return core.None, false
	}
	return x, true
}
