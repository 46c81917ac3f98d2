package compare

import (
	"math"
	"slices"
	"sort"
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
	for orders := 2.0; 1/orders > r.tail; n++ { // there are 2n choose n orders of the two samples
		orders = orders * float64(4*n+2) / float64(n+1)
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
		cdf := distributionOfU(max(n, m), min(n, m))
		k = max(0, sort.Search(n*m/2, func(u int) bool { return cdf(u) > r.tail*(1+1e-9) })-1) // rounding must not decide a tie
		r.critical[[2]int{n, m}] = k
	}
	return k
}

// distributionOfU returns the chance that the statistic U of two samples without ties is at most u, for u up to half of
// n·m. It is exact for small samples, and a normal approximation for large ones.
func distributionOfU(n, m int) func(u int) float64 {
	if size := float64(n * m); size > 2500 {
		mean, sigma := size/2-0.5, math.Sqrt(size*float64(n+m+1)/12)
		return func(u int) float64 { return math.Erfc((mean-float64(u))/(sigma*math.Sqrt2)) / 2 }
	}
	// In round i, atMost[j][u] is that chance for samples of the sizes i and j. The largest value is either from the
	// first sample, and then adds j to U, or from the second.
	atMost := make([][]float64, m+1)
	for j := range atMost {
		atMost[j] = slices.Repeat([]float64{1}, n*m/2+1)
	}
	for i := 1; i <= n; i++ {
		for j := 1; j <= m; j++ {
			for u := n * m / 2; u >= 0; u-- {
				sum := float64(j) * atMost[j-1][u]
				if u >= j {
					sum += float64(i) * atMost[j][u-j]
				}
				atMost[j][u] = sum / float64(i+j)
			}
		}
	}
	return func(u int) float64 { return atMost[m][u] }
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
