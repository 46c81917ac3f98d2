package experiment

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// sliceCount is how many slices a block has.
const sliceCount = 4

// A Side is one of the two builds.
type Side int

const (
	A Side = iota // the base
	B             // the build under test
)

var sideNames = [2]string{A: "base", B: "work"}

// A Slice is one sample: the result of one benchmark process.
type Slice struct {
	Nanoseconds float64 `json:"ns"`                  // time per iteration
	Allocs      float64 `json:"allocs"`              // objects allocated per iteration, or Unknown
	Bytes       float64 `json:"bytes"`               // bytes allocated per iteration, or Unknown
	Disturbed   string  `json:"disturbed,omitempty"` // the external load that affected it, or ""; see [Disturbance]
	// Metrics are the other values of the result line, separated by tabs, such as "2 queries/op".
	Metrics string `json:"metrics,omitempty"`
	// TookTurns is set if external load left too few CPUs for the benchmark's threads. Even if the sample is not
	// dropped, it can then contribute only to a FAIL.
	TookTurns bool `json:"took_turns,omitempty"`
}

// Unknown marks a value that was not reported.
const Unknown = -1

// A Block is four samples of one benchmark, two of each side, each from a separate process. If a
// sample is affected by external load, the block usually ends early, because it will be dropped anyway.
type Block struct {
	Swapped bool    `json:"swapped,omitempty"` // the samples ran in the order BAAB instead of ABBA
	Layout  uint64  `json:"layout"`            // the linker's seed for shuffling functions; both sides use the same one
	Slices  []Slice `json:"slices"`            // in the order of measurement
}

// Side returns the side to which sample i belongs.
func (b *Block) Side(i int) Side {
	inner := i == 1 || i == 2
	if inner != b.Swapped {
		return B
	}
	return A
}

// Disturbed describes the external load that affected a sample of the block, or returns "". One
// affected sample drops the whole block, because its samples are comparable only with each other.
func (b *Block) Disturbed() string {
	for _, s := range b.Slices {
		if s.Disturbed != "" {
			return s.Disturbed
		}
	}
	return ""
}

// X returns how much slower B was than A in this block: the mean of the block's two values of
// ln(tB/tA), where tA and tB are the sides' times. It is positive if B is slower. The block must
// be unaffected by external load. In both ABBA and BAAB, the two sides have the same mean
// position, so a linear drift in the machine's speed cancels out.
func (b *Block) X() float64 {
	x := 0.0
	for i, s := range b.Slices {
		if b.Side(i) == B {
			x += math.Log(s.Nanoseconds)
		} else {
			x -= math.Log(s.Nanoseconds)
		}
	}
	return x / 2
}

// complete returns the blocks that have all their samples.
func complete(blocks []Block) []Block {
	return slices.DeleteFunc(slices.Clone(blocks), func(b Block) bool { return len(b.Slices) < sliceCount })
}

// valid returns the blocks that count.
func valid(blocks []Block) []Block {
	return slices.DeleteFunc(complete(blocks), func(b Block) bool { return b.Disturbed() != "" })
}

func bySide(blocks []Block) [2][]Slice {
	samples := [2][]Slice{make([]Slice, 0, 2*len(blocks)), make([]Slice, 0, 2*len(blocks))}
	for i := range blocks {
		for k, s := range blocks[i].Slices {
			side := blocks[i].Side(k)
			samples[side] = append(samples[side], s)
		}
	}
	return samples
}

// coin is a fair coin, the same at every replay: whether block i of that phase of
// the benchmark is BAAB. It depends on nothing else, so an interruption does not
// turn it.
func coin(seed uint64, benchmark string, p phase, i int) bool {
	name := xxhash.Sum64String(benchmark)
	return rand.New(rand.NewPCG(seed^bits.Reverse64(uint64(p)), name+uint64(i))).Uint64()>>63 == 1
}

// A phase of a benchmark: evidence is gathered, a FAIL is confirmed, and long samples check the verdict.
type phase uint64

const (
	first phase = iota
	confirmation
	longPhase
)
