// Package guards records the CSNs of registered snapshots, which the API calls guards. It
// guarantees that no vacuum passes a guard: [Table.Oldest] is at most the CSN of every guard that
// Retain has returned or will return, until that guard is released.
//
// The obvious way is to capture a snapshot and then publish its CSN. But a vacuum could run in
// between, find no guard, and remove versions that the snapshot needs. A lock around both steps
// would make all readers contend. So a guard takes three steps, in a Slot of its own:
//
//	I7  Retain claims a slot, captures its snapshot, and announces the CSN by a CAS of the claim.
//	    A vacuum reads the clock, and then the slots. If it finds a slot free, the next guard
//	    there is captured later, so at the vacuum's CSN or above. If it finds a claim, it pushes:
//	    it writes its CSN into the claim. The announcement then fails, and Retain captures again.
//	    If it finds an announcement, it stops at that CSN.
//
// Nobody waits, and a Retain that stalls before its announcement holds nothing back. This is
// epoch-based reclamation (Fraser 2004), with the commit clock as the epoch.
package guards

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
)

// A Slot holds one guard at a time, on its own cache line.
//
// Release has two steps. First it increments the counter of uses, which succeeds for only one copy of the guard: from
// then on prunes ignore the guard. Then it frees the slot: from then on horizons ignore the guard too. In between it
// runs the prunes that waited for the guard. So a thread that sees the horizon move also sees these prunes' effect.
// A session usually needs only one step; see [Lease].
type Slot struct {
	table *Table
	word  atomic.Uint64 // a state in the low bits, and a CSN above them
	uses  atomic.Uint64 // how many guards have ended here, which is also the next guard's token
	owner atomic.Uint64 // in a table of Owners: an xid, and a tag in bit 0
	added bool          // the slot is not part of the initial table
	_     [95]byte
}

// The values and states of a slot's word.
const (
	free      = 0
	closed    = 1 << stateBits // removed from the table, and never claimed again; larger multiples are parked
	Claimed   = 1              // a claim; its CSN is the last one that a vacuum pushed, or 0
	announced = 2              // bit 1: a guard, with its CSN; bit 0 is then the low bit of its token, not Claimed
	unwatched = 4              // bit 2, beside announced: a session's guard that no prune has counted; see Lease
	owned     = 8              // bit 3, beside announced: a transaction's snapshot, with a tag in bit 0; see Owners

	stateBits = 4
	stateMask = 1<<stateBits - 1
)

func announcement(csn, token uint64) uint64 { return csn<<stateBits | announced | token&1 }

// TryClaim claims s if it is free. Its word is then Claimed, until a vacuum pushes.
func (s *Slot) TryClaim() bool { return s.word.Load() == free && s.word.CompareAndSwap(free, Claimed) }

// Claim returns the word of a claimed slot, for the next call of Announce.
func (s *Slot) Claim() uint64 { return s.word.Load() }

// Token identifies the guard that has claimed s. It changes only when that guard ends.
func (s *Slot) Token() uint64 { return s.uses.Load() }

// Announce turns the claim into a guard at csn. It fails if a vacuum has pushed the claim (I7).
func (s *Slot) Announce(claim, csn, token uint64) bool {
	return s.word.CompareAndSwap(claim, announcement(csn, token))
}

// inspect returns the word of s. If it is a claim below the given CSN, inspect raises it to that CSN. The caller has read that
// CSN from the clock. So unless the word is an announcement, the slot's next guard has at least that CSN (I7). A parked
// slot has no room for a CSN, so inspect evicts it. It does the same if the slot's owner has finished.
func (s *Slot) inspect(now uint64) uint64 {
	for {
		w := s.word.Load()
		if isParked(w) || w&owned != 0 && s.abandoned(w) {
			if s.word.CompareAndSwap(w, free) {
				return free
			}
			continue
		}
		if w&stateMask != Claimed || w>>stateBits >= now || s.word.CompareAndSwap(w, now<<stateBits|Claimed) {
			return w
		}
	}
}

// ended reports whether the Release of the guard that announced w has begun. A later guard can announce the same word,
// so the method loads s.uses before and after the word, to get both values at one instant.
func (s *Slot) ended(w uint64) bool {
	if w&unwatched != 0 { // I20: if the CAS fails, the guard has ended or is watched already
		s.word.CompareAndSwap(w, w&^unwatched)
		w &^= unwatched
	}
	uses := s.uses.Load()
	return (w^uses)&1 != 0 || s.word.Load() != w || s.uses.Load() != uses
}

// A scope says which guards a search counts.
type scope bool

const (
	forHorizon scope = false // all that hold a slot
	forPrune   scope = true  // only those whose Release has not begun
)

// protects returns the CSN in the word w of s, or Never if w shows no guard in the scope.
func (s *Slot) protects(w uint64, scope scope) uint64 {
	if w&announced == 0 || scope == forPrune && s.ended(w) {
		return clock.Never
	}
	return w >> stateBits
}

// Release ends the guard with this token, and reports whether it was still live.
func (s *Slot) Release(token uint64) bool {
	t := s.table
	won := s.uses.CompareAndSwap(token, token+1)
	// Release ends its guard and then reads t.waiting; a prune sets t.waiting and then reads the slots. So one of them
	// sees the other. A repeated Release (won is false) must also not return before the prunes have run. It skips the test
	// of the slot's CSN, because the slot may hold another guard by now.
	waiting := t.waiting.Load()
	if waiting != 0 && (!won || s.word.Load()>>stateBits <= waiting) && !t.stillDeferred() {
		t.runDeferred(waiting)
	}
	if won {
		if s.word.Store(free); s.added {
			t.offer(s)
		}
	}
	if waiting != 0 && t.throttled.Load() { // the slot is free, so this wait holds nothing back
		t.awaitPrune()
	}
	return won
}

// Live implements [core.LiveHolder]. Release counts the use first, so the guard stops being live before it stops protecting.
func (s *Slot) Live(token uint64) bool { return s.uses.Load() == token }

// A Grant is the guard of a RetainSnapshot call. Horizons see it at once, but prunes ignore it
// until Complete, because the request may still be refused.
type Grant struct {
	slot  *Slot
	token uint64
}

// Request announces a guard at the CSN of an existing snapshot. I7 protects only new snapshots, so the caller must then
// check that no vacuum has passed csn. The caller holds the maintenance mutex.
func (t *Table) Request(csn uint64) Grant {
	place := t.Place()
	s := place.Slot()
	if !s.TryClaim() {
		s = t.Search(place)
	}
	token := s.Token() + 1 // the token is ahead of s.uses, so prunes treat this guard as ended until Complete
	t.addRetained(entry{announcement(csn, token), s})
	return Grant{s, token}
}

// Refuse withdraws g.
func (g Grant) Refuse() { g.slot.word.Store(free) }

// Complete makes prunes wait for g. It does nothing for the zero Grant, or if it is called again.
func (g Grant) Complete() {
	if g.slot != nil {
		g.slot.uses.CompareAndSwap(g.token-1, g.token)
	}
}

// Guard returns g as the guard of snap.
func (g Grant) Guard(snap core.Snapshot) core.Guard { return core.NewGuard(snap, g.slot, g.token) }
