package epoch

import (
	"cmp"
	"slices"

	"xidlab/internal/sync/atomic"
)

// A guardIndex finds the oldest guard in a table that has grown, without a scan, without a
// lock, and at no cost to Retain and Release.
//
// A rebuild reads the clock, then lists the guards up to that CSN, oldest first. A Retain that
// it misses captures at that CSN or above. So the first entry whose guard is still there is
// the oldest Retain (I15). That holds for every listing at any later time, so threads may
// rebuild at once and publish in any order. The index is rebuilt when all its guards have
// ended, and these pay for it: O(log n) a guard, amortised.
//
// Only RetainSnapshot can add a guard that is older than a listing. Its guards are all kept in
// a persistent heap.
type guardIndex struct {
	listing  atomic.Pointer[guardListing]
	retained atomic.Pointer[guardHeap] // only the holder of the turn adds to it
}

// A guardEntry is a guard: its announcement and its slot.
type guardEntry struct {
	word uint64
	slot *slot
}

func (e guardEntry) gone() bool { return e.slot.number.Load() != e.word }

// protects returns the guard's CSN, or never if it has left the scope.
func (e guardEntry) protects(scope guardScope) uint64 {
	if e.gone() {
		return never
	}
	return e.slot.protects(e.word, scope)
}

type guardListing struct {
	entries []guardEntry  // ascending
	skip    atomic.Uint64 // so many of the first are gone
}

// first returns the CSN of the first entry in the scope, or never. l may be nil.
func (l *guardListing) first(scope guardScope) uint64 {
	if l == nil {
		return never
	}
	from := l.skip.Load()
	i := from
	for i < uint64(len(l.entries)) && l.entries[i].gone() {
		i++
	}
	if i != from {
		l.skip.Store(i)
	}
	for _, e := range l.entries[i:] {
		if n := e.protects(scope); n != never {
			return n
		}
	}
	return never
}

// indexed is guards.first for a table that has grown, without RetainSnapshot's guards.
func (g *guards) indexed(scope guardScope) uint64 {
	if n := g.index.listing.Load().first(scope); n != never {
		return n
	}
	return g.rebuild(scope)
}

// rebuild lists the guards, and returns the smallest CSN in the scope, or never.
func (g *guards) rebuild(scope guardScope) uint64 {
	built := g.clock.now() // I15: the clock before the table and the slots
	table := g.slots()
	var entries []guardEntry
	oldest, held := uint64(never), 0
	for _, s := range table {
		n := s.inspect(built)
		if n&stateMask != 0 {
			held++
		}
		if s.protects(n, forHorizon) <= built {
			entries = append(entries, guardEntry{n, s})
		}
		oldest = min(oldest, s.protects(n, scope))
	}
	if entries != nil {
		slices.SortFunc(entries, func(a, b guardEntry) int { return cmp.Compare(a.word, b.word) })
		g.index.listing.Store(&guardListing{entries: entries})
	}
	g.review(table, held)
	return oldest
}

// retain announces a guard of RetainSnapshot in its claimed slot, and adds it to the heap. Caller
// has the turn.
func (g *guards) retain(e guardEntry) {
	// Before the announcement, which may equal that of the slot's last guard.
	h := g.index.retained.Load().from(forHorizon)
	if h.len() > 2*len(g.slots()) { // most of the entries have ended, below an old one
		h = h.filtered(map[*slot]bool{})
	}
	e.slot.number.Store(e.word)
	g.index.retained.Store(h.merge(&guardHeap{guardEntry: e, size: 1}))
}

// oldestRetained returns the smallest CSN in the scope of a guard of RetainSnapshot, or never.
func (g *guards) oldestRetained(scope guardScope) uint64 {
	for {
		h := g.index.retained.Load()
		rest := h.from(forHorizon)
		if rest != h && !g.index.retained.CompareAndSwap(h, rest) {
			continue // a guard that is gone may have handed its CSN over to a new one
		}
		if scope == forPrune {
			rest = rest.from(forPrune)
		}
		if rest == nil {
			return never
		}
		return rest.word >> stateBits
	}
}

// A guardHeap is an immutable min-heap of guards: a weight-biased leftist tree (Cho and Sahni,
// 1998). The nil heap is empty.
type guardHeap struct {
	guardEntry
	left, right *guardHeap // right is not the larger one
	size        int
}

func (h *guardHeap) len() int {
	if h == nil {
		return 0
	}
	return h.size
}

// merge returns the entries of both heaps, in O(log n).
func (h *guardHeap) merge(with *guardHeap) *guardHeap {
	if h == nil || with == nil {
		return cmp.Or(h, with)
	}
	if with.word < h.word {
		h, with = with, h
	}
	left, right := h.left, h.right.merge(with)
	if left.len() < right.len() {
		left, right = right, left
	}
	return &guardHeap{h.guardEntry, left, right, h.size + with.size}
}

// from returns h without the entries before the first that is in the scope.
func (h *guardHeap) from(scope guardScope) *guardHeap {
	for h != nil && h.protects(scope) == never {
		h = h.left.merge(h.right)
	}
	return h
}

// filtered returns h without the guards that are gone, and with one entry for each slot not in seen.
func (h *guardHeap) filtered(seen map[*slot]bool) *guardHeap {
	if h == nil {
		return nil
	}
	rest := h.left.filtered(seen).merge(h.right.filtered(seen))
	if h.gone() || seen[h.slot] {
		return rest
	}
	seen[h.slot] = true
	return rest.merge(&guardHeap{guardEntry: h.guardEntry, size: 1})
}
