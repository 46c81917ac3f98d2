package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
)

// CheckpointExcluded takes a snapshot, and returns its xmax and the xids below xmax that are invisible to
// it. With Recycle, it may have to scan the commit log a second time, with reuse of memory suspended.
func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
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
	if m.log.Recycles() {
		m.log.SuspendReuse()
		defer m.log.ResumeReuse()
	}
	for {
		h := m.horizon.Load()
		d, xmax, csn := m.capture()
		if m.horizon.Load() == h { // h is unchanged, so it was the current horizon at the capture
			return xmax, mustScan(d, xmax, csn), min(core.Xid(h), d.Prunes().OldestPin())
		}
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
