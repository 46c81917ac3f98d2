package epoch

import "xidlab/internal/sync"

// A guardIndex finds the oldest guard in a table that has grown, without a scan and
// at no cost to Retain and Release.
//
// A rebuild reads the clock, then lists the slots that are held. A later Retain captures
// at that CSN or above, and RetainSnapshot adds its own entry. So every guard below that
// CSN has an entry whose key is not above its number (I15), and the first entry that is
// still right is the oldest guard.
//
// The index is rebuilt when it runs empty, and after as many uses as there are slots.
// A rebuild shrinks a table that is mostly free, so the guards that it lists pay for
// the next one: O(log n) a guard, amortised.
type guardIndex struct {
	mu    sync.Mutex
	state sync.Cell[indexState]
}

type indexState struct {
	entries guardHeap
	built   uint64 // the clock before the last rebuild
	credit  int    // uses left until the next
	wasted  int    // slots read by consecutive rebuilds that found the table mostly free
}

type guardEntry struct {
	key  uint64
	slot *slot
}

// A table is mostly free if less than one in sparse of its slots is held.
const sparse = 8

// indexed returns the smallest number that read finds in any slot, or false if the
// caller has to scan the table. Caller holds g.index.mu.
func (g *guards) indexed(read func(*slot) uint64) (uint64, bool) {
	x := g.index.state.Write()
	if x.credit--; x.credit > 0 {
		if n, ok := x.first(read); ok {
			return n, true
		}
	}
	g.rebuild(x)
	return x.first(read)
}

// first corrects or drops entries until the first one is right, and returns its number.
func (x *indexState) first(read func(*slot) uint64) (n uint64, ok bool) {
	ending := make([]guardEntry, 0, 4) // ended for a prune, but not yet for a horizon
	for !ok && len(x.entries) > 0 {
		e := x.entries[0]
		n = read(e.slot)
		switch {
		case n <= e.key:
			ok = true
		case n <= x.built:
			x.entries[0].key = n
			x.entries.down(0)
		default: // I15: a number above built says nothing of the guards without an entry
			x.entries.dropFirst()
			if e.slot.announced() <= x.built {
				ending = append(ending, e)
			}
		}
	}
	for _, e := range ending {
		x.entries.add(e)
	}
	return n, ok
}

// rebuild lists the slots that are held, and shrinks the table if they are few.
func (g *guards) rebuild(x *indexState) {
	x.built = g.clock.now() // I15: the clock before the table and the slots
	table := g.slots()
	x.entries, x.credit = x.entries[:0], len(table)
	held := 0
	for _, s := range table {
		n := s.announced()
		if n != never {
			held++
		}
		if n <= x.built {
			x.entries = append(x.entries, guardEntry{n, s})
		}
	}
	x.entries.init()
	if x.wasted += len(table); held*sparse >= len(table) {
		x.wasted = 0
	}
	if x.wasted > shrinkAfter {
		g.shrink(max(len(g.places), 2*held))
		*x = indexState{}
	}
	if !g.grown(table) {
		*x = indexState{} // RetainSnapshot does not keep the index of such a table
	}
}

// retained adds the entry of a slot in which RetainSnapshot has announced at (I15).
func (g *guards) retained(s *slot, at uint64) {
	if !g.grown(g.slots()) {
		return
	}
	g.index.mu.Lock()
	defer g.index.mu.Unlock()
	x := g.index.state.Write()
	// Without credit, the next use rebuilds the index.
	if x.credit--; x.credit > 0 && at < x.built {
		x.entries.add(guardEntry{at, s})
	}
}

// age counts as so many uses of the index, so that a table shrinks behind an old guard
// even if nobody asks for a horizon.
func (g *guards) age(uses int) {
	if g.grown(g.slots()) && g.index.mu.TryLock() {
		g.index.state.Write().credit -= uses
		g.index.mu.Unlock()
	}
}

// A guardHeap is a binary min-heap by key. It does not use container/heap, whose Push
// and Pop allocate for each entry.
type guardHeap []guardEntry

func (h guardHeap) init() {
	for i := len(h)/2 - 1; i >= 0; i-- {
		h.down(i)
	}
}

func (h guardHeap) down(i int) {
	for child := 2*i + 1; child < len(h); i, child = child, 2*child+1 {
		if child+1 < len(h) && h[child+1].key < h[child].key {
			child++
		}
		if h[i].key <= h[child].key {
			return
		}
		h[i], h[child] = h[child], h[i]
	}
}

func (h *guardHeap) add(e guardEntry) {
	*h = append(*h, e)
	for a, i := *h, len(*h)-1; a[i].key < a[(i-1)/2].key; i = (i - 1) / 2 {
		a[i], a[(i-1)/2] = a[(i-1)/2], a[i]
	}
}

func (h *guardHeap) dropFirst() {
	a, last := *h, len(*h)-1
	a[0], *h = a[last], a[:last]
	h.down(0)
}
