package epoch

import (
	"xidlab/core"
)

const noPin = uint64(1<<64 - 1)

// Pin is O(log n) of the pinned xids, as is Unpin.
func (m *Manager) Pin(x core.Xid) error {
	switch {
	case x > core.MaxXid:
		return &core.XidError{Op: "pin", Xid: x, Status: core.Unallocated, Err: core.ErrXidRange}
	case x == core.None:
		return nil
	}
	m.turn.Lock()
	defer m.turn.Unlock()
	u := m.upkeep.Write()
	u.pins = u.pins.with(x, u.pins.count(x)+1, u.rules)
	m.minPin.Store(u.pins.first(core.None))
	return nil
}

func (m *Manager) Unpin(x core.Xid) {
	m.turn.Lock()
	defer m.turn.Unlock()
	u := m.upkeep.Write()
	if n := u.pins.count(x); n > 0 {
		u.pins = u.pins.with(x, n-1, u.rules)
		u.pruned.unpin(x)
		m.minPin.Store(u.pins.first(core.None))
	}
}

func (m *Manager) PinCount(x core.Xid) int {
	m.turn.Lock()
	defer m.turn.Unlock()
	return m.upkeep.Read().pins.count(x)
}

// OldestPinned is one load.
func (m *Manager) OldestPinned() (core.Xid, bool) {
	x := m.minPin.Load()
	if x == noPin {
		return core.None, false
	}
	return core.Xid(x), true
}
