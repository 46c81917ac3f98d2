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
		m.addPins(x, 1)
	}
	return nil
}

// Unpin removes one pin from x, if it has any. It costs as much as Pin.
func (m *Manager) Unpin(x core.Xid) { m.addPins(x, -1) }

func (m *Manager) addPins(x core.Xid, change int) {
	m.maintenance.Lock()
	defer m.maintenance.Unlock()
	pins := *m.log.Current().Prunes()
	if pins.PinCount(x)+change < 0 {
		return
	}
	pins.AddPins(x, change)
	for {
		d := m.afterDeferredPrune() // I19: a prune that has started uses the old pins, so complete it first
		next := *d.Prunes()
		if next.CopyPins(&pins); m.log.SwapPrunes(d, &next) {
			return
		}
	}
}

// PinCount returns the number of pins on x, without a lock.
func (m *Manager) PinCount(x core.Xid) int { return m.log.Current().Prunes().PinCount(x) }

// OldestPinned returns the smallest pinned xid, or false if there is none. It runs in O(1), without a lock.
func (m *Manager) OldestPinned() (core.Xid, bool) {
	if x := m.oldestPin(); x != prunes.NoPin {
		return x, true
	}
	return core.None, false
}

func (m *Manager) oldestPin() core.Xid { return m.log.Current().Prunes().OldestPin() }
