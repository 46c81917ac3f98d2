package mvcc

import (
	"iter"
	"maps"
	"slices"
)

// The slice of an index has at most maxDense slots, which bounds the time of one shrink. It shrinks only once it has
// minDense slots.
const (
	minDense = 32
	maxDense = 1 << 16
)

// An index finds the chains of one stripe. One run of rows that were inserted in the order of their ids
// is in a slice and needs no hashing. All others are in a map for each scope.
//
// The slice shrinks once most of its slots are empty. So it follows the rows of a queue, and a deleted row leaves nothing.
type index[V any] struct {
	// Slot i is for the id first + i*stripes. It is nil if that has no chain.
	dense   []*chain[V]
	first   uint64
	sparse  shrinkingMap[string, shrinkingMap[place, *chain[V]]] // by prefix; no inner map is empty
	stripes uint32
	used    uint32 // the slots that are not nil
}

// A shrinkingMap frees its memory as it loses entries, which a Go map does not. The zero value is empty.
type shrinkingMap[K comparable, E any] struct {
	entries map[K]E
	peak    int // the most entries that the Go map has had
}

func (m *shrinkingMap[K, E]) set(k K, e E) {
	if m.entries == nil {
		m.entries = map[K]E{}
	}
	m.entries[k] = e
	m.peak = max(m.peak, len(m.entries))
}

func (m *shrinkingMap[K, E]) delete(k K) {
	if delete(m.entries, k); beyondSlack(m.peak, len(m.entries)) > 0 {
		m.entries, m.peak = maps.Collect(maps.All(m.entries)), len(m.entries) // maps.Clone would keep the capacity
	}
}

// position returns the index in dense that is for p, if dense can have p. The index may be beyond its end.
func (x *index[V]) position(p place) (i uint64, ok bool) {
	return (p.id - x.first) / uint64(x.stripes), p.name == "" && p.id >= x.first
}

// place returns the place that the slot i is for.
func (x *index[V]) place(i int) place { return place{id: x.first + uint64(i)*uint64(x.stripes)} }

// slot returns the element of dense that is for p, or nil.
func (x *index[V]) slot(p place) **chain[V] {
	if i, ok := x.position(p); ok && i < uint64(len(x.dense)) {
		return &x.dense[i]
	}
	return nil
}

// get returns the chain at p, or nil.
func (x *index[V]) get(p place) *chain[V] {
	if s := x.slot(p); s != nil {
		return *s
	}
	return x.sparse.entries[p.prefix()].entries[p]
}

// insert requires that p has no chain. A new slot therefore hides no entry of the map.
func (x *index[V]) insert(p place, c *chain[V]) {
	if len(x.dense) == 0 {
		x.first = p.id
	}
	i, ok := x.position(p)
	switch n := uint64(len(x.dense)); {
	case ok && i < n:
		x.dense[i] = c
		x.used++
	case ok && i == n && n < maxDense:
		x.dense = append(x.dense, c)
		x.used++
	default:
		x.insertSparse(p, c)
	}
}

func (x *index[V]) insertSparse(p place, c *chain[V]) {
	chains := x.sparse.entries[p.prefix()]
	chains.set(p, c)
	x.sparse.set(p.prefix(), chains)
}

// remove requires that p has a chain.
func (x *index[V]) remove(p place) {
	if s := x.slot(p); s != nil {
		*s = nil
		x.used--
		if len(x.dense) >= minDense && beyondSlack(len(x.dense), int(x.used)) > 0 {
			x.shrink()
		}
		return
	}
	chains := x.sparse.entries[p.prefix()]
	if chains.delete(p); len(chains.entries) > 0 {
		x.sparse.set(p.prefix(), chains)
	} else {
		x.sparse.delete(p.prefix())
	}
}

// shrink keeps the longest end of dense that is at least half full, and moves the chains before it to the map. Half of
// the remaining chains must go before the next call, so it costs O(1) amortised.
func (x *index[V]) shrink() {
	start, end := 0, len(x.dense)
	for end > 0 && x.dense[end-1] == nil {
		end--
	}
	for ; start < end && (x.dense[start] == nil || end-start > 2*int(x.used)); start++ {
		if c := x.dense[start]; c != nil {
			x.insertSparse(x.place(start), c)
			x.used--
		}
	}
	x.first = x.place(start).id
	x.dense = slices.Delete(x.dense[:end], 0, start)
	if cap(x.dense) > slack*slack*max(len(x.dense), minDense) { // a queue of steady length keeps its array
		x.dense = append([]*chain[V](nil), x.dense...)
	}
}

// all yields the chains in an order that repeats, as the model checker requires.
func (x *index[V]) all() iter.Seq2[place, *chain[V]] {
	return x.in(slices.Sorted(maps.Keys(x.sparse.entries))...)
}

// in is like all, but yields only the chains of the slice and those with one of the prefixes.
func (x *index[V]) in(prefixes ...string) iter.Seq2[place, *chain[V]] {
	return func(yield func(place, *chain[V]) bool) {
		for i, c := range x.dense {
			if c != nil && !yield(x.place(i), c) {
				return
			}
		}
		for _, prefix := range prefixes {
			chains := x.sparse.entries[prefix].entries
			for _, p := range slices.SortedFunc(maps.Keys(chains), place.compare) {
				if !yield(p, chains[p]) {
					return
				}
			}
		}
	}
}
