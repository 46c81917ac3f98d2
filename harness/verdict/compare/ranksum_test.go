package compare

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestRankSumSizes(t *testing.T) {
	// Two-sided critical values of U at 5 %.
	for _, c := range [][3]int{{4, 4, 0}, {5, 5, 2}, {5, 10, 8}, {10, 10, 23}, {20, 20, 127}} {
		if got := newRankSum(0.95).trim(c[0], c[1]); got != c[2] {
			t.Errorf("%v: got %d", c, got)
		}
	}
	for rows, want := range map[int]int{1: 4, 20: 6, 1000: 9} {
		if got := newRankSum(DefaultOptions().share(rows).confidence).need(); got != want {
			t.Errorf("%d rows need %d samples, want %d", rows, got, want)
		}
	}
}

func TestRankSumCovers(t *testing.T) {
	rng, test := rand.New(rand.NewPCG(1, 2)), newRankSum(0.95)
	draw := func(n int, factor float64) (values []float64) {
		for range n {
			values = append(values, factor*math.Exp(rng.ExpFloat64()))
		}
		return values
	}
	for _, size := range [][2]int{{10, 10}, {5, 30}, {60, 60}} {
		missed := 0
		for range 1000 {
			if _, lo, hi := test.estimate(draw(size[0], 1), draw(size[1], 1.5)); lo > 1.5 || hi < 1.5 {
				missed++
			}
		}
		if missed < 25 || missed > 70 {
			t.Errorf("%v: %d of 1000 intervals miss the factor, want about 50", size, missed)
		}
	}
}

func TestKthRatio(t *testing.T) {
	a, b := []float64{1, 3, 3, 7}, []float64{0.1, 3, 9}
	var all []float64
	for _, x := range a {
		for _, y := range b {
			all = append(all, y/x)
		}
	}
	slices.Sort(all)
	for k, want := range all {
		if got := kthRatio(a, b, k); got != want {
			t.Errorf("rank %d: %v, want %v", k, got, want)
		}
	}
}
