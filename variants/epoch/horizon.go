package epoch

import (
	"xidlab/core"
	"xidlab/internal/invariants"
)

// A horizon is what collectors of old versions have been told: nobody needs
// what is below xid, where the latest commit has this number. So it has passed
// a snapshot exactly if that number is above the snapshot's.
type horizon struct {
	xid    core.Xid
	number uint64
}

// OldestRequired walks from the published horizon, past what has aborted and
// what committed at a number that every guard has reached: amortised O(1) per
// xid, and O(log n) per guard. It walks once. Lock-free: a retry of the publication
// means that another thread has published a lower horizon, or retained a snapshot.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	h := m.horizon.Load()
	pin := core.Xid(m.oldestPin())
	// I7: the clock before the slots. A guard that is not in its slot yet
	// captures later, so at this number or above.
	n := m.guards.oldest(m.clock.now())
	next := m.PeekNext()
	reached := m.advanceHorizon(*h, min(pin, next), n)
	for reached != *h && !m.publish(h, reached) {
		h = m.horizon.Load()
		pin, next = core.Xid(m.oldestPin()), m.PeekNext()
		// I8: the walk still holds unless a snapshot that it passed has been retained.
		if reached.xid <= h.xid || m.guards.oldestRetained(forHorizon) < reached.number {
			reached = *h
		}
		reached.number = max(reached.number, h.number)
	}
	// The walk may have passed an xid that was pinned just before it finished, or before
	// its guard ended.
	pin = min(pin, core.Xid(m.oldestPin()))
	if pin < next {
		return min(reached.xid, pin), true
	}
	// Everything below next was seen finished before this load, not before
	// the one of next.
	return reached.xid, reached.xid < m.PeekNext()
}

// publish replaces the horizon h. It copies next, so that a call that finds
// nothing new to say allocates nothing.
func (m *Manager) publish(h *horizon, next horizon) bool {
	if invariants.Enabled && (next.xid < h.xid || next.number < h.number) {
		panic("epoch: the horizon falls")
	}
	return m.horizon.CompareAndSwap(h, &next)
}

// shortWalk is how many words a scan reads before it sets up a general walk.
const shortWalk = 4

// advanceHorizon returns h moved on, up to limit, over everything that a guard
// with number n or more can spare.
func (m *Manager) advanceHorizon(h horizon, limit core.Xid, n uint64) horizon {
	if h.xid >= limit {
		return h
	}
	d := m.dir.Load()
	// Fast path: a few commits. A word of a reused array is not committed by n.
	for range shortWalk {
		_, _, w := d.load(h.xid)
		if w.tag() == inProgress || w.tag() == committed && w.number() > n {
			return h // to stop is always safe
		}
		if w.tag() != committed {
			break
		}
		if h = (horizon{h.xid + 1, max(h.number, w.number())}); h.xid == limit {
			return h
		}
	}
	for {
		// passed may be the CSN of an abort, or of an xid above limit. RetainSnapshot
		// then refuses what it would refuse after a collapse at n (I14).
		from, to, passed := d.skip(h.xid, limit, n)
		h = m.walkHorizon(d, horizon{from, max(h.number, passed)}, to, n)
		if h.xid < to || to == limit {
			return h
		}
	}
}

// walkHorizon is advanceHorizon, word by word.
func (m *Manager) walkHorizon(d *directory, h horizon, limit core.Xid, n uint64) horizon {
	pass := func(number uint64) bool {
		if number <= n {
			h.number = max(h.number, number)
		}
		return number <= n
	}
	from := h.xid
	h.xid = limit
	d.spans(from, limit, true, func(g *gap) bool {
		if !pass(m.numberOf(g)) {
			// I8: the walk may have begun inside g, where a pin stopped the last
			// one, or which has grown since (addGap).
			h.xid = max(from, core.Xid(g.from.Load()))
			return false
		}
		return true
	}, func(s *segment, x, end core.Xid) bool {
		// An answer "still in progress" is only a bound here, so nothing is
		// pushed; and what has aborted nobody needs, at whatever number.
		//
		// What has collapsed is passed without a look, if it is in no frame: every
		// guard has reached its numbers. RetainSnapshot sees to those that come
		// back, by collapsed. A word that is reused meanwhile stops the walk: if
		// committed, by its number, which is above n; otherwise by the segment's mark.
		if s != nil && int(end-x) == len(s.words) {
			if run, newest := committedRun(s.words); run == len(s.words) && pass(newest) {
				return true
			}
		}
		var run sealRun
		for ; s != nil && x < end; x++ {
			c := s.cell(x, m.stride)
			if c == nil {
				if w := s.outcome.word(uint64(x) & (1<<m.shift - 1)); w.tag() == committed && !pass(w.number()) {
					break
				}
				continue
			}
			w := m.outcome(c)
			for m.idle(x, w) && !s.reused() {
				m.seal(c, w, &run)
				w = word(c.Load())
			}
			if w.unfinished() || w.tag() != committed && s.reused() {
				break
			}
			if w.tag() == committed && !pass(w.number()) {
				break
			}
		}
		if x < end {
			h.xid = x
		}
		return x == end
	})
	return h
}

// touchHorizon reports whether the horizon has not passed a snapshot at the
// given number, whose slot is announced. I8: a collector that read the slots
// before they said so read the horizon before that, and cannot publish over
// the new copy.
func (m *Manager) touchHorizon(at uint64) bool {
	for {
		h := m.horizon.Load()
		if at < h.number {
			return false
		}
		if m.publish(h, *h) {
			return true
		}
	}
}
