package epoch

import (
	"slices"

	"xidlab/internal/sync/atomic"
)

// guards is the table of slots. It starts with one slot for each place, doubles when
// it is crowded, and shrinks when it is mostly free. A change installs a new slice.
//
// A goroutine looks for a free slot from where the last one was found at its place,
// most likely on the same processor (next fit: Knuth, The Art of Computer Programming,
// vol. 1, 2.5). So goroutines tend to keep to their own cache lines. The table doubles
// after half of its slots were tried in vain, which makes a search O(1), amortised.
//
// A slot leaves the table only after it was closed, by a compare-and-swap from free.
// So a slot that is held is in every table from then until its release (I7).
type guards struct {
	table     atomic.Pointer[[]*slot]
	places    []guardPlace
	quiet     atomic.Bool // set by a prune, cleared by the next Retain; see Manager.blocked
	placement placement
	clock     *clock
	_         [80]byte
	index     guardIndex
}

type guardPlace struct {
	last     atomic.Pointer[slot]
	position atomic.Uint64 // of last in the table; a hint
	_        [112]byte
}

func (g *guards) init(m *Manager, places int) {
	table := withSlots(m, nil, places)
	g.table.Store(table)
	g.places, g.clock = make([]guardPlace, places), &m.clock
	for i, s := range *table {
		g.places[i].last.Store(s)
		g.places[i].position.Store(uint64(i))
	}
}

// withSlots returns a copy of table with n more slots. Each is an allocation of its
// own, so that a guard that outlives a burst keeps no other slot.
func withSlots(m *Manager, table []*slot, n int) *[]*slot {
	table = slices.Grow(slices.Clip(table), n)
	for range n {
		table = append(table, &slot{m: m})
	}
	return &table
}

func (g *guards) slots() []*slot { return *g.table.Load() }

// made returns how many slots there are.
func (g *guards) made() uint64 { return uint64(len(g.slots())) }

// grown reports whether a table is larger than the first one.
func (g *guards) grown(table []*slot) bool { return len(table) > len(g.places) }

// acquire returns a slot that is setting in. Lock-free: a search fails only if other
// threads took the slots.
func (g *guards) acquire() *slot {
	place := g.place()
	if s := place.last.Load(); s.take() {
		return s
	}
	return g.search(place)
}

func (g *guards) place() *guardPlace { return &g.places[g.placement.index(len(g.places))] }

// search is the slow path of acquire.
func (g *guards) search(place *guardPlace) *slot {
	i := int(place.position.Load())
	for {
		table := g.table.Load()
		n := len(*table)
		for range max(min(n, 4*len(g.places)), n/2) {
			if i++; i >= n {
				i = 0
			}
			if s := (*table)[i]; s.take() {
				place.last.Store(s)
				place.position.Store(uint64(i))
				return s
			}
		}
		g.grow(table)
		i = n - 1
	}
}

// grow doubles the table, unless another thread has replaced it.
func (g *guards) grow(table *[]*slot) {
	if g.table.Load() == table {
		g.table.CompareAndSwap(table, withSlots((*table)[0].m, *table, len(*table)))
	}
}

// shrink drops the free slots after the first keep. If the table grows meanwhile, they
// stay in it, closed, until the next call.
func (g *guards) shrink(keep int) {
	table := g.table.Load()
	var kept []*slot
	for _, s := range *table {
		if len(kept) >= keep {
			s.number.CompareAndSwap(free, closed)
		}
		if s.number.Load() != closed {
			kept = append(kept, s)
		}
	}
	g.table.CompareAndSwap(table, &kept)
}

// oldest returns the smallest announced number, or limit if none is smaller. The
// clock must have reached limit before the call (I7). It never waits: beside another
// user of the index it returns 0, as it does beside a slot that is setting in.
func (g *guards) oldest(limit uint64) uint64 {
	table := g.slots()
	if g.grown(table) {
		if !g.index.mu.TryLock() {
			return 0
		}
		n, ok := g.indexed((*slot).announced)
		g.index.mu.Unlock()
		if ok {
			return min(limit, n)
		}
		table = g.slots()
	}
	for _, s := range table {
		if n := s.number.Load(); n != free {
			limit = min(limit, s.protects(n))
		}
	}
	return limit
}

// guarded reports whether a guard lives that was captured at or below number. It may
// miss one that takes its slot during the call.
func (m *Manager) guarded(number uint64) bool {
	g := &m.guards
	table := g.slots()
	if g.grown(table) {
		g.index.mu.Lock()
		n, ok := g.indexed((*slot).live)
		g.index.mu.Unlock()
		if ok {
			return n <= number
		}
		table = g.slots()
	}
	for _, s := range table {
		if s.live() <= number {
			return true
		}
	}
	return false
}
