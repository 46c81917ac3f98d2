package epoch

import (
	"math/rand/v2"
	"testing"
)

// TestFrame reads back what was put in, for words of all widths.
func TestFrame(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	tags := []int{committed, aborted, forgotten, sealed}
	for width := range uint(57) {
		for _, n := range []int{1, 4, 63, 256} {
			least := r.Uint64N(1 << 56)
			words := make([]word, n)
			low, high := uint64(never), uint64(0)
			for i := range words {
				words[i] = newWord(tags[r.IntN(len(tags))], least+r.Uint64N(1<<width))
				low, high = min(low, words[i].code()), max(high, words[i].code())
			}
			f := newFrame(n, low, high, func(place uint64) word { return words[place] })
			for i, w := range words {
				if got := f.word(uint64(i)); got != w {
					t.Fatalf("%d words of %d bits: word(%d) = %#x, want %#x", n, width, i, got, w)
				}
			}
			if most := (n*int(width+3) + 63) / 64; len(f.bits) > most {
				t.Errorf("%d words of %d bits take %d words", n, width, len(f.bits))
			}
		}
	}
}

// TestFrameOfRuns reads back runs of equal words, on both sides of maxRuns.
func TestFrameOfRuns(t *testing.T) {
	const n = 4096
	for _, length := range []uint64{100, 127, 128, 1000, n - 1} {
		at := func(place uint64) word { return newWord(committed, 7+place/length%3) }
		f := newFrame(n, at(0).code(), newWord(committed, 9).code(), at)
		if got, want := f.runs != nil, length >= n/maxRuns; got != want {
			t.Errorf("runs of %d: stored as runs: %v, want %v", length, got, want)
		}
		for i := range uint64(n) {
			if f.word(i) != at(i) {
				t.Fatalf("runs of %d: word(%d) = %#x, want %#x", length, i, f.word(i), at(i))
			}
		}
	}
}
