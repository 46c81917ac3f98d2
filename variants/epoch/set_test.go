package epoch

import (
	"math/rand/v2"
	"testing"
)

// TestSet compares what a set answers with its bitmap, and its size with what the
// type promises, for sets of all densities.
func TestSet(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, places := range []int{1, 2, 8, 64, 256, 4096, 3 * 4096} {
		for round := range 60 {
			density := r.Float64()
			if round%2 == 0 {
				density *= density * density
			}
			b := newBitmap(places)
			run := round%3 == 0 && places > 8 // all at one place, as of a rollback storm
			for p := range uint64(places) {
				if run && p < uint64(density*float64(places)) || !run && r.Float64() < density {
					b.add(p)
				}
			}
			n := b.len()
			s := b.set()
			if s.empty() != (n == 0) {
				t.Fatalf("%d of %d places: empty() = %v", n, places, s.empty())
			}
			for p := range uint64(places) {
				if s.has(p) != b.has(p) {
					t.Fatalf("%d of %d places: has(%d) = %v", n, places, p, s.has(p))
				}
				for _, limit := range []uint64{p, p + 1, uint64(places)} {
					if got, want := s.next(p, limit), b.next(p, limit); got != want {
						t.Fatalf("%d of %d places: next(%d, %d) = %d, want %d", n, places, p, limit, got, want)
					}
				}
			}
			for i, w := range s.bitmap(places) {
				if w != b[i] {
					t.Fatalf("%d of %d places: the bitmap is another one", n, places)
				}
			}
			if words := len(s.bits) + len(s.parts); words > len(b) {
				t.Errorf("%d of %d places take %d words, a bitmap %d", n, places, words, len(b))
			}
			more := newBitmap(4 * max(places, 16)) // beside others
			s.addTo(more, uint64(places))
			for p := range uint64(3 * places) {
				if more.has(p) != (p >= uint64(places) && p < 2*uint64(places) && b.has(p-uint64(places))) {
					t.Fatalf("%d of %d places, put from the %d. on: has(%d) = %v", n, places, places, p, more.has(p))
				}
			}
			half := uint64(max(1, places/2))
			from := uint64(places) - half
			c := s.cut(from, half)
			for p := range half {
				if c.has(p) != b.has(from+p) {
					t.Fatalf("%d of %d places, cut from %d: has(%d) = %v", n, places, from, p, c.has(p))
				}
			}
			if n > 0 && n*5 < places && places >= 4096 && !run && len(s.bits)+len(s.parts) >= len(b) {
				t.Errorf("%d of %d places are not coded", n, places)
			}
		}
	}
	// One place in sixteen: 4 + 2 bits each, of which all strings are full.
	b := newBitmap(4096)
	for p := uint64(3); p < 4096; p += 16 {
		b.add(p)
	}
	if got := len(b.set().bits) * 64; got != 256*6 {
		t.Errorf("256 of 4096 places take %d bits, want %d", got, 256*6)
	}
}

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
