package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// OldestActive walks from where the last call stopped: amortised O(1) per xid,
// and O(1) while the oldest transaction stays the same. Lock-free.
func (m *Manager) OldestActive() (core.Xid, bool) {
	from := core.Xid(m.oldest.Load())
	d := m.dir.Load()
	s := d.from(d.index(from))
	if c := s.cell(from, d.stride); c != nil && d.gapless() {
		// Fast path: the oldest transaction of the last call is still active.
		if w := word(c.Load()); w.tag() == inProgress && !s.reused() && m.raise(c, w, m.clock.present()) {
			return from, true
		}
	}
	return m.oldestRare(from)
}

func (m *Manager) oldestRare(from core.Xid) (core.Xid, bool) {
	x, next := from, m.PeekNext()
	for d := m.dir.Load(); x < min(next, from+shortWalk); x++ {
		if _, c := d.recent(x); c == nil || word(c.Load()).unfinished() {
			break // a finished word may be another xid's, and then x has finished too
		}
	}
	for {
		if x == next {
			// Everything below next was seen finished before this load.
			if next = m.PeekNext(); x == next {
				raiseTo(&m.oldest, uint64(x))
				return core.None, false
			}
			if oldest, active, known := m.oldestSince(x); known {
				raiseTo(&m.oldest, uint64(oldest))
				if !active {
					oldest = core.None
				}
				return oldest, active
			}
		}
		var stuck bool
		d := m.dir.Load() // after next: it has the gaps below (I9)
		start, end, _ := d.skip(x, next, never-1)
		if x, stuck = m.skipFinished(d, start, end); stuck {
			raiseTo(&m.oldest, uint64(x))
			return x, true
		}
	}
}

// oldestSince ends a walk that a writer keeps ahead of. All below x has finished. It
// captures a snapshot and looks for the first transaction that had not finished then:
// that one was the oldest active at some instant since. If there is none, none was active
// at the capture, and it returns the bound. known is false if a prune or reuse has lost a
// CSN that it needs.
func (m *Manager) oldestSince(x core.Xid) (oldest core.Xid, active, known bool) {
	d, high, at := m.capture()
	oldest, known = high, true
	var run sealRun
	d.words(x, high, func(x core.Xid, s *segment, c *atomic.Uint64) bool {
		if c == nil {
			oldest, active, known = x, true, m.first(x) // I4
			return false
		}
		w := word(c.Load())
		for w.unfinished() && !s.reused() {
			if m.idle(x, w) {
				m.seal(c, w, &run)
			} else if m.raise(c, w, at) { // I1: it finishes after the capture
				break
			}
			w = word(c.Load())
		}
		later := w.unfinished() || w.tag() != sealed && w.number() > at
		known = !s.reused() && !(later && w.tag() == forgotten)
		if later {
			oldest, active = x, true
		}
		return known && !later
	})
	return oldest, active, known
}

// skipFinished returns the first x in [x, next) that is active, and true; or
// the first that has to be looked at again, or next. The active one has been
// pushed with a number captured after everything below it was seen finished: an
// earlier number would not do.
func (m *Manager) skipFinished(d *directory, x, next core.Xid) (found core.Xid, active bool) {
	found = next
	var run sealRun
	d.words(x, next, func(x core.Xid, s *segment, c *atomic.Uint64) bool {
		if c == nil && !m.first(x) {
			m.extend(x) // reserved after a gap: it needs a word to be sealed
			found = x
			return false
		}
		for c != nil {
			w := word(c.Load())
			if !w.unfinished() {
				return true // also if it is another xid's: x is decided
			}
			if s.reused() {
				found = x
				return false
			}
			if m.idle(x, w) {
				m.seal(c, w, &run)
				continue
			}
			if m.raise(c, w, m.clock.present()) {
				break
			}
		}
		// Without a cell, its Begin had not returned when d was loaded (I4). All below
		// had finished by then, since the range ends with a segment that has words.
		found, active = x, true
		return false
	})
	return found, active
}
