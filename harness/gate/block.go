package gate

import (
	"math"
	"math/rand/v2"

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

// A Slice is one sample: the result of one benchmark process.
type Slice struct {
	Nanoseconds float64 `json:"ns"`                  // time per iteration
	Allocs      float64 `json:"allocs"`              // objects allocated per iteration, or Unknown
	Bytes       float64 `json:"bytes"`               // bytes allocated per iteration, or Unknown
	Disturbed   string  `json:"disturbed,omitempty"` // the external load that affected it, or ""; see [Disturbance]
}

// Unknown marks a value that was not reported.
const Unknown = -1

// A Block is four samples of one benchmark, two of each side, each from a separate process. If a
// sample is affected by external load, the block ends early, because it will be dropped anyway.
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

// coin is a fair coin, the same at every replay: whether block i of that phase of
// the benchmark is BAAB. It depends on nothing else, so an interruption does not
// turn it.
func coin(seed uint64, benchmark string, p phase, i int) bool {
	name := xxhash.Sum64String(benchmark)
	return rand.New(rand.NewPCG(seed^uint64(p)<<63, name+uint64(i))).Uint64()>>63 == 1
}

// A phase of a benchmark: evidence is gathered, and a FAIL is confirmed.
type phase uint64

const (
	first phase = iota
	confirmation
)
