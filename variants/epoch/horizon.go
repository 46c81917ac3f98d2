package epoch

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/variants/epoch/internal/commitlog"
)

// OldestRequired returns the horizon: the oldest xid that is active, pinned, or committed but invisible
// to a guard. If there is none, it returns the next xid and false. The cost is amortized O(1) per xid and O(log n) per
// guard. It scans once, and retries only the publication of the result.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	h := m.horizon.Load()
	pin := m.oldestPin()
	oldest := m.guards.Oldest() // I7: every guard from Retain, present or future, has at least this CSN
	next := m.PeekNext()
	reached := m.log.Advance(*h, min(pin, next), oldest)
	for reached != *h && !m.publish(h, reached) {
		h = m.horizon.Load()
		pin, next = m.oldestPin(), m.PeekNext()
		// I8: keep the scan's result, unless the published horizon has reached it or RetainSnapshot has registered a
		// snapshot older than the result.
		if reached.Xid <= h.Xid || m.guards.OldestRetained() < reached.CSN {
			reached = *h
		}
		reached.CSN = max(reached.CSN, h.CSN)
	}
	// Read the pins again: an xid may have been pinned after the first read, and then passed by the scan because it
	// finished or because the guard that needed it was released.
	pin = min(pin, m.oldestPin())
	if pin < next {
		return min(reached.Xid, pin), true
	}
	// Return false only if all allocated xids had finished at one instant, so read the allocator again.
	return reached.Xid, reached.Xid < m.PeekNext()
}

// publish replaces the horizon h by next. It takes next by value, so that only a publication allocates.
//
//	I8  m.horizon never falls; a pin lowers only the result of OldestRequired. RetainSnapshot announces
//	    its guard and then replaces m.horizon by a copy. A vacuum that has missed the guard loaded
//	    m.horizon before that, so its CAS fails.
func (m *Manager) publish(h *commitlog.Horizon, next commitlog.Horizon) bool {
	if invariants.Enabled && (next.Xid < h.Xid || next.CSN < h.CSN) {
		panic("epoch: the horizon fell")
	}
	return m.horizon.CompareAndSwap(h, &next)
}
