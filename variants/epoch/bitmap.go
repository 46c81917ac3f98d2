package epoch

import "math/bits"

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

// window returns so many places from one on as a set of bits. They lie in one word of b.
func (b bitmap) window(from uint64, places int) uint64 {
	if b == nil {
		return 0
	}
	return b[from/64] >> (from % 64) & (1<<places - 1)
}

// addTo adds the places of b to another bitmap, offset places on. That moves none of them across
// the end of a word.
func (b bitmap) addTo(to bitmap, offset uint64) {
	for i, w := range b {
		to[offset/64+uint64(i)] |= w << (offset % 64)
	}
}
