package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A slot announces the number that one guard protects. Slots lie on lines of
// their own and are never freed, only used again.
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
	chunk  *chunk
	next   *slot         // in its chunk, or nil
	number atomic.Uint64 // free, settingIn, or the number of the guard that holds it, doubled, and the parity of uses
	uses   atomic.Uint64 // guards that have ended here: the name of the next one
	_      [88]byte
}

const (
	free      = 0
	settingIn = 1 // held by a guard that has not captured yet; protects everything
)

// take makes s, if it is free, the caller's: setting in.
func (s *slot) take() bool {
	return s.number.Load() == free && s.number.CompareAndSwap(free, settingIn)
}

// ended reports whether the guard has that announced n in s, as far as a prune is
// concerned. n was loaded before. Once the next guard has ended too the parity is n's
// again, but the number is not: that guard was captured after the prune's fence.
func (s *slot) ended(n uint64) bool { return (n^s.uses.Load())&1 != 0 || s.number.Load() != n }

// guards is a list of chunks of slots that only grows: each has as many slots as all
// before it.
//
// A goroutine looks for a free slot from where the last one was found that went by
// its place, most likely on the same processor (next fit: Knuth, The Art of Computer
// Programming, vol. 1, 2.5). So goroutines tend to keep to slots, and lines, of their
// own. If half of the slots are tried in vain there are too few, and a chunk is added:
// so a slot is found after O(1) trials, amortised, and at most four times as many are
// made, or so, as are held at a time.
type guards struct {
	first  chunk
	places []guardPlace
}

type chunk struct {
	slots []slot
	next  atomic.Pointer[chunk]
}

type guardPlace struct {
	last atomic.Pointer[slot]
	_    [120]byte
}

func (g *guards) init(m *Manager) {
	g.first.init(m, slotsPerChunk)
	g.places = make([]guardPlace, slotsPerChunk)
	for i := range g.places {
		g.places[i].last.Store(&g.first.slots[i])
	}
}

func (c *chunk) init(m *Manager, n uint64) {
	c.slots = make([]slot, n)
	for i := range c.slots {
		s := &c.slots[i]
		s.m, s.chunk = m, c
		if i > 0 {
			c.slots[i-1].next = s
		}
	}
}

// acquire returns a slot that is setting in. Lock-free: that it finds none, for as
// long as there are slots, means that others did.
func (g *guards) acquire() *slot {
	place := &g.places[sync.Local(len(g.places))].last
	if s := place.Load(); s.take() {
		return s
	}
	return g.search(place)
}

// search is the rest of acquire.
func (g *guards) search(place *atomic.Pointer[slot]) *slot {
	s := place.Load()
	for {
		made := g.made()
		for range max(min(made, 4*slotsPerChunk), made/2) {
			if s = g.after(s); s.take() {
				place.Store(s)
				return s
			}
		}
		s = g.grow(s.m, made)
	}
}

// after returns the slot after s, of all of them in a circle.
func (g *guards) after(s *slot) *slot {
	if s.next != nil {
		return s.next
	}
	if c := s.chunk.next.Load(); c != nil {
		return &c.slots[0]
	}
	return &g.first.slots[0]
}

// grow adds a chunk to so many slots, unless somebody else has, and returns the last
// of these.
func (g *guards) grow(m *Manager, made uint64) *slot {
	c := &g.first
	for n := uint64(len(c.slots)); n < made; n += uint64(len(c.slots)) {
		c = c.next.Load()
	}
	if c.next.Load() == nil {
		added := new(chunk)
		added.init(m, made)
		c.next.CompareAndSwap(nil, added)
	}
	return &c.slots[len(c.slots)-1]
}

// made returns how many slots there are.
func (g *guards) made() (n uint64) {
	for c := &g.first; c != nil; c = c.next.Load() {
		n += uint64(len(c.slots))
	}
	return n
}

// oldest returns the smallest announced number, or limit if none is smaller. It
// reads all slots.
func (g *guards) oldest(limit uint64) uint64 {
	for c := &g.first; c != nil; c = c.next.Load() {
		for i := range c.slots {
			s := &c.slots[i]
			if n := s.number.Load(); n != free {
				limit = min(limit, n>>1)
			}
		}
	}
	return limit
}

// ended returns how many guards have ended. It is no snapshot of that number, but
// if two calls return the same, none ended in between.
func (g *guards) ended() (n uint64) {
	for c := &g.first; c != nil; c = c.next.Load() {
		for i := range c.slots {
			n += c.slots[i].uses.Load()
		}
	}
	return n
}

// Retain holds a slot, captures, and announces: a compare-and-swap and a store
// beyond a Snapshot, on a line that is likely the caller's own. It allocates
// nothing, except when half of the slots are held. It never waits.
func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	// I7: the slot is held, at a number below every snapshot, before the
	// capture. The other way round a horizon could pass in between.
	s := m.guards.acquire()
	d, owner, high, at := m.instant(self)
	core.SetSnapshot(&g.Snapshot, d, owner, d.settled, high, at)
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
	if !s.uses.CompareAndSwap(token, token+1) {
		return false // it has ended before
	}
	// The guard ends before waiting is read; a prune that goes waiting says so
	// before it reads the slots once more. One of the two sees the other.
	if s.m.waiting.Load() {
		s.m.turn.Lock()
		s.m.pruneDeferred()
		s.m.turn.Unlock()
	}
	s.number.Store(free)
	return true
}
