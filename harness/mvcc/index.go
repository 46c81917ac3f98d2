package mvcc

import (
	"iter"
	"maps"
	"slices"
)

// maxDense bounds the slots that deleted rows leave behind in an index.
const maxDense = 1 << 16

// An index finds the chains of one stripe. Rows that were inserted in the order of their ids,
// from 0, are in a slice and need no hashing. All others are in a map.
type index[V any] struct {
	stripes uint64
	dense   []*chain[V] // slot i is for the id i*stripes + stripe; nil if that has no chain
	sparse  map[place]*chain[V]
	stripe  uint32
	peak    uint32 // the most entries that sparse had before a removal
}

// slot returns the element of dense that is for p, or nil.
func (x *index[V]) slot(p place) **chain[V] {
	if i := p.id / x.stripes; p.name == "" && i < uint64(len(x.dense)) {
		return &x.dense[i]
	}
	return nil
}

// get returns the chain at p, or nil.
func (x *index[V]) get(p place) *chain[V] {
	if s := x.slot(p); s != nil {
		return *s
	}
	return x.sparse[p]
}

// insert requires that p has no chain. A new slot therefore hides no entry of the map.
func (x *index[V]) insert(p place, c *chain[V]) {
	switch s, n := x.slot(p), uint64(len(x.dense)); {
	case s != nil:
		*s = c
	case p.name == "" && p.id/x.stripes == n && n < maxDense:
		x.dense = append(x.dense, c)
	case x.sparse == nil:
		x.sparse = map[place]*chain[V]{p: c}
	default:
		x.sparse[p] = c
	}
}

func (x *index[V]) remove(p place) {
	if s := x.slot(p); s != nil {
		*s = nil
	}
	x.peak = max(x.peak, uint32(len(x.sparse)))
	delete(x.sparse, p)
}

// all yields the chains in an order that repeats, as the model checker requires.
func (x *index[V]) all() iter.Seq2[place, *chain[V]] {
	return func(yield func(place, *chain[V]) bool) {
		for i, c := range x.dense {
			if c != nil && !yield(place{id: uint64(i)*x.stripes + uint64(x.stripe)}, c) {
				return
			}
		}
		for _, p := range slices.SortedFunc(maps.Keys(x.sparse), place.compare) {
			if !yield(p, x.sparse[p]) {
				return
			}
		}
	}
}
