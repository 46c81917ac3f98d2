package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// Snapshot returns a snapshot that is protected until self finishes. Snapshot(None) is unprotected, allocates nothing,
// and usually only reads shared memory. It retries if xids were allocated or the commit log was reorganized meanwhile.
// A transaction's first snapshot also takes a slot, usually with one CAS on the caller's own cache line.
func (m *Manager) Snapshot(self core.Xid) (snap core.Snapshot) {
	if self != core.None {
		owners := m.guards.Owners()
		if owners == nil {
			owners = m.guards.OpenOwners(m.finished)
		}
		place, s := owners.Place(), m.log.Cached(self)
		slot := place.Slot()
		tenant := slot.Tenant()                                                // I7: the claim precedes the capture
		has, last := tenant.Owner() == self || s.IsOwner(self), tenant.Owner() // a slot that it has now has an older CSN
		if at, ok := tenant.CSN(); has || ok && last < self && s.Has(self) && m.finishedIn(s, last, at) {
			d, owner, low, xmax, csn := m.snapshotParts(self)
			if has || owner == core.None || slot.Own(tenant.Claim(), csn, owner) {
				core.SetSnapshot(&snap, d, owner, low, xmax, csn)
				return snap
			}
		}
		m.ownedSnapshot(&snap, self, place)
		return snap
	}
	// This is a copy of snapshotParts. Calling that instead makes the workload fresh-snapshot take 1.09 times as long.
	d, next := m.log.Current(), m.xids.Load()
	if xmax := max(next.Bound(), 1); xmax < m.log.Low.Due() && !d.GapPending() {
		low := m.log.Low.Load() // I16: load the low mark before reading the clock
		csn := m.clock.Capture()
		if m.log.Current() == d && m.xids.Load() == next { // I5: the directory and the allocator were unchanged during the capture
			core.SetSnapshot(&snap, d, self, max(low, d.Settled()), xmax, csn)
			return snap
		}
		m.tally.Add(counter.SnapshotRetries, 1)
	}
	d, owner, low, xmax, csn := m.snapshotSlow(self)
	core.SetSnapshot(&snap, d, owner, low, xmax, csn)
	return snap
}

// snapshotParts takes a snapshot that the caller protects. Its separate results stay in registers.
func (m *Manager) snapshotParts(self core.Xid) (d *commitlog.Directory, owner, low, xmax core.Xid, csn uint64) {
	fast := self == core.None
	if !fast {
		s := m.log.Cached(self)
		fast = s.Has(self) && status.Word(m.log.Cell(s, self).Load()).Running()
	}
	d, next := m.log.Current(), m.xids.Load()
	if xmax = max(next.Bound(), 1); fast && xmax < m.log.Low.Due() && !d.GapPending() {
		low = m.log.Low.Load() // I16: load the low mark before reading the clock
		csn = m.clock.Capture()
		if m.log.Current() == d && m.xids.Load() == next { // I5: the directory and the allocator were unchanged during the capture
			return d, self, max(low, d.Settled()), xmax, csn
		}
		m.tally.Add(counter.SnapshotRetries, 1)
	}
	return m.snapshotSlow(self)
}

func (m *Manager) snapshotSlow(self core.Xid) (d *commitlog.Directory, owner, low, xmax core.Xid, csn uint64) {
	if due := m.log.Low.Due(); m.xids.Load().Xid() >= due {
		m.log.AdvanceLow(due)
	}
	low = m.log.Low.Load() // I16: load the low mark before reading the clock
	for {
		// self becomes the owner only if it is active now. It may finish before the capture: lookups handle that.
		handedOut := self == core.None
		if !handedOut {
			var finished bool
			if handedOut, finished = m.handedOut(self); finished {
				self = core.None
			}
		}
		d, xmax, csn := m.capture()
		if !handedOut {
			if begun, _ := m.handedOut(self); begun {
				continue // self began during this attempt, possibly after the capture
			}
			self = core.None
		}
		return d, self, max(low, d.Settled()), xmax, csn
	}
}

// handedOut reports whether x is allocated and no longer reserved, and whether it has also finished. A block's
// first xid is never reserved (I11).
func (m *Manager) handedOut(x core.Xid) (handedOut, finished bool) {
	_, _, w := m.log.Load(x)
	return w.State() != status.Reserved || m.xids.IsFirst(x) && x < m.PeekNext(), !w.Unfinished()
}

// capture returns the directory, the xmax and the CSN of a snapshot.
//
//	I5  These three were current at one instant. The directory and the allocator never return to
//	    an old value, so it suffices to find them unchanged before and after the clock is read.
func (m *Manager) capture() (d *commitlog.Directory, xmax core.Xid, csn uint64) {
	d, next := m.log.Current(), m.xids.Load()
	for {
		m.log.CompleteStep(next) // I25
		csn = m.clock.Capture()
		d2, next2 := m.log.Current(), m.xids.Load()
		if d2 == d && next2 == next && d.SeesPendingGap(next.Xmax(), csn) {
			return d, next.Xmax(), csn
		}
		d, next = d2, next2
		m.tally.Add(counter.SnapshotRetries, 1)
	}
}
