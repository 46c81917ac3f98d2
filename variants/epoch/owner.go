package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/guards"
	"xidlab/variants/epoch/internal/status"
)

// ownedSnapshot is the slow path of Snapshot for a transaction, whose first snapshot takes a slot in [guards.Owners].
// The later ones hide no more, so they only have to find out that there is a slot.
//
// Usually it is the last slot of the caller's place. Otherwise the transaction has searched for a slot, and noted that
// in the log. Only a transaction above the slot's last owner may take that slot without a note. So a long
// transaction cannot collect the slots that short ones leave behind.
func (m *Manager) ownedSnapshot(snap *core.Snapshot, self core.Xid, place *guards.Place) {
	s := place.Slot()
	switch tenant := s.Tenant(); {
	case tenant.Owner() == self || m.log.Current().IsOwner(self):
		d, owner, low, xmax, csn := m.snapshotParts(self)
		core.SetSnapshot(snap, d, owner, low, xmax, csn)
	case tenant.Owner() < self && s.Reclaim():
		m.own(snap, self, s)
	case m.own(snap, self, m.guards.Owners().Search(place)):
		m.log.Current().NoteOwner(self)
	}
}

// own takes a snapshot for self, and announces it in the slot that the caller has claimed. If self is not active, it
// frees the slot and reports false.
func (m *Manager) own(snap *core.Snapshot, self core.Xid, s *guards.Slot) bool {
	for claim := uint64(guards.Claimed); ; claim = s.Claim() {
		d, owner, low, xmax, csn := m.snapshotParts(self)
		if core.SetSnapshot(snap, d, owner, low, xmax, csn); owner == core.None {
			s.Unclaim()
			return false
		}
		if s.Own(claim, csn, owner) { // I7: fails if a vacuum has seen the claim, and may have passed csn
			return true
		}
	}
}

// finished is the [guards.Finished] of m. It does not push, because a late answer only delays a vacuum.
func (m *Manager) finished(x core.Xid, csn uint64) bool {
	_, _, w := m.log.Load(x)
	return !w.Unfinished() && m.clock.Now() > csn // a Snapshot that raced with the finish may have the same CSN
}

// finishedIn is finished for the usual case, in which s has the word of x. It may miss any other.
func (m *Manager) finishedIn(s *commitlog.Segment, x core.Xid, csn uint64) bool {
	if !s.Has(x) {
		return false
	}
	w := status.Word(m.log.Cell(s, x).Load())
	return w.CSN() > csn && !w.Unfinished() // I3; if the array was reused, x has finished too
}
