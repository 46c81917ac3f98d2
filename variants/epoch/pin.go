package epoch

import (
	"xidlab/core"
)

const noPin = uint64(1<<64 - 1)

// Pin is O(log n) of the pinned xids, as is Unpin.
func (m *Manager) Pin(x core.Xid) error {
	m.turn.Lock()
	defer m.turn.Unlock()
	if err := m.upkeep.Write().pins.Add(x); err != nil {
		return err
	}
	m.publishPins()
	return nil
}

func (m *Manager) Unpin(x core.Xid) {
	m.turn.Lock()
	defer m.turn.Unlock()
	u := m.upkeep.Write()
	u.pins.Remove(x)
	u.pruned.unpin(x)
	m.publishPins()
}

// publishPins needs the turn.
func (m *Manager) publishPins() {
	if x, ok := m.upkeep.Read().pins.Oldest(); ok {
		m.minPin.Store(uint64(x))
	} else {
		m.minPin.Store(noPin)
	}
}

func (m *Manager) PinCount(x core.Xid) int {
	m.turn.Lock()
	defer m.turn.Unlock()
	return m.upkeep.Read().pins.Count(x)
}

// OldestPinned is one load.
func (m *Manager) OldestPinned() (core.Xid, bool) {
	x := m.minPin.Load()
	if x == noPin {
		return core.None, false
	}
	return core.Xid(x), true
}
