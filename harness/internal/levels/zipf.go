package levels

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
)

// A Zipf draws a number i in [0, n) with probability proportional to 1/(i+1)^skew,
// in O(log n). Unlike the standard library's, it allows a skew of 1 or less. It is
// immutable and safe for concurrent use.
type Zipf struct{ sums []float64 }

// NewZipf returns a Zipf distribution over [0, n). With a skew of 0 it is uniform.
func NewZipf(n int, skew float64) *Zipf {
	z := &Zipf{make([]float64, n)}
	sum := 0.0
	for i := range z.sums {
		sum += math.Pow(float64(i+1), -skew)
		z.sums[i] = sum
	}
	return z
}

// Draw returns a random number from the distribution.
func (z *Zipf) Draw(rng *rand.Rand) int {
	u := rng.Float64() * z.sums[len(z.sums)-1]
	return min(sort.Search(len(z.sums), func(i int) bool { return z.sums[i] > u }), len(z.sums)-1)
}

// Distinct draws n distinct numbers. The distribution must have at least n
// values.
func (z *Zipf) Distinct(rng *rand.Rand, n int) []uint32 {
	drawn := make([]uint32, 0, n)
	for len(drawn) < n {
		if i := uint32(z.Draw(rng)); !slices.Contains(drawn, i) {
			drawn = append(drawn, i)
		}
	}
	return drawn
}
