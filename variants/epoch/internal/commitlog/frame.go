package commitlog

import (
	"math"
	"math/bits"

	"xidlab/variants/epoch/internal/status"
)

// A frame compresses the words of a finished segment by frame-of-reference coding (Goldstein, Ramakrishnan and Shaft,
// ICDE 1998). Each chunk stores a base, and each word as an offset from the base, in as few bits as the chunk's largest
// offset needs. Adjacent xids usually have close CSNs, and a late commit widens only its own chunk. If CSNs rise
// steadily, as the hardware clock's do, the offsets are taken from a rising line instead.
type frame struct {
	chunks []chunk
	bits   []uint64
}

type chunk struct {
	base  uint64 // the code of word i is base + i*slope*finalStates + its offset, modulo 2^64
	start uint32 // the index of its offsets in frame.bits
	slope uint16
	width uint8
}

const chunkWords = 128

// finalStates is the number of states that a finished word can have.
const finalStates = uint64(status.Sealed - status.Committed + 1)

// encode packs the CSN and the state of a finished word into one number, which grows with the CSN.
func encode(w status.Word) uint64 { return w.CSN()*finalStates + uint64(w.State()-status.Committed) }

// fit returns the narrowest chunk with this slope for the words.
func fit(words []status.Word, slope uint16) chunk {
	c := chunk{slope: slope}
	least, most := int64(math.MaxInt64), int64(math.MinInt64)
	for i, w := range words {
		offset := int64(encode(w) - c.line(uint64(i))) // cannot overflow: a code has 62 bits
		least, most = min(least, offset), max(most, offset)
	}
	c.base, c.width = uint64(least), uint8(bits.Len64(uint64(most-least)))
	return c
}

// line returns the code of word i if its offset is 0.
func (c *chunk) line(i uint64) uint64 { return c.base + i*uint64(c.slope)*finalStates }

// add appends a chunk of these words. Only the last chunk of a frame may be shorter than chunkWords.
func (f *frame) add(words []status.Word) {
	c := fit(words, 0)
	if slope := (words[len(words)-1].CSN() - words[0].CSN()) / (chunkWords - 1); slope > 0 && slope <= math.MaxUint16 {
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
		offset := encode(w) - c.line(uint64(i))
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

// word returns the word at a position, in O(1).
func (f *frame) word(position uint64) status.Word {
	c := &f.chunks[position/chunkWords]
	code := c.line(position % chunkWords)
	if width := uint64(c.width); width > 0 {
		at := position % chunkWords * width
		from := f.bits[uint64(c.start)+at/64:]
		offset := from[0] >> (at % 64)
		if at%64+width > 64 {
			offset |= from[1] << (64 - at%64)
		}
		code += offset & (1<<width - 1)
	}
	return status.New(status.Committed+status.State(code%finalStates), code/finalStates)
}
