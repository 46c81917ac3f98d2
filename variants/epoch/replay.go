package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

// ObserveCommitted records during recovery that x has committed, along with every unallocated xid below x. It seals
// the reserved ones. It locks the maintenance mutex, and runs in O(1) amortized however many xids it skips.
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.maintenance.Lock()
	defer m.maintenance.Unlock()
	if x > core.MaxXid {
		return &core.XidError{Op: "observe committed", Xid: x, Status: core.Unallocated, Err: core.ErrXidRange}
	}
	if x >= m.PeekNext() && m.log.JumpOver(x) {
		// Compact here, because during replay no Begin does.
		left, gaps := m.gapsLeft.Write(), m.log.Current().Gaps()
		if *left = min(*left, gaps); gaps > *left+m.log.Thresholds.Gaps {
			m.log.Compact(&m.guards)
			*left = m.log.Current().Gaps()
		}
	} else if s := m.commitReserved(x); s != core.Committed {
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrNotCommitted}
	}
	if replayed := m.replayed.Write(); *replayed <= x && !m.Ordered() {
		if m.log.SealBelow(max(*replayed, m.scanned()), x) {
			m.sealed.Store(uint64(x) + 1) // like a scan, it has wasted a block
		}
		*replayed = x + 1
	}
	return nil
}

// commitReserved commits the allocated x if no Begin has taken it, and returns its status.
func (m *Manager) commitReserved(x core.Xid) core.Status {
	for {
		if s := m.Status(x); s != core.Reserved {
			return s
		}
		m.log.Extend(x) // I4: the Begin that has reserved x may not have added its segment yet
		m.take(x, status.Committed)
	}
}
