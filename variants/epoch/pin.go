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
	m.addPin(x, 1)
	return nil
}

func (m *Manager) Unpin(x core.Xid) { m.addPin(x, -1) }

// addPin changes the references to x, unless they would fall below 0. The pins are part of the
// directory, so that a Release reads them without the maintenance mutex, and a prune and a
// change of the pins have one order (I19).
func (m *Manager) addPin(x core.Xid, change int) {
	m.turn.Lock()
	defer m.turn.Unlock()
	pins := m.dir.Load().prunes.pins
	references := pins.count(x) + change
	if references < 0 {
		return
	}
	pins = pins.with(x, references)
	oldest := pins.first(core.None)
	for next := new(directory); ; {
		d := m.afterDeferredPrune() // its rule has the old pins, so it takes effect first
		*next = *d
		next.prunes.pins, next.prunes.oldestPin = pins, oldest
		if change < 0 {
			next.prunes.pruned.unpin(x)
		}
		if m.dir.CompareAndSwap(d, next) {
			return
		}
	}
}

func (m *Manager) PinCount(x core.Xid) int { return m.dir.Load().prunes.pins.count(x) }

// oldestPin returns the smallest pin, or noPin.
func (m *Manager) oldestPin() uint64 { return m.dir.Load().prunes.oldestPin }

// OldestPinned is one load.
func (m *Manager) OldestPinned() (core.Xid, bool) {
	x := m.oldestPin()
	if x == noPin {
		return core.None, false
	}
	return core.Xid(x), true
}
