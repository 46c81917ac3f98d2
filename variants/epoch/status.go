package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/status"
)

// Status returns the current status of x. For a finished x it only loads. For an active x it may push the status word,
// and retries if another thread has changed the word.
func (m *Manager) Status(x core.Xid) core.Status {
	d := m.log.Current()
	if s, c := d.Recent(x); c != nil {
		switch w := status.Word(c.Load()); {
		case s.Reused():
		case w.State() == status.Committed:
			return core.Committed
		case w.State() == status.Aborted && !d.Prunes().MayCover(x):
			return core.Aborted // I10: a prune that is not in d takes effect after d was loaded
		}
	} else if x < d.Settled() {
		return core.Committed // I6: everything below the settled mark has committed
	}
	return m.statusSlow(x)
}

func (m *Manager) statusSlow(x core.Xid) core.Status {
	_, _, w := m.log.Load(x)
	for {
		switch w.State() {
		case status.Committed, status.Pruned, status.Sealed:
			return core.Committed
		case status.Aborted:
			if is, ok := m.abortedStatus(x); ok {
				return is
			}
		default:
			var c *status.Cell
			var allocated bool
			if _, c, w, allocated = m.loadAllocated(x); !allocated {
				return core.Unallocated
			}
			if !w.Unfinished() {
				continue
			}
			// Push, so that x commits after every existing snapshot. Otherwise one of them could contradict "active".
			if c == nil || m.words.Push(c, w, m.clock.LatestSnapshot()) {
				if w.State() == status.Reserved && !m.xids.IsFirst(x) {
					return core.Reserved
				}
				return core.Active
			}
		}
		_, _, w = m.log.Load(x)
	}
}

// loadAllocated is [commitlog.Log.Load], and also reports whether x was allocated. It reads the
// allocator first, so that it finds every gap that the allocator has jumped over (I9), and every step (I25).
func (m *Manager) loadAllocated(x core.Xid) (s *commitlog.Segment, c *status.Cell, w status.Word, allocated bool) {
	allocated = x < m.log.PeekNext()
	s, c, w = m.log.Load(x)
	return s, c, w, allocated
}

// abortedStatus returns the status of the aborted xid x: Committed if it was pruned. ok is
// false if its word has changed.
func (m *Manager) abortedStatus(x core.Xid) (_ core.Status, ok bool) {
	// Load the rules before the word: a sweep rewrites the word first, and drops the rule afterwards.
	d := m.log.Current()
	s, _, w := d.Load(x)
	ok = w.State() == status.Aborted && !s.Reused()
	// If a pending prune covers x, PrunedAt pushes it with a new snapshot's CSN, so it takes effect
	// after every abort so far.
	if ok && d.Prunes().MayCover(x) && d.Prunes().PrunedAt(x, w.CSN(), m.clock.Capture()) != clock.Never {
		return core.Committed, true
	}
	return core.Aborted, ok
}

// ReservesUniqueKey reports whether a row version still occupies its unique key: its creator xmin has
// not aborted, and its deleter xmax has neither committed nor is it one of the caller's own active xids.
func (m *Manager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	// A true result needs both conditions to hold at one instant, so xmax is checked before and after xmin. If xmax has
	// not freed the key at the second check, it had not freed the key when xmin was checked either.
	return !m.deletes(xmax, own) && m.Status(xmin) != core.Aborted && !m.deletes(xmax, own)
}

func (m *Manager) deletes(xmax core.Xid, own core.XidSet) bool {
	if xmax == core.None {
		return false
	}
	s := m.Status(xmax)
	return s == core.Committed || s != core.Aborted && own.Has(xmax)
}
