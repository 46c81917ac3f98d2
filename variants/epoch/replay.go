package epoch

import "xidlab/core"

// ObserveCommitted records during recovery that x has committed, along with every unallocated xid below x. It locks the
// maintenance mutex, and runs in O(1) however many xids it skips.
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
	} else if s := m.Status(x); s != core.Committed {
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrNotCommitted}
	}
	return nil
}
