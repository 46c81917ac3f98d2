package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/allocator"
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
	p, replayed := m.xids.Load(), m.replayed.Write()
	switch {
	case x >= p.Xmax() && m.stepOver(p, x):
		if max(*replayed, 1) == p.Xmax() { // no xid was allocated since the last record
			*replayed = x + 1
		}
	case x >= m.PeekNext() && m.log.JumpOver(x):
		// Compact here, because during replay no Begin does.
		left, gaps := m.gapsLeft.Write(), m.log.Current().Gaps()
		if *left = min(*left, gaps); gaps > *left+m.log.Thresholds.Gaps {
			m.log.Compact(&m.guards)
			*left = m.log.Current().Gaps()
		}
	default:
		if s := m.commitReserved(x); s != core.Committed {
			return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrNotCommitted}
		}
	}
	if *replayed <= x && !m.Ordered() {
		m.log.SealBelow(max(*replayed, core.Xid(m.oldest.Load()), core.Xid(m.horizon.Load())), x)
		*replayed = x + 1
	}
	return nil
}

// stepOver commits the xids from the allocator's position p up to x in their status words, if they are few.
//
// Words need segments, and a sparse log would pay for a whole segment with each short record. So each record earns credit
// for two steps' worth of xids, and pays for those that it skips. Steps begin once the credit covers a segment.
func (m *Manager) stepOver(p allocator.Position, x core.Xid) bool {
	most, segment, credit := m.log.Thresholds.Step, 2*int(m.halfSegment), m.credit.Write()
	n, dense := int(min(x+1-p.Xmax(), core.Xid(4*segment))), *credit >= segment
	if *credit = min(max(*credit+2*most-(n-1), 0), 2*segment); n > most || !dense {
		return false
	}
	if !m.log.Current().Covers(x) {
		m.log.Extend(x)
		m.compact()
	}
	return m.log.StepOver(p, x)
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
