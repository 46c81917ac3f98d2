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
// when one pass over it finds three quarters of the slots held. So a slot costs at most four
// probes, amortised, however full the table is.
//
// A slot leaves the table only after it was closed, by a compare-and-swap from free.
// So a slot that is held is in every table from then until its release (I7).
type guards struct {
	table     atomic.Pointer[[]*slot]
	places    []guardPlace
	activity  activity
	placement placement
	clock     *clock
	_         [80]byte
	index     guardIndex
	credit    atomic.Int64 // until the next count of the held slots, see age
	wasted    atomic.Int64 // slots read by consecutive counts that found the table mostly free
}

type guardPlace struct {
	last     atomic.Pointer[slot]
	position atomic.Uint64 // where the last search ended; in the high half, the misses of its pass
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
	added := table != nil
	table = slices.Grow(slices.Clip(table), n)
	for range n {
		table = append(table, &slot{m: m, added: added})
	}
	return &table
}

func (g *guards) slots() []*slot { return *g.table.Load() }

// made returns how many slots there are.
func (g *guards) made() uint64 { return uint64(len(g.slots())) }

// grown reports whether a table is larger than the first one.
func (g *guards) grown(table []*slot) bool { return len(table) > len(g.places) }

// acquire returns a claimed slot. Lock-free: a search fails only if other
// threads took the slots.
func (g *guards) acquire() *slot {
	place := g.place()
	if s := place.last.Load(); s.take() {
		return s
	}
	return g.search(place)
}

func (g *guards) place() *guardPlace { return &g.places[g.placement.index(len(g.places))] }

// offer makes s, which the caller has just freed, the first slot that its next Retain tries. In a
// large table that saves a search, whose probes miss the cache.
func (g *guards) offer(s *slot) {
	if place := g.place(); place.last.Load() != s {
		place.last.Store(s)
	}
}

// search is the slow path of acquire.
func (g *guards) search(place *guardPlace) *slot {
	hint := place.position.Load()
	i, misses := int(uint32(hint)), int(hint>>32)
	for {
		table := g.table.Load()
		n := len(*table)
		for ; i >= n || misses < n-n/4; misses++ {
			if i++; i >= n {
				i, misses = 0, 0
			}
			if s := (*table)[i]; s.take() {
				place.last.Store(s)
				place.position.Store(uint64(misses)<<32 | uint64(i))
				return s
			}
		}
		g.grow(table)
		i, misses = n-1, 0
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

// A table is mostly free if less than one in sparse of its slots is held.
const sparse = 8

// review shrinks the table if it has been found mostly free for long enough.
func (g *guards) review(table []*slot, held int) {
	g.credit.Store(int64(len(table)))
	if held*sparse >= len(table) {
		g.wasted.Store(0)
	} else if g.wasted.Add(int64(len(table))) > shrinkAfter {
		g.wasted.Store(0)
		g.shrink(max(len(g.places), 2*held))
		g.index.listing.Store(nil) // it would keep the dropped slots
	}
}

// age pays for reading so many slots, and counts the held ones when it has paid for all. So a
// table also shrinks behind an old guard, or if nobody asks for a horizon.
func (g *guards) age(slots int64) {
	table := g.slots()
	if !g.grown(table) || g.credit.Add(-slots) > 0 {
		return
	}
	held := 0
	for _, s := range table {
		if s.number.Load()&stateMask != 0 {
			held++
		}
	}
	g.review(table, held)
}

// oldest returns the smallest CSN of a guard, or limit if none is smaller. The clock must have
// reached limit before the call (I7).
func (g *guards) oldest(limit uint64) uint64 { return min(limit, g.first(limit, forHorizon)) }

// first returns the smallest CSN of a guard in the scope, or never. A Retain that it misses
// captures at bound or above, which the clock must have reached before the call (I7).
func (g *guards) first(bound uint64, scope guardScope) uint64 {
	n := uint64(never)
	if table := g.slots(); g.grown(table) {
		n = g.indexed(scope)
	} else {
		for _, s := range table {
			if s.number.Load() != free {
				n = min(n, s.protects(s.inspect(bound), scope))
			}
		}
	}
	// After the slots: RetainSnapshot can hand a CSN over to a slot that was read already.
	return min(n, g.oldestRetained(scope))
}
