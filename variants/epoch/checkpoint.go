package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
)

// CheckpointExcluded takes a snapshot, and returns its xmax and the xids below xmax that are invisible to
// it. It reads only the xids that are newer than the last checkpoint or that were in its result, and the bitmaps of
// aborts. With Recycle, it may have to scan the commit log a second time, with reuse of memory suspended.
func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
	m.sealAbandoned()
	d, xmax, csn := m.capture()
	if excluded, err := d.Invisible(xmax, csn); err == nil {
		return xmax, excluded
	}
	m.log.SuspendReuse()
	defer m.log.ResumeReuse()
	d, xmax, csn = m.capture()
	return xmax, mustScan(d, xmax, csn)
}

// CheckpointProjection is CheckpointExcluded, and also returns the horizon of the same instant. It scans the log once.
func (m *Manager) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	m.OldestRequired()
	m.sealAbandoned()
	if m.log.Recycles() {
		m.log.SuspendReuse()
		defer m.log.ResumeReuse()
	}
	for {
		h, pins := m.horizon.Load(), m.pins()
		d, xmax, csn := m.capture()
		if m.horizon.Load() == h && m.pins() == pins { // neither recurs, so both were current at the capture
			return xmax, mustScan(d, xmax, csn), min(core.Xid(h), pins.Oldest())
		}
	}
}

// sealAbandoned seals the blocks of idle cursors if checkpoints are frequent, so that not each of them lists these. It
// reads the log once in a block's worth of xids.
func (m *Manager) sealAbandoned() {
	next, inUse := m.log.PeekNext(), m.xids.InUse()
	frequent := m.xids.IsClose(next, max(m.xids.Waste(), 1))
	if to := next - min(next, inUse); frequent && to >= core.Xid(m.abandoned.Load())+m.xids.BlockSize() {
		from := core.Xid(m.abandoned.Swap(uint64(to)))
		m.log.SealBelow(max(from, to-min(to, inUse)), to)
	}
}

// mustScan calls d.Invisible, which cannot fail here: the caller has kept arrays from being reused since the capture.
func mustScan(d *commitlog.Directory, xmax core.Xid, csn uint64) core.XidSet {
	excluded, err := d.Invisible(xmax, csn)
	if err != nil {
		panic("epoch: an array was reused during a checkpoint")
	}
	return excluded
}
