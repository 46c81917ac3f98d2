package guards

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
)

// Owners records the first snapshot of each transaction that calls Snapshot. Its slots form a [Table] of their own,
// because prunes do not wait for them.
//
// Such a slot has no Release, so a commit does no more work. It names its owner instead, and counts as parked once that
// has finished: a vacuum evicts it, and the next snapshot may use its word as a claim (I7). For example:
//
//  1. Xid 7 announces CSN 10 in a slot, and then names itself there. A vacuum stops at 10.
//  2. Xid 7 commits at 11, and leaves the slot alone.
//  3. Xid 8 finds that the owner has finished, captures CSN 11, and replaces the announcement by one CAS.
//     If a vacuum has evicted the slot meanwhile, the CAS fails, and xid 8 claims a slot as Retain does.
//
// The word and the owner are two stores. Each has a tag that flips with every announcement, and they belong together
// only if their tags agree. In between, the slot counts as held.
//
//	I23 An announcement is replaced only after its owner has finished and the clock has passed its CSN.
//	    So no word recurs in a slot, and a late CAS cannot evict the next owner.
type Owners struct {
	table    Table
	finished Finished
}

// Finished reports whether x has finished, and every later snapshot has a CSN above csn. It may be late to do so.
type Finished func(x core.Xid, csn uint64) bool

// Owners returns the table of owners, or nil before OpenOwners.
func (t *Table) Owners() *Owners { return t.owners.Load() }

// OpenOwners creates the table of owners, unless it exists. Until then, a vacuum has no second table to scan.
func (t *Table) OpenOwners(finished Finished) *Owners {
	o := &Owners{finished: finished}
	o.table.of = o
	o.table.Init(t.clock, len(t.places), t.patience, t.placement, nil, nil)
	t.owners.CompareAndSwap(nil, o)
	return t.Owners()
}

// OldestOwned returns at most the CSN of every snapshot whose owner is active, or Never. The clock must have reached
// the given CSN before the call. A concurrent Snapshot that the scan misses gets at least that CSN (I7).
func (t *Table) OldestOwned(now uint64) uint64 {
	if o := t.Owners(); o != nil {
		return o.table.first(now, forHorizon)
	}
	return clock.Never
}

// Place returns the Place that the calling goroutine maps to.
func (o *Owners) Place() *Place { return o.table.Place() }

// Search claims a slot.
func (o *Owners) Search(place *Place) *Slot { return o.table.Search(place) }

// Len returns the number of slots. o may be nil.
func (o *Owners) Len() int {
	if o == nil {
		return 0
	}
	return o.table.Len()
}

// Owner returns the transaction that has last named itself in s. If that is active, s still protects its snapshots.
func (s *Slot) Owner() core.Xid { return core.Xid(s.owner.Load() >> 1) }

// Abandoned reports whether the owner of s has finished. Its announcement may then serve as a claim.
func (s *Slot) Abandoned() (claim uint64, ok bool) {
	claim = s.word.Load()
	return claim, s.abandoned(claim)
}

// Unclaim frees a slot that TryClaim or Search has claimed.
func (s *Slot) Unclaim() { s.word.Store(free) }

// abandoned reports whether w, which was loaded from s, is the announcement of an owner that has finished (I23). If the
// owner is already that of a later word, the answer does not matter, because a CAS from w fails.
func (s *Slot) abandoned(w uint64) bool {
	if w&owned == 0 {
		return false
	}
	owner := s.owner.Load() // after the word, so it is that of w, of its predecessor, or a later one
	return (w^owner)&1 == 0 && s.table.of.finished(core.Xid(owner>>1), w>>stateBits)
}

// Own turns the claim into the announcement of x's snapshot at csn. It fails if the claim was pushed or evicted (I7).
func (s *Slot) Own(claim, csn uint64, x core.Xid) bool {
	tag := ^s.owner.Load() & 1 // if the CAS succeeds, nobody has stored an owner since the claim
	if !s.word.CompareAndSwap(claim, announcement(csn, tag)|owned) {
		return false
	}
	s.owner.Store(uint64(x)<<1 | tag)
	return true
}
