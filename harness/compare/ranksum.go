package compare

import (
	"math"
	"slices"
	"sort"

	"github.com/aclements/go-moremath/mathx"
	"github.com/aclements/go-moremath/stats"
)

// rankSum estimates the factor between two independent samples by inverting the
// Mann-Whitney U test. Ties make its intervals conservative.
type rankSum struct {
	tail     float64        // error probability at each end of an interval
	critical map[[2]int]int // cache, by sample sizes
}

func newRankSum(confidence float64) rankSum {
	return rankSum{(1 - confidence) / 2, map[[2]int]int{}}
}

// need returns how many samples of each side an interval takes.
func (r rankSum) need() int {
	n := 1
	for 1/mathx.Choose(2*n, n) > r.tail {
		n++
	}
	return n
}

// estimate returns the median of all ratios b[j]/a[i] (Hodges-Lehmann) and its interval.
// With fewer samples than needed, the interval is the range of the ratios.
func (r rankSum) estimate(a, b []float64) (ratio, lo, hi float64) {
	a, b = slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))
	last, k := len(a)*len(b)-1, r.trim(len(a), len(b))
	return (kthRatio(a, b, last/2) + kthRatio(a, b, (last+1)/2)) / 2, kthRatio(a, b, k), kthRatio(a, b, last-k)
}

// trim returns how many ratios lie beyond each end of the interval.
func (r rankSum) trim(n, m int) int {
	k, ok := r.critical[[2]int{n, m}]
	if !ok {
		cdf := stats.UDist{N1: n, N2: m}.CDF
		if size := float64(n * m); size > 2500 {
			cdf = stats.NormalDist{Mu: size/2 - 0.5, Sigma: math.Sqrt(size * float64(n+m+1) / 12)}.CDF
		}
		k = max(0, sort.Search(n*m/2, func(u int) bool { return cdf(float64(u)) > r.tail })-1)
		r.critical[[2]int{n, m}] = k
	}
	return k
}

// kthRatio returns the ratio b[j]/a[i] of rank k, from 0, for sorted positive samples.
// It bisects on the float's bits, so it does not store the len(a)·len(b) ratios.
func kthRatio(a, b []float64, k int) float64 {
	lo, hi := uint64(0), math.Float64bits(math.MaxFloat64)
	for lo < hi {
		mid, atMost, j := lo+(hi-lo)/2, 0, 0
		for _, x := range a {
			for j < len(b) && b[j]/x <= math.Float64frombits(mid) {
				j++
			}
			atMost += j
		}
		if atMost > k {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return math.Float64frombits(lo)
}
