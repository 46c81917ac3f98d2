package guards

import (
	"cmp"
	"slices"

	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
)

// An index finds the oldest guard in a table that has grown, without a lock and usually without a scan. Retain and
// Release do not update it.
//
// A rebuild reads the clock, and then makes a listing of the guards up to that CSN, oldest first. A concurrent Retain
// that the rebuild misses captures that CSN or a later one. Only RetainSnapshot can add an older guard. Hence:
//
//	I15 In any listing, the first entry that still holds its slot is the oldest guard of Retain.
//	    Every guard of RetainSnapshot is in the heap.
//
// So threads may rebuild concurrently and publish in any order. A listing is rebuilt when all its
// guards have ended, which costs O(log n) per guard, amortized.
type index struct {
	listing  atomic.Pointer[listing]
	retained atomic.Pointer[heap] // only the holder of the maintenance mutex adds to it
}

// An entry identifies a guard by its slot, and the word that it announced there.
type entry struct {
	word uint64
	slot *Slot
}

func (e entry) gone() bool {
	if e.word&owned != 0 {
		return e.slot.inspect(0) != e.word // I7: it evicts the slot if the owner has finished
	}
	return (e.slot.word.Load()^e.word)&^unwatched != 0
}

// protects returns the guard's CSN, or Never if the guard has left its slot or the scope does not count it.
func (e entry) protects(scope scope) uint64 {
	if e.gone() {
		return clock.Never
	}
	return e.slot.protects(e.word, scope)
}

type listing struct {
	entries []entry       // ascending by CSN
	skip    atomic.Uint64 // the number of leading entries that are known to be gone
}

// first returns the CSN of the first entry in the scope, or Never. l may be nil.
func (l *listing) first(scope scope) uint64 {
	if l == nil {
		return clock.Never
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
		if csn := e.protects(scope); csn != clock.Never {
			return csn
		}
	}
	return clock.Never
}

// indexed returns the smallest CSN of a guard of Retain in the scope, or Never.
func (t *Table) indexed(scope scope) uint64 {
	if csn := t.index.listing.Load().first(scope); csn != clock.Never {
		return csn
	}
	return t.rebuild(scope)
}

// rebuild publishes a new listing, and returns the smallest CSN in the scope, or Never.
func (t *Table) rebuild(scope scope) uint64 {
	now := t.clock.Now() // I15: read the clock before loading the table and its slots
	slots := t.all()
	var entries []entry
	oldest, held := uint64(clock.Never), 0
	for _, s := range slots {
		w := s.inspect(now)
		if w&stateMask != 0 {
			held++
		}
		if s.protects(w, forHorizon) <= now {
			entries = append(entries, entry{w, s})
		}
		oldest = min(oldest, s.protects(w, scope))
	}
	if entries != nil {
		slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.word, b.word) })
		t.index.listing.Store(&listing{entries: entries})
	}
	t.review(slots, held)
	return oldest
}

// addRetained announces a guard of RetainSnapshot in its claimed slot, and adds it to the heap.
func (t *Table) addRetained(e entry) {
	// Drop ended entries first: if the slot's previous guard had the same word, its entry would look live again.
	h := t.index.retained.Load().from(forHorizon)
	if h.len() > 2*t.Len() { // most entries have ended, but an old guard at the top keeps them in the heap
		h = h.filtered(map[*Slot]bool{})
	}
	e.slot.word.Store(e.word)
	t.index.retained.Store(h.merge(&heap{entry: e, size: 1}))
}

// OldestRetained returns the smallest CSN of a guard of RetainSnapshot, or Never.
func (t *Table) OldestRetained() uint64 {
	if t.index.retained.Load() == nil {
		return clock.Never
	}
	return t.firstRetained(forHorizon)
}

func (t *Table) firstRetained(scope scope) uint64 {
	for {
		h := t.index.retained.Load()
		rest := h.from(forHorizon)
		if rest != h && !t.index.retained.CompareAndSwap(h, rest) {
			continue // the heap has changed, and may now hold a copy of a guard that was just dropped
		}
		if scope == forPrune {
			rest = rest.from(forPrune)
		}
		if rest == nil {
			return clock.Never
		}
		return rest.word >> stateBits
	}
}

// A heap is an immutable min-heap of guards: a weight-biased leftist tree (Cho and Sahni, 1998). The nil heap is empty.
type heap struct {
	entry
	left, right *heap // left has at least as many entries as right
	size        int
}

func (h *heap) len() int {
	if h == nil {
		return 0
	}
	return h.size
}

// merge returns the union of two heaps, in O(log n).
func (h *heap) merge(with *heap) *heap {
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
	return &heap{h.entry, left, right, h.size + with.size}
}

// from pops entries until the top one is a guard that the given scope counts.
func (h *heap) from(scope scope) *heap {
	for h != nil && h.protects(scope) == clock.Never {
		h = h.left.merge(h.right)
	}
	return h
}

// filtered returns h without the guards that are gone, and with at most one entry per slot.
func (h *heap) filtered(seen map[*Slot]bool) *heap {
	if h == nil {
		return nil
	}
	rest := h.left.filtered(seen).merge(h.right.filtered(seen))
	if h.gone() || seen[h.slot] {
		return rest
	}
	seen[h.slot] = true
	return rest.merge(&heap{entry: h.entry, size: 1})
}
