package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/guards"
)

// Retain takes a snapshot and registers it, so that no horizon passes it until it is released. It
// costs two more CASes than Snapshot(None), on a cache line that is usually the caller's own, and allocates
// only when the table of guards grows. It retries if a vacuum has run meanwhile.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	// I7: claim a slot before the capture. Otherwise a vacuum could pass the snapshot in between.
	place := m.guards.Place()
	s := place.Slot()
	if !s.TryClaim() {
		s = m.guards.Search(place)
	}
	token := s.Token()
	for claim := uint64(guards.Claimed); ; claim = s.Claim() {
		report := m.guards.ReportCapture() // tells a concurrent prune that a guard may appear
		d, owner, low, xmax, csn := m.snapshotParts(self)
		if s.Announce(claim, csn, token) { // I7: fails if a vacuum has seen the claim, and may have passed csn
			if report {
				m.guards.ReportAnnouncement()
			}
			core.SetSnapshot(&g.Snapshot, d, owner, low, xmax, csn)
			core.SetGuard(&g, s, token)
			return g
		}
	}
}

// RetainSnapshot registers an existing snapshot. It returns [core.ErrTooOld] if a horizon, a
// compaction or a prune has passed the snapshot. None does so while a guard or its owner protects it.
// It takes the maintenance mutex.
func (m *Manager) RetainSnapshot(snap core.Snapshot) (core.Guard, error) {
	view, owner, _, _, csn := snap.Parts()
	if d, ok := view.(*commitlog.Directory); !ok || !d.Of(&m.log) {
		return core.Guard{}, core.ErrForeign
	}
	m.maintenance.Lock()
	defer m.maintenance.Unlock()
	// Announce the guard first. A vacuum that misses it then makes one of the checks fail, or else
	// looks for it again before it publishes its result (I8, I14).
	grant := m.guards.Request(csn)
	if !m.touchDirectory(grant, owner, csn) {
		grant.Refuse()
		m.tally.Add(counter.TooOld, 1)
		return core.Guard{}, core.ErrTooOld
	}
	return grant.Guard(snap), nil
}

// touchDirectory installs a copy of the directory that records the new guard. It fails if a horizon (I8), a compaction
// (I14) or a prune (I19) has passed csn. Dropped is exact, but the other two checks also fail for protected snapshots.
func (m *Manager) touchDirectory(grant guards.Grant, owner core.Xid, csn uint64) bool {
	for {
		d := m.afterDeferredPrune()
		if d.Dropped() > csn {
			return false
		}
		// PrunedSince reads the log for each new rule, which costs more than a search for an older guard.
		shared := len(d.Prunes().Rules()) > 0 && m.protects(owner, csn)
		if !shared && (m.passed.Load() > csn || m.log.PrunedSince(csn)) && !m.protects(owner, csn) {
			return false
		}
		next := *d.Prunes()
		if next.Granted = grant; m.log.SwapPrunes(d, &next) {
			grant.Complete()
			return true
		}
	}
}

// protects reports whether a live guard or an active owner has a snapshot at csn or below. That snapshot has held back
// horizons and sweeps so far, and the caller's grant continues that. For example, guard A is at CSN 10, a deferred prune
// has run at 12, and a reader shares A's snapshot while A is released:
//
//   - A horizon or a compaction that misses A reads the guards of RetainSnapshot afterwards. It finds the grant, which
//     was announced before this scan found A.
//   - If A's Release runs another deferred prune, it replaces the directory. The caller loaded that before this scan,
//     so its CAS fails. The next scan misses A, and the call is refused.
//
// The snapshot's own owner is only a shortcut, because [core.Snapshot.WithOwner] may have replaced it.
func (m *Manager) protects(owner core.Xid, csn uint64) bool {
	if m.guards.OldestLive(0) <= csn {
		return true
	}
	if m.guards.OldestOwned(0) > csn {
		return false
	}
	// That slot may outlast its owner for a moment, and the contract requires a refusal once the owner has finished.
	active := func(x core.Xid) bool { return m.Status(x) == core.Active }
	return active(owner) || m.guards.Owners().AnyUpTo(csn, active)
}
