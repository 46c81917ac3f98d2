package epoch

import "math/bits"

// A frame keeps the decided words of a segment in fewer bits. For each chunk of adjacent words it
// stores the smallest code, and the others as offsets from that, in as many bits as the largest
// takes. (Frame of reference: Goldstein, Ramakrishnan, Shaft, ICDE 1998.) Neighbours mostly
// finish at neighbouring CSNs, and a transaction that finishes late widens only its own chunk.
type frame struct {
	chunks []chunk
	bits   []uint64
}

type chunk struct {
	base  uint64 // the smallest code
	start uint32 // of its offsets in bits
	width uint8
}

const chunkWords = 128

// decidedTags is how many tags there are that a word in a frame may have: those from
// committed on, see word.
const decidedTags = sealed - committed + 1

// code returns the number and the tag of w, which is decided, as one number, without
// the tags that w cannot have. A larger number has a larger code.
func (w word) code() uint64 { return w.number()*decidedTags + uint64(w.tag()-committed) }

// add appends a chunk of these words. Only a frame's last one may be shorter than chunkWords.
func (f *frame) add(words []word) {
	least, most := words[0], words[0]
	for _, w := range words {
		least, most = min(least, w), max(most, w)
	}
	base := least.code()
	width := uint(bits.Len64(most.code() - base))
	f.chunks = append(f.chunks, chunk{base, uint32(len(f.bits)), uint8(width)})
	if width == 0 {
		return
	}
	packed, used := uint64(0), uint(0)
	for _, w := range words {
		offset := w.code() - base
		packed |= offset << used
		if used += width; used >= 64 {
			f.bits = append(f.bits, packed)
			used -= 64
			packed = offset >> (width - used)
		}
	}
	if used > 0 {
		f.bits = append(f.bits, packed)
	}
}

// word returns the word at a place. O(1).
func (f *frame) word(place uint64) word {
	c := &f.chunks[place/chunkWords]
	code := c.base
	if width := uint64(c.width); width > 0 {
		at := place % chunkWords * width
		from := f.bits[uint64(c.start)+at/64:]
		offset := from[0] >> (at % 64)
		if at%64+width > 64 {
			offset |= from[1] << (64 - at%64)
		}
		code += offset & (1<<width - 1)
	}
	return newWord(committed+int(code%decidedTags), code/decidedTags)
}
