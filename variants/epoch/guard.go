package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A slot announces the CSN that one guard protects. Each has its own cache line.
//
// # Retain
//
// A Retain claims a free slot, captures a snapshot, and announces its CSN by a
// compare-and-swap of the claim. A vacuum that finds a claim cannot know which CSN will
// follow. It neither waits nor assumes the worst: it pushes, as a reader pushes a commit.
// The announcement then fails, and the Retain captures again, at the vacuum's CSN or
// above (I7). So a Retain that stalls before its announcement holds nothing back.
//
// # Release
//
// A guard ends in two steps. First it is counted in uses, which only one Release of its
// copies can do: from then on it has ended for a prune. Then the slot is free, and from
// then on it has ended for a horizon. In between the Release runs the prunes that wait
// for it, so a thread that sees the horizon move also finds their aborts forgotten.
//
// The announcement holds the parity of uses. A thread that has loaded an announcement, and
// then finds another parity or another word, knows that this guard has ended.
type slot struct {
	m      *Manager
	number atomic.Uint64 // free, closed, a claim or an announcement
	uses   atomic.Uint64 // guards that have ended here: the name of the next one
	added  bool          // after the table was made
	_      [103]byte
}

// A slot's word is a state in the low bits and a CSN above them.
const (
	free      = 0
	closed    = 1 << stateBits // dropped from the table, and never taken again
	settingIn = 1              // a claim; its CSN is the last that was pushed
	announced = 2              // a guard; bit 0 is the parity of uses

	stateBits = 2
	stateMask = 1<<stateBits - 1
)

// announcement returns the word of a slot whose guard has this CSN and token.
func announcement(at, token uint64) uint64 { return at<<stateBits | announced | token&1 }

// take claims s, if it is free.
func (s *slot) take() bool {
	return s.number.Load() == free && s.number.CompareAndSwap(free, settingIn)
}

// inspect returns the word of s. If that is no announcement, the slot's next guard has a
// CSN of at least bound, which the clock must have reached before the call (I7).
func (s *slot) inspect(bound uint64) uint64 {
	for {
		n := s.number.Load()
		if n&stateMask != settingIn || n>>stateBits >= bound || s.number.CompareAndSwap(n, bound<<stateBits|settingIn) {
			return n
		}
	}
}

// ended reports whether the guard that announced n in s has ended for a prune. n was loaded
// before. Later guards of the slot can repeat n, so the word and uses must be of one instant.
func (s *slot) ended(n uint64) bool {
	uses := s.uses.Load()
	return (n^uses)&1 != 0 || s.number.Load() != n || s.uses.Load() != uses
}

// A guardScope says which guards a search counts.
type guardScope bool

const (
	forHorizon guardScope = false // all that hold a slot
	forPrune   guardScope = true  // only those whose Release has not begun
)

// protects returns the CSN of the guard whose word n was loaded from s, or never if there is
// none in the scope.
func (s *slot) protects(n uint64, scope guardScope) uint64 {
	if n&announced == 0 || scope == forPrune && s.ended(n) {
		return never
	}
	return n >> stateBits
}

// Retain costs two compare-and-swaps beyond a Snapshot, on a cache line that is likely the
// caller's own. It allocates nothing, except when the table of slots grows. Lock-free: a
// retry means that a vacuum has pushed.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	// I7: the claim precedes the capture, or a horizon could pass in between.
	place := m.guards.place() // acquire, written out to save a call
	s := place.last.Load()
	if !s.take() {
		s = m.guards.search(place)
	}
	token := s.uses.Load() // ours: it changes when this guard ends, and not before
	for claim := uint64(settingIn); ; claim = s.number.Load() {
		watched := m.guards.activity.reportCapture() // after the claim
		d, owner, low, high, at := m.instant(self)
		if s.number.CompareAndSwap(claim, announcement(at, token)) {
			if watched {
				m.guards.activity.announced.Store(true)
			}
			core.SetSnapshot(&g.Snapshot, d, owner, low, high, at)
			core.SetGuard(&g, s, token)
			return g
		}
	}
}

// RetainSnapshot announces the snapshot's CSN and then makes sure that no horizon,
// compaction or prune has missed it.
func (m *Manager) RetainSnapshot(snap core.Snapshot) (core.Guard, error) {
	v, _, _, _, at := snap.Parts()
	if d, ok := v.(*directory); !ok || d.m != m {
		return core.Guard{}, core.ErrForeign
	}
	m.turn.Lock()
	defer m.turn.Unlock()
	s := m.guards.acquire()
	token := s.uses.Load() + 1 // until it is granted, the guard counts as ended for a prune
	m.guards.retain(guardEntry{announcement(at, token), s})
	if !m.touchHorizon(at) || !m.grant(grant{s, token}, at) {
		s.number.Store(free)
		m.count(refusals)
		return core.Guard{}, core.ErrTooOld
	}
	return core.NewGuard(snap, s, token), nil
}

// A grant is the guard of a RetainSnapshot that has succeeded.
type grant struct {
	slot  *slot
	token uint64
}

// grant puts g into the directory, unless a compaction or a prune has passed its CSN at. One that
// has missed g cannot install its directory over the new copy without another look (I14, I19).
// Caller has the turn.
func (m *Manager) grant(g grant, at uint64) bool {
	for {
		d := m.afterDeferredPrune()
		if d.collapsed > at || m.forgotSince(at) {
			return false
		}
		next := new(*d)
		if next.prunes.granted = g; m.dir.CompareAndSwap(d, next) {
			g.complete()
			return true
		}
	}
}

// complete makes the guard count for a prune. A late call changes nothing, because uses only grows.
func (g grant) complete() {
	if g.slot != nil {
		g.slot.uses.CompareAndSwap(g.token-1, g.token)
	}
}

// Release is a compare-and-swap and a store. If the guard is the last that a deferred prune
// waits for, it also runs that prune, which takes no lock and reads no word of the log. With its slot
// free, it may wait for a PruneAborted that guards have made retry (see deferPrune).
func (s *slot) Release(token uint64) bool {
	m := s.m
	won := s.uses.CompareAndSwap(token, token+1)
	// The guard ends before waiting is read, and a prune sets waiting before it reads the
	// slots: one of the two sees the other. A Release that has lost shows the guard's end
	// too, and cannot read its CSN any more.
	waiting := m.waiting.Load()
	if waiting != 0 && (!won || s.number.Load()>>stateBits <= waiting) && !m.stillDeferred() {
		m.pruneDeferred(waiting)
	}
	if won {
		if s.number.Store(free); s.added {
			m.guards.offer(s)
		}
	}
	if waiting != 0 && m.throttled.Load() { // after the slot is free: to wait holds nothing back
		m.awaitPrune()
	}
	return won
}
