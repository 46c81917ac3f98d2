package commitlog

import "math/bits"

// A bitmap is a set of positions in a segment. The nil bitmap is empty.
type bitmap []uint64

func newBitmap(positions int) bitmap { return make(bitmap, (positions+63)/64) }

func (b bitmap) has(position uint64) bool {
	return position/64 < uint64(len(b)) && b[position/64]>>(position%64)&1 != 0
}

func (b bitmap) add(position uint64) { b[position/64] |= 1 << (position % 64) }

// next returns the first member of b in [position, limit), or limit.
func (b bitmap) next(position, limit uint64) uint64 {
	for position < limit && b != nil {
		if w := b[position/64] >> (position % 64); w != 0 {
			return min(limit, position+uint64(bits.TrailingZeros64(w)))
		}
		position = (position/64 + 1) * 64
	}
	return limit
}

// window returns the n bits of b that start at the given position. They must lie in one word.
func (b bitmap) window(from uint64, n int) uint64 {
	if b == nil {
		return 0
	}
	return b[from/64] >> (from % 64) & (1<<n - 1)
}

// addTo adds each member of b, moved up by offset, to another bitmap. No word of b may end up split over two words.
func (b bitmap) addTo(to bitmap, offset uint64) {
	for i, w := range b {
		to[offset/64+uint64(i)] |= w << (offset % 64)
	}
}
