package epoch

import (
	"iter"
	"math/bits"
)

// A bitmap is a set of places in a segment. The nil bitmap is empty.
type bitmap []uint64

func newBitmap(places int) bitmap { return make(bitmap, (places+63)/64) }

func (b bitmap) has(place uint64) bool {
	return place/64 < uint64(len(b)) && b[place/64]>>(place%64)&1 != 0
}

func (b bitmap) add(place uint64) { b[place/64] |= 1 << (place % 64) }

// next returns the first place in b from place on, or limit if there is none
// below.
func (b bitmap) next(place, limit uint64) uint64 {
	for place < limit && b != nil {
		if w := b[place/64] >> (place % 64); w != 0 {
			return min(limit, place+uint64(bits.TrailingZeros64(w)))
		}
		place = (place/64 + 1) * 64
	}
	return limit
}

// between yields the places of b in [from, limit), ascending.
func (b bitmap) between(from, limit uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for place := b.next(from, limit); place < limit && yield(place); place = b.next(place+1, limit) {
		}
	}
}

// addTo adds the places of b to another bitmap, offset places on. The offset is a multiple
// of the number of places that b was made for.
func (b bitmap) addTo(to bitmap, offset uint64) {
	for i, w := range b {
		to[offset/64+uint64(i)] |= w << (offset % 64)
	}
}

// cut returns a copy of so many places from one on, renumbered from 0; nil if none is set.
func (b bitmap) cut(from, places uint64) (part bitmap) {
	for place := range b.between(from, from+places) {
		if part == nil {
			part = newBitmap(int(places))
		}
		part.add(place - from)
	}
	return part
}
