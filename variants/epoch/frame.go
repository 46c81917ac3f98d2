package epoch

import (
	"math"
	"math/bits"
)

// A frame keeps the decided words of a segment in fewer bits. For each chunk of adjacent words it
// stores the smallest code, and the others as offsets from that, in as many bits as the largest
// takes. (Frame of reference: Goldstein, Ramakrishnan, Shaft, ICDE 1998.) Neighbours mostly
// finish at neighbouring CSNs, and a transaction that finishes late widens only its own chunk.
//
// Where CSNs rise steadily, as the hardware clock's do, the offsets are from a linear estimate instead.
type frame struct {
	chunks []chunk
	bits   []uint64
}

type chunk struct {
	base  uint64 // the code of word i is base + i*slope*decidedTags + its offset, modulo 2^64
	start uint32 // of its offsets in bits
	slope uint16
	width uint8
}

const chunkWords = 128

// decidedTags is how many tags there are that a word in a frame may have: those from
// committed on, see word.
const decidedTags = sealed - committed + 1

// code returns the number and the tag of w, which is decided, as one number, without
// the tags that w cannot have. A larger number has a larger code.
func (w word) code() uint64 { return w.number()*decidedTags + uint64(w.tag()-committed) }

// fit returns the narrowest chunk with this slope for the words.
func fit(words []word, slope uint16) chunk {
	c := chunk{slope: slope}
	least, most := int64(math.MaxInt64), int64(math.MinInt64)
	for i, w := range words {
		offset := int64(w.code() - c.line(uint64(i))) // a code has 62 bits
		least, most = min(least, offset), max(most, offset)
	}
	c.base, c.width = uint64(least), uint8(bits.Len64(uint64(most-least)))
	return c
}

// line returns the code of word i if its offset is 0.
func (c *chunk) line(i uint64) uint64 { return c.base + i*uint64(c.slope)*decidedTags }

// add appends a chunk of these words. Only a frame's last one may be shorter than chunkWords.
func (f *frame) add(words []word) {
	c := fit(words, 0)
	if slope := (words[len(words)-1].number() - words[0].number()) / (chunkWords - 1); slope > 0 && slope <= math.MaxUint16 {
		if line := fit(words, uint16(slope)); line.width < c.width {
			c = line
		}
	}
	c.start = uint32(len(f.bits))
	f.chunks = append(f.chunks, c)
	width := uint(c.width)
	if width == 0 {
		return
	}
	packed, used := uint64(0), uint(0)
	for i, w := range words {
		offset := w.code() - c.line(uint64(i))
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
	code := c.line(place % chunkWords)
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
