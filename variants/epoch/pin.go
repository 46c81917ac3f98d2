package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/prunes"
)

// Pin keeps the horizon at or below x, and protects x from prunes, until a matching Unpin. It locks the maintenance
// mutex, and runs in O(log n) for n pinned xids.
func (m *Manager) Pin(x core.Xid) error {
	if x > core.MaxXid {
		return &core.XidError{Op: "pin", Xid: x, Status: core.Unallocated, Err: core.ErrXidRange}
	}
	if x != core.None {
		m.maintenance.Lock()
		m.setPins(m.pins().With(x))
		m.maintenance.Unlock()
	}
	return nil
}

// Unpin removes one pin from x, if it has any. It costs as much as Pin.
func (m *Manager) Unpin(x core.Xid) {
	m.maintenance.Lock()
	if pins := m.pins(); pins.Count(x) > 0 {
		m.setPins(pins.Without(x))
	}
	m.maintenance.Unlock()
}

// setPins publishes the pins. The caller holds the maintenance mutex, so no further prune is deferred meanwhile.
func (m *Manager) setPins(pins *prunes.Pins) {
	for {
		d := m.afterDeferredPrune() // I19: a prune that has started uses the old pins, so complete it first
		if d.Prunes().SharePins(pins) {
			return
		}
		next := *d.Prunes()
		if next.SetPins(pins); m.log.SwapPrunes(d, &next) {
			return
		}
	}
}

func (m *Manager) pins() *prunes.Pins { return m.log.Current().Prunes().Pins() }

// PinCount returns the number of pins on x, without a lock.
func (m *Manager) PinCount(x core.Xid) int { return m.pins().Count(x) }

// OldestPinned returns the smallest pinned xid, or false if there is none. It runs in O(1), without a lock.
func (m *Manager) OldestPinned() (core.Xid, bool) {
	if x := m.oldestPin(); x != prunes.NoPin {
		return x, true
	}
	return core.None, false
}

func (m *Manager) oldestPin() core.Xid { return m.pins().Oldest() }
