package commitlog

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/status"
)

// TestFrame reads back what was put in, for words of all widths.
func TestFrame(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	tags := []status.State{status.Committed, status.Aborted, status.Pruned, status.Sealed}
	for width := range uint(57) {
		for _, n := range []int{1, 4, 63, 256} {
			least := r.Uint64N(1 << 56)
			words := make([]status.Word, n)
			for i := range words {
				words[i] = status.New(tags[r.IntN(len(tags))], least+r.Uint64N(1<<width))
			}
			f := frameOf(words)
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

func frameOf(words []status.Word) *frame {
	f := new(frame)
	for chunk := range slices.Chunk(words, chunkWords) {
		f.add(chunk)
	}
	return f
}

// TestLateCommitWidensOneChunk: runs of equal words take no bits, beside one that is far off.
func TestLateCommitWidensOneChunk(t *testing.T) {
	words := slices.Repeat([]status.Word{status.New(status.Committed, 7)}, 4096)
	words[1000] = status.New(status.Committed, 1<<29)
	f := frameOf(words)
	if len(f.bits) > chunkWords/2 {
		t.Errorf("one CSN of 30 bits takes %d words", len(f.bits))
	}
	for i, w := range words {
		if got := f.word(uint64(i)); got != w {
			t.Fatalf("word(%d) = %#x, want %#x", i, got, w)
		}
	}
}

// TestSteadyCSNs: a chunk takes the bits of its jitter, not those of its range, at any height.
func TestSteadyCSNs(t *testing.T) {
	const jitter = 16
	const mostBits = 10 // two for the tag. A slope is rounded down, which adds up to chunkWords to the jitter
	r := rand.New(rand.NewPCG(1, 2))
	for _, first := range []uint64{0, 1 << 40, 1<<clock.Bits - 1<<32} {
		for _, step := range []uint64{1, 300, 65_000, 70_000} {
			words := make([]status.Word, 4096)
			for i := range words {
				words[i] = status.New(status.Committed+status.State(r.Uint64N(finalStates)), first+uint64(i)*step+r.Uint64N(jitter))
			}
			f := frameOf(words)
			for i, w := range words {
				if got := f.word(uint64(i)); got != w {
					t.Fatalf("from %d by %d: word(%d) = %#x, want %#x", first, step, i, got, w)
				}
			}
			if most := mostBits * len(words) / 64; step <= math.MaxUint16 && len(f.bits) > most {
				t.Errorf("from %d by %d: %d words, want at most %d", first, step, len(f.bits), most)
			}
		}
	}
}

func TestConsecutiveCSNsTakeNoBits(t *testing.T) {
	words := make([]status.Word, chunkWords)
	for i := range words {
		words[i] = status.New(status.Committed, uint64(7+i))
	}
	if f := frameOf(words); len(f.bits) != 0 || f.word(chunkWords-1) != words[chunkWords-1] {
		t.Errorf("%d words of bits, and the last word is %#x", len(f.bits), f.word(chunkWords-1))
	}
}
