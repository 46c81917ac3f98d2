package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A slot announces the number that one guard protects. Slots lie on lines of
// their own.
//
// A guard takes a slot that is free, captures, announces its number, and ends in two
// steps. First it is counted in uses, which only one Release of its copies can do:
// from then on it has ended for a prune. Then the slot is free, and from then on it
// has ended for a horizon. In between the Release sees to the prunes that wait for
// it: so whoever sees the horizon move on finds forgotten what the guard had kept.
//
// What tells an ended guard, whose slot is not free yet, from one that lives is the
// parity of uses, which is announced with the number. Whoever has loaded a number and
// then finds another parity, or another number, knows that this guard has ended since
// it was announced; and finds both the same if it has not.
type slot struct {
	m      *Manager
	number atomic.Uint64 // free, settingIn, closed, or the number of the guard that holds it, doubled, and the parity of uses
	uses   atomic.Uint64 // guards that have ended here: the name of the next one
	_      [104]byte
}

const (
	free      = 0
	settingIn = 1 // held by a guard that has not captured yet; protects everything
	closed    = 2 // dropped from the table, and never taken again
)

// take makes s, if it is free, the caller's: setting in.
func (s *slot) take() bool {
	return s.number.Load() == free && s.number.CompareAndSwap(free, settingIn)
}

// ended reports whether the guard has that announced n in s, as far as a prune is
// concerned. n was loaded before. Once the next guard has ended too the parity is n's
// again, but the number is not: that guard was captured after the prune's fence.
func (s *slot) ended(n uint64) bool { return (n^s.uses.Load())&1 != 0 || s.number.Load() != n }

// announced returns the CSN that s protects from a horizon: 0 while it is setting in,
// never if nobody holds it.
func (s *slot) announced() uint64 { return s.protects(s.number.Load()) }

// protects is announced, of a number that was loaded from s.
func (s *slot) protects(n uint64) uint64 {
	if n == free || n == closed {
		return never
	}
	return n >> 1
}

// live returns the CSN of the guard in s, or never if there is none that a prune has
// to wait for. It waits for a Retain that has not announced its CSN yet, but not for
// the slot's next guard.
func (s *slot) live() uint64 {
	n := s.number.Load()
	if n == settingIn {
		n = s.await()
	}
	if n == free || n == closed || s.ended(n) {
		return never
	}
	return n >> 1
}

// await returns the number of s once it is announced, or free if the guard has ended.
func (s *slot) await() uint64 {
	for uses := s.uses.Load(); s.uses.Load() == uses; sync.Yield() {
		if n := s.number.Load(); n != settingIn {
			return n
		}
	}
	return free
}

// Retain holds a slot, captures, and announces: a compare-and-swap and a store
// beyond a Snapshot, on a line that is likely the caller's own. It allocates
// nothing, except when half of the slots are held. It never waits.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	// I7: the slot is held, at a number below every snapshot, before the
	// capture. The other way round a horizon could pass in between.
	place := m.guards.place() // acquire, written out to save a call
	s := place.last.Load()
	if !s.take() {
		s = m.guards.search(place)
	}
	if m.guards.quiet.Load() { // after the slot, before the capture: see blocked
		m.guards.quiet.Store(false)
	}
	d, owner, low, high, at := m.instant(self)
	core.SetSnapshot(&g.Snapshot, d, owner, low, high, at)
	core.SetGuard(&g, s, s.announce(at))
	return g
}

// announce makes s, which is setting in, that of a guard at this number, and returns
// the guard's token.
func (s *slot) announce(at uint64) (token uint64) {
	token = s.uses.Load() // ours: it changes when this guard ends, and not before
	s.number.Store(at<<1 | token&1)
	return token
}

// RetainSnapshot announces the snapshot's number and then makes sure that no
// collector has missed it.
func (m *Manager) RetainSnapshot(snap core.Snapshot) (core.Guard, error) {
	v, _, _, _, at := snap.Parts()
	if d, ok := v.(*directory); !ok || d.m != m {
		return core.Guard{}, core.ErrForeign
	}
	m.turn.Lock() // no prune is under way
	defer m.turn.Unlock()
	s := m.guards.acquire()
	token := s.announce(at)
	m.guards.retained(s, at)
	if m.forgot.Load() > at || m.collapsed.Load() > at || !m.touchHorizon(at) {
		s.number.Store(free)
		m.count(refusals)
		return core.Guard{}, core.ErrTooOld
	}
	return core.NewGuard(snap, s, token), nil
}

// Release is a compare-and-swap and a store. It lets the prunes go on that wait for
// nobody else.
func (s *slot) Release(token uint64) bool {
	won := s.uses.CompareAndSwap(token, token+1)
	// The guard ends before waiting is read; a prune that goes waiting says so
	// before it reads the slots once more. One of the two sees the other. A
	// Release that has lost shows the guard's end too, so it does the same.
	if s.m.waiting.Load() {
		s.m.turn.Lock()
		s.m.pruneDeferred()
		s.m.turn.Unlock()
	}
	if won {
		s.number.Store(free)
	}
	return won
}
