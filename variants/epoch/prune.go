package epoch

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A prune decides, like a commit, at one number from when on a set of aborted
// xids counts as committed (I10). Its word is one of the log's: in progress
// with a bound, then forgotten with that number; or aborted, if a guard turned
// up that is older, and the condemned words are pardoned.
//
// The words of the set are condemned, by a mark or by a sweep, before the number is
// drawn. A reader at S >= the number that still saw "aborted" would otherwise say
// no, and then yes.
type prune struct{ word atomic.Uint64 }

// A deferral is a prune that waits for the guards announced at or below at. It
// covers what had aborted by then, below its bound.
type deferral struct {
	below core.Xid
	at    uint64
}

// PruneAborted walks the words below the bound, from the first that the last
// prune found unfinished or did not reach.
// Under a guard it is put on a list, which is 16 bytes a call.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.turn.Lock()
	defer m.turn.Unlock()
	forgotten, at, done := m.pruneNow(below)
	if !done {
		m.deferPrune(deferral{below, at})
	}
	return forgotten
}

// pruneNow prunes, if no guard lives. Otherwise the prune has to wait for those
// announced at or below at. It walks the words three times at most; a retry is O(1)
// after a reader's push, and reads the slots after a Retain. Caller has the turn.
func (m *Manager) pruneNow(below core.Xid) (forgotten int, at uint64, ok bool) {
	if at, blocked := m.blocked(); blocked {
		return 0, at, false
	}
	m.pruneDeferred() // the releases of those guards have forgotten this, not we
	r := m.roundUp(below)
	r.condemn(m.clock.fence())
	for ; ; r.startSweep() {
		w := r.prune.word.Load()
		at = m.clock.fence()
		if !m.guards.quiet.Load() { // a guard may have lived at the fence, the prune's instant
			m.waiting.Store(true) // its thread cannot cause another retry after its next Release
			if at, blocked := m.blocked(); blocked {
				r.pardon()
				r.end()
				return 0, at, false
			}
			continue
		}
		// What aborted before this fence is part of the prune. If more of it
		// turns up, it has been condemned after the fence: once more.
		if r.open && !r.sweeping && r.condemn(at) {
			continue
		}
		if r.execute(w, at) {
			break
		}
		// A later CSN needs no new walk once the set is closed or swept, only no guard.
		if (r.sweeping || !r.open) && r.overtake(at, &m.guards.quiet) {
			break
		}
	}
	if m.waiting.Load() {
		m.waiting.Store(false)
	}
	forgotten = r.forgotten()
	r.end()
	m.trim()
	return forgotten, at, true
}

// blocked reports whether a guard lives. If so, one was captured at or below the fence
// at, and its Release will take the turn. If not, no guard is captured for as long as
// guards.quiet stays set: a Retain takes its slot before the scan, or sees the flag.
//
// A retry means that a guard has ended. Once waiting is set, a Release waits for the
// caller, so each thread causes two retries at most. Caller has the turn.
func (m *Manager) blocked() (at uint64, blocked bool) {
	for {
		if !m.guards.quiet.Load() {
			m.guards.quiet.Store(true)
		}
		if !m.guarded(never - 1) {
			return 0, false
		}
		m.waiting.Store(true)
		at = m.clock.fence()
		if m.guarded(at) { // see slot.Release
			return at, true
		}
	}
}

// deferPrune makes d wait. Caller has the turn.
//
// An older deferral is not merged into d even if d covers more and waits for the
// same guards: a snapshot from between the two may be retained yet.
func (m *Manager) deferPrune(d deferral) {
	u := m.upkeep.Write()
	u.deferred = append(u.deferred, d)
}

// pruneDeferred lets the prunes go on whose guards have gone, all at one number:
// they are part of the releases of these. Caller has the turn.
func (m *Manager) pruneDeferred() {
	u := m.upkeep.Write()
	n := 0 // those of the first n: a guard in the way of one is in the way of all later ones
	for n < len(u.deferred) && !m.guarded(u.deferred[n].at) {
		n++
	}
	if n == 0 {
		return
	}
	ready := u.deferred[:n]
	u.deferred = u.deferred[n:]
	if len(u.deferred) <= n {
		u.deferred = append([]deferral(nil), u.deferred...) // frees the array
	}
	r := m.roundUp(0)
	for _, d := range undominated(ready) {
		r.below = d.below
		r.condemn(d.at)
	}
	for {
		w, at := r.prune.word.Load(), m.clock.fence()
		if r.execute(w, at) || r.overtake(at, nil) {
			break
		}
	}
	// Not before: a Release that sees that nothing waits any more returns, and
	// what its guard kept must have been forgotten by then.
	m.waiting.Store(len(u.deferred) > 0)
	forgotten := r.forgotten()
	r.end()
	if forgotten > 0 {
		m.trim()
	}
}

// undominated returns, in reverse, the deferrals of which no later one covers
// more. Bounds mostly grow, and then that is the last.
func undominated(ds []deferral) (kept []deferral) {
	for _, d := range slices.Backward(ds) {
		if len(kept) == 0 || d.below > kept[len(kept)-1].below {
			kept = append(kept, d)
		}
	}
	return kept
}

// never is the number of a prune that has not happened.
const never = 1<<64 - 1

// number returns the number at which p forgets what it has condemned, or never, as
// yet.
func (p *prune) number() uint64 {
	if w := word(p.word.Load()); w.tag() == forgotten {
		return w.number()
	}
	return never
}

// sentence returns the number at which x is forgotten, whose word w, loaded from c
// in s, is condemned; or never, and then it has made sure that it is above at. It
// reports ok = false if w has changed and has to be loaded again.
func (m *Manager) sentence(x core.Xid, s *segment, c *atomic.Uint64, w word, at uint64) (number uint64, ok bool) {
	p := m.prune.Load()
	if c == nil {
		p = s.outcome.condemnedBy(uint64(x) & (1<<m.shift - 1))
	} else if word(c.Load()) != w || m.prune.Load() != p {
		return 0, false
	}
	// p was the current prune when w was there, and the ones before have left no
	// condemned word: so it is p that has condemned it.
	return m.verdict(p, at)
}

// verdict is sentence, for what p has condemned.
func (m *Manager) verdict(p *prune, at uint64) (number uint64, ok bool) {
	switch v := word(p.word.Load()); {
	case v.tag() == forgotten:
		return v.number(), true
	case v.unfinished():
		return never, m.raise(&p.word, v, at)
	}
	return never, true // pardoned; if it is condemned again, then by a prune that draws above at
}
