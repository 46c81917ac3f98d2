package mvcc

import (
	"iter"
	"maps"
	"slices"
)

// maxDense bounds the slots that deleted rows leave behind in an index.
const maxDense = 1 << 16

// An index finds the chains of one stripe. Rows that were inserted in the order of their ids,
// from 0, are in a slice and need no hashing. All others are in a map for each scope.
type index[V any] struct {
	// Slot i is for the id i*stripes + stripe. It is nil if that has no chain.
	dense           []*chain[V]
	sparse          shrinkingMap[string, shrinkingMap[place, *chain[V]]] // by prefix; no inner map is empty
	stripe, stripes uint32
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

// slot returns the element of dense that is for p, or nil.
func (x *index[V]) slot(p place) **chain[V] {
	if i := p.id / uint64(x.stripes); p.name == "" && i < uint64(len(x.dense)) {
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
	switch s, n := x.slot(p), uint64(len(x.dense)); {
	case s != nil:
		*s = c
	case p.name == "" && p.id/uint64(x.stripes) == n && n < maxDense:
		x.dense = append(x.dense, c)
	default:
		chains := x.sparse.entries[p.prefix()]
		chains.set(p, c)
		x.sparse.set(p.prefix(), chains)
	}
}

func (x *index[V]) remove(p place) {
	if s := x.slot(p); s != nil {
		*s = nil
		return
	}
	chains := x.sparse.entries[p.prefix()]
	if chains.delete(p); len(chains.entries) > 0 {
		x.sparse.set(p.prefix(), chains)
	} else {
		x.sparse.delete(p.prefix())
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
			if c != nil && !yield(place{id: uint64(i)*uint64(x.stripes) + uint64(x.stripe)}, c) {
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
