package guards

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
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
// only if their tags agree. In between, the slot counts as held, even if another thread finishes the owner. So a thread
// that stalls there holds its snapshot until it resumes, as one that stalls in Retain does.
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

// AnyUpTo reports whether a transaction for which active is true has a snapshot at csn or below. It scans the slots.
func (o *Owners) AnyUpTo(csn uint64, active func(core.Xid) bool) bool {
	return slices.ContainsFunc(o.table.all(), func(s *Slot) bool {
		t := s.Tenant()
		at, named := t.CSN()
		return named && at <= csn && active(t.Owner()) && s.word.Load() == t.word // I23: the owner is that of this word
	})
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

// A Tenant is the state of a slot in a table of Owners.
type Tenant struct{ word, owner uint64 }

// Tenant returns the state of s.
func (s *Slot) Tenant() Tenant { return s.tenant(s.word.Load()) }

// tenant loads the owner after the word w, so it is that of w, of its predecessor, or a later one. If it is a later one,
// a CAS from w fails.
func (s *Slot) tenant(w uint64) Tenant { return Tenant{w, s.owner.Load()} }

// Owner returns the transaction that has last named itself in the slot. If that is active, it is still protected.
func (t Tenant) Owner() core.Xid { return core.Xid(t.owner >> 1) }

// CSN returns the announced CSN, and whether the announcement is that of Owner.
func (t Tenant) CSN() (uint64, bool) {
	return t.word >> stateBits, t.word&owned != 0 && (t.word^t.owner)&1 == 0
}

// Claim returns the announcement, which serves as a claim once its owner has finished (I23).
func (t Tenant) Claim() uint64 { return t.word }

// Reclaim claims s if it is free or its owner has finished.
func (s *Slot) Reclaim() bool { return s.take(Claimed) }

// Unclaim frees a slot that Reclaim or Search has claimed.
func (s *Slot) Unclaim() { s.word.Store(free) }

// abandoned reports whether w, which was loaded from s, is the announcement of an owner that has finished (I23).
func (s *Slot) abandoned(w uint64) bool {
	if w&owned == 0 {
		return false
	}
	t := s.tenant(w)
	csn, ok := t.CSN()
	return ok && s.table.of.finished(t.Owner(), csn)
}

// Own turns the claim into the announcement of x's snapshot at csn. It fails if the claim was pushed or evicted (I7).
func (s *Slot) Own(claim, csn uint64, x core.Xid) bool {
	tag := ^s.owner.Load() & 1 // if the CAS succeeds, nobody has stored an owner since the claim
	if !s.word.CompareAndSwap(claim, announcement(csn, tag)|owned) {
		return false
	}
	atomic.StorePlain(&s.owner, uint64(x)<<1|tag) // until others see it, the tags differ
	return true
}
