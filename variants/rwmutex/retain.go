package rwmutex

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
)

// A guard holds the horizon back for one snapshot.
//
// What it holds back is the smallest Xid that its snapshot hides and that has
// committed since. Let F(at) be that Xid for a snapshot of the instant at. A
// later snapshot hides no more than an earlier one, so F does not decrease, and
// of all guards only the one with the smallest at counts.
//
// F of that guard is found by a walk over what its snapshot hides, ascending:
// first what was active, then everything from its bound on. An aborted
// candidate is passed for good (I5); a committed one is the answer for good;
// the first one that is still active ends the walk, for the horizon is not
// above it anyway. No horizon that was answered has passed a live guard, so a
// walk skips what is below the largest: the next guard does not repeat it, and
// OldestRequired passes each aborted Xid once, however many guards there are.
type guard ledger.Guard[walk]

// A walk is what a guard's snapshot hides.
type walk struct {
	m    *Manager // never changes, so Release may read it without the lock
	view *view    // what this lists as active, if it is not nil
	rest core.Xid // then everything from here on

	token uint64 // advances at each release, because guards are reused
}

// floor returns the smallest Xid in [from, limit) that the guard hides and that has
// committed since, or limit. Nothing below limit is active.
func (w *walk) floor(s *state, from, limit core.Xid) core.Xid {
	if w.view != nil {
		i, _ := ledger.Find(w.view.active, from)
		for _, x := range w.view.active[i:] {
			if x >= limit || !s.passes(x) {
				return min(x, limit)
			}
		}
	}
	for x := max(w.rest, from); x < limit; x = s.aborts.Skip(x) {
		if !s.passes(x) {
			return x
		}
	}
	return limit
}

// passes reports whether x, which has finished, had aborted.
func (s *state) passes(x core.Xid) bool {
	ok := s.aborts.Has(x)
	if invariants.Enabled && s.active.Has(x) {
		panic("rwmutex: the xid at which a snapshot holds the horizon is active")
	}
	return ok
}

// walkOf returns what snap hides. The walk has no manager unless one of this package took snap.
func walkOf(snap *core.Snapshot) walk {
	v, _, low, high, _ := snap.Parts()
	w := walk{rest: low}
	switch v := v.(type) {
	case *view:
		w.m, w.view, w.rest = v.m, v, v.high
	case *solid:
		w.m = (*Manager)(v)
	case *idle:
		w.m, w.rest = (*Manager)(v), high
	}
	return w
}

// guarding returns the guard, not registered yet, of a snapshot that m took, or
// nil. It needs the lock for writing.
func (m *Manager) guarding(snap core.Snapshot) *ledger.Guard[walk] {
	_, _, _, _, at := snap.Parts()
	w := walkOf(&snap)
	if w.m != m {
		return nil
	}
	g := m.state.Write().spares.Take()
	if g == nil {
		return &ledger.Guard[walk]{At: at, State: w}
	}
	g.At, g.State.view, g.State.rest = at, w.view, w.rest
	return g
}

// Retain implements [core.Retainer]. It costs as much as Snapshot, but takes the
// write lock.
func (m *Manager) Retain(self core.Xid) core.Guard {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state.Write()
	snap := m.capture(s, self)
	return s.register(m.guarding(snap), snap)
}

// RetainSnapshot implements [core.Retainer]. It succeeds in O(log guards) if a snapshot at least as old as s is
// protected. Otherwise it fails exactly if a returned horizon has passed s, or an xid was pruned after s and before
// every protected snapshot. It then also scans the aborted Xids that are invisible to s, consecutive ones 64 at a time.
func (m *Manager) RetainSnapshot(snap core.Snapshot) (core.Guard, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s, g := m.state.Write(), m.guarding(snap)
	switch {
	case g == nil:
		return core.Guard{}, core.ErrForeign
	case s.protectedSince() <= g.At: // nothing has passed it (I5, I6)
	case s.lostSince(g.At) || s.passed(g):
		return core.Guard{}, core.ErrTooOld
	}
	return s.register(g, snap), nil
}

// lostSince reports whether an Xid was pruned after the instant at, and no protected snapshot keeps it in aborts (I6).
// It needs the lock for writing.
func (s *state) lostSince(at uint64) bool {
	s.aborts.Drop(s.protectedSince()) // what was kept for a transaction that has finished
	return s.aborts.LostSince(at)
}

// passed reports whether a horizon that was answered is above something that g
// would protect. Nothing below such a horizon is active (I4).
func (s *state) passed(g *ledger.Guard[walk]) bool {
	return g.State.floor(s, core.None, s.answered) < s.answered
}

// register needs the lock for writing.
func (s *state) register(g *ledger.Guard[walk], snap core.Snapshot) core.Guard {
	s.guards.Insert(g)
	return core.NewGuard(snap, (*guard)(g), g.State.token)
}

// Release implements [core.Holder]: O(1), unless it sets a prune free.
func (g *guard) Release(token uint64) bool {
	m := g.State.m
	m.mu.Lock()
	defer m.mu.Unlock()
	return g.release(token)
}

// Live implements [core.LiveHolder] under the read lock, because an atomic token would slow every Release.
func (g *guard) Live(token uint64) bool {
	m := g.State.m
	m.mu.RLock()
	defer m.mu.RUnlock()
	return token == g.State.token
}

// release needs the lock for writing.
func (g *guard) release(token uint64) bool {
	s := g.State.m.state.Write()
	if token != g.State.token {
		return false
	}
	s.guards.Remove((*ledger.Guard[walk])(g))
	g.State.view, g.State.token = nil, token+1
	s.spares.Put((*ledger.Guard[walk])(g))
	since := s.guards.Since()
	if ready := s.deferred.Take(since); len(ready) > 0 {
		s.forget(ready)
	}
	if s.aborts.Stale() {
		s.aborts.Drop(s.protectedSince())
	}
	return true
}

// protectedSince returns the instant of the oldest guard or snapshot of an active transaction, or one after everything.
// It needs the lock for writing.
func (s *state) protectedSince() uint64 { return min(s.guards.Since(), s.owners.Since(s.active.Has)) }

// OldestRequired implements [core.Retainer]. It returns the exact horizon, in O(1)
// amortised (see [guard]). It takes the write lock to record the result.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state.Write()
	h := s.answer()
	return h, h < s.next
}

// answer needs the lock for writing.
func (s *state) answer() core.Xid {
	h := s.next
	if s.active.Len() > 0 {
		h = s.active.Min()
	}
	if x, ok := s.pins.Oldest(); ok {
		h = min(h, x)
	}
	if o := s.owners.Oldest(s.active.Has); o != nil && o.At < s.guards.Since() {
		h = o.State.floor(s, s.answered, h)
	} else if g := s.guards.Oldest(); g != nil {
		h = g.State.floor(s, s.answered, h)
	}
	s.answered = max(s.answered, h)
	return h
}

// PruneAborted implements [core.Pruner] in O(log n) amortised for each abort. If a
// guard defers the prune, the call is queued, which takes 16 bytes.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state.Write()
	s.now++
	s.pruned = s.now
	p := ledger.Prune{Below: below, At: s.now}
	if s.guards.Oldest() != nil { // every live guard is older
		s.deferred = append(s.deferred, p)
		return 0
	}
	return s.forget([]ledger.Prune{p})
}

// forget needs the lock for writing.
func (s *state) forget(prunes []ledger.Prune) int {
	s.now++
	since := s.protectedSince()
	s.aborts.Drop(since) // what was kept for a transaction that has finished
	return s.aborts.Forget(prunes, s.now, &s.pins, since < s.now)
}
