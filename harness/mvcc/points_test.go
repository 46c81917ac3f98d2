package mvcc

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A list may be in any order, and its from may fall.
func TestReadPointsMatchASet(t *testing.T) {
	const csns = 12
	rng := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		var points readPoints
		for range 4 {
			list, from := make([]uint64, rng.IntN(6)), rng.Uint64N(csns)
			for i := range list {
				list[i] = rng.Uint64N(csns)
			}
			given := slices.Clone(list)
			next := points.intersect(list, from)
			for csn := range uint64(csns) {
				want := points.has(csn) && (csn >= from || slices.Contains(list, csn))
				if next.has(csn) != want || !slices.Equal(list, given) {
					t.Fatalf("%+v and %v from %d give %+v; CSN %d is wrong", points, given, from, next, csn)
				}
			}
			points = next
		}
	}
}
