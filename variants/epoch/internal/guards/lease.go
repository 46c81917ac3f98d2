package guards

// A Lease keeps a slot for one session between its guards. A guard then costs two atomic updates instead of four.
//
// Release parks the slot instead of freeing it: it writes a word that only this lease uses. A parked slot counts as the
// claim of the session's next guard, so Retain only has to announce. Any thread may evict a parked slot, by a CAS to free.
// Scans do so instead of pushing the claim, which keeps I7. Searches do so too, so idle sessions occupy no slots. After an
// eviction the session claims a slot as a plain Retain does. Nobody can evict that claim, so Retain stays lock-free.
//
// The two steps of [Slot.Release] are needed only if a prune waits for the guard. So a session announces its guard as
// unwatched, and ends it by one CAS from that word to parked:
//
//	I20 A prune counts a guard only after it has cleared the guard's unwatched bit, by CAS. The
//	    session's CAS then fails, and it calls Slot.Release, which runs the prunes that are due.
type Lease struct {
	slot    *Slot
	parked  uint64 // the word of the slot while this lease has parked it
	word    uint64 // the announcement of the current guard, or 0
	token   uint64 // the slot's token; it cannot change until the lease loses the slot
	claimed bool   // the lease holds a claim that is not a parked slot
}

// NewLease returns a lease that has no slot yet.
func (t *Table) NewLease() Lease {
	return Lease{slot: t.Place().Slot(), parked: closed + t.leases.Add(1)<<stateBits}
}

// Held reports whether the lease has a guard.
func (l *Lease) Held() bool { return l.word != 0 }

// Claim returns the lease's claim for the next call of Announce. It claims a slot if the lease has lost its own.
func (l *Lease) Claim() uint64 {
	if l.slot.word.Load() == l.parked {
		return l.parked
	}
	return l.claimAgain()
}

func (l *Lease) claimAgain() uint64 {
	if l.claimed { // a vacuum has pushed the claim
		return l.slot.Claim()
	}
	if t := l.slot.table; !l.slot.TryClaim() {
		l.slot = t.Search(t.Place())
	}
	l.token, l.claimed = l.slot.Token(), true
	return Claimed
}

// Announce turns the claim into a guard at csn. It fails if the claim was pushed or evicted (I7).
func (l *Lease) Announce(claim, csn uint64) bool {
	w := announcement(csn, l.token) | unwatched
	if !l.slot.word.CompareAndSwap(claim, w) {
		return false
	}
	l.word, l.claimed = w, false
	return true
}

// Release ends the lease's guard.
func (l *Lease) Release() {
	s, w := l.slot, l.word
	if l.word = 0; !s.word.CompareAndSwap(w, l.parked) { // I20: a prune may be waiting for this guard
		s.Release(l.token)
	} else if s.table.throttled.Load() {
		s.table.awaitPrune()
	}
}

// isParked reports whether a lease has parked the slot whose word is w.
func isParked(w uint64) bool { return w&stateMask == 0 && w > closed }

// take replaces a free, parked or abandoned word by next, and reports whether it did.
func (s *Slot) take(next uint64) bool {
	w := s.word.Load()
	return (w == free || isParked(w) || w&owned != 0 && s.abandoned(w)) && s.word.CompareAndSwap(w, next)
}
