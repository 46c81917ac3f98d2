package epoch

import (
	"math/bits"
	"slices"
)

// A frame keeps the words of a segment that are decided in fewer bits: of each only by
// how much its code exceeds the smallest, in as many bits as the largest takes. (Frame of reference: Goldstein, Ramakrishnan, Shaft, ICDE 1998.)
// Neighbours mostly finish at neighbouring numbers: with a snapshot for each
// transaction, 4096 of them take two bytes each; without, half a byte. Long runs of
// equal words, such as those of a gap, are stored once.
type frame struct {
	base  uint64 // the smallest code
	width uint
	bits  []uint64
	runs  *[]uint32 // if not nil, bits has a code for each run, and these are their last places
}

// decidedTags is how many tags there are that a word in a frame may have: those from
// committed on, see word.
const decidedTags = sealed - committed + 1

// code returns the number and the tag of w, which is decided, as one number, without
// the tags that w cannot have. A larger number has a larger code.
func (w word) code() uint64 { return w.number()*decidedTags + uint64(w.tag()-committed) }

// newFrame returns the frame of n decided words, with codes between least and most.
func newFrame(n int, least, most uint64, at func(place uint64) word) *frame {
	f := &frame{base: least, width: uint(bits.Len64(most - least))}
	// Runs cost a search for each lookup, so they have to save half.
	if runs := findRuns(n, n*int(f.width)/(2*(32+int(f.width))), at); runs != nil {
		f.runs, f.bits = &runs, make([]uint64, packedLen(len(runs), f.width))
		for i, last := range runs {
			pack(f.bits, f.width, uint64(i), at(uint64(last)).code()-least)
		}
		return f
	}
	f.bits = make([]uint64, packedLen(n, f.width))
	for i := range uint64(n) {
		pack(f.bits, f.width, i, at(i).code()-least)
	}
	return f
}

// findRuns returns the last place of each run of equal words among n, or nil if there
// are more than most.
func findRuns(n, most int, at func(place uint64) word) (runs []uint32) {
	most = min(most, maxRuns)
	for i, w := uint64(1), at(0); len(runs) < most; i++ {
		if i == uint64(n) {
			return append(runs, uint32(n-1))
		}
		if next := at(i); next != w {
			runs, w = append(runs, uint32(i-1)), next
		}
	}
	return nil
}

const maxRuns = 32

// word returns the word at a place. O(1).
func (f *frame) word(place uint64) word {
	if f.runs != nil {
		run, _ := slices.BinarySearch(*f.runs, uint32(place))
		place = uint64(run)
	}
	code := f.base + unpack(f.bits, f.width, place)
	return newWord(committed+int(code%decidedTags), code/decidedTags)
}

// packedLen returns how many words hold n numbers of width bits.
func packedLen(n int, width uint) int { return (n*int(width) + 63) / 64 }

// pack stores v as the i-th number of width bits, which is 0.
func pack(to []uint64, width uint, i, v uint64) {
	if width == 0 {
		return
	}
	at := i * uint64(width)
	to[at/64] |= v << (at % 64)
	if at%64+uint64(width) > 64 {
		to[at/64+1] |= v >> (64 - at%64)
	}
}

// unpack returns the i-th number of width bits.
func unpack(from []uint64, width uint, i uint64) uint64 {
	if width == 0 {
		return 0
	}
	at := i * uint64(width)
	v := from[at/64] >> (at % 64)
	if at%64+uint64(width) > 64 {
		v |= from[at/64+1] << (64 - at%64)
	}
	return v & (1<<width - 1)
}
