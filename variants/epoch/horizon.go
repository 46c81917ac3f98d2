package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/counter"
)

// OldestRequired returns the horizon: the oldest xid that is active, pinned, or committed but invisible
// to a protected snapshot. If there is none, it returns the next xid and false. The cost is amortized O(1) per xid
// and O(log n) per guard. It scans once, and retries only the publication of the result.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	h := core.Xid(m.horizon.Load())
	pin := m.oldestPin()
	oldest := m.guards.OldestSince(m.passed.Load()) // I7: every guard from Retain, present or future, has at least this CSN
	next := m.log.PeekNext()                        // I25: the scan must not seal the xids of a step
	if reached := m.log.Advance(commitlog.Horizon{Xid: h}, min(pin, next), oldest); reached.Xid > h && m.publish(h, reached) {
		h = reached.Xid
	}
	// Read the pins again: an xid may have been pinned after the first read, and then passed by the scan because it
	// finished or because the guard that needed it was released.
	pin = min(pin, m.oldestPin())
	if pin < next {
		return min(h, pin), true
	}
	// Return false only if all allocated xids had finished at one instant, so read the allocator again.
	return h, h < m.PeekNext()
}

// publish raises the horizon to the result of a scan, unless RetainSnapshot has meanwhile registered an older snapshot.
//
//	I8  m.horizon never falls; a pin lowers only the result of OldestRequired. A vacuum raises
//	    m.passed and then reads the guards of RetainSnapshot. RetainSnapshot announces its guard
//	    and then reads m.passed. So at least one of them sees the other, and gives up.
//	    RetainSnapshot need not give up if it then finds a protected snapshot that is at least as
//	    old. The vacuum sees that snapshot, or the new guard.
//
// A vacuum that gives up leaves m.passed raised, even above a live guard. RetainSnapshot may then refuse more snapshots
// than necessary. But these are unprotected, and a horizon could have passed them, so the contract allows it.
func (m *Manager) publish(from core.Xid, reached commitlog.Horizon) bool {
	counter.RaiseTo(&m.passed, reached.CSN)
	if m.guards.OldestRetained() < reached.CSN {
		return false
	}
	m.raise(&m.horizon, from, reached.Xid)
	return true
}
