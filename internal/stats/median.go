package stats

import (
	"fmt"
	"math"
	"slices"
	"sort"
)

// DefaultConfidence is the confidence level that [Summarize] uses.
const DefaultConfidence = 0.95

// A Summary is a median with a distribution-free confidence interval. The interval assumes independent
// values. Consecutive samples on a shared machine are correlated, so the true confidence is lower.
type Summary struct {
	N          int     // number of values
	Median     float64 // in the unit of the values, as are Lo and Hi
	Lo, Hi     float64 // ends of the interval
	Confidence float64 // probability that the interval contains the true median
	Wanted     float64 // the requested confidence
}

// Summarize returns the summary of at least one value, with
// [DefaultConfidence].
func Summarize(values []float64) Summary { return SummarizeAt(values, DefaultConfidence) }

// SummarizeAt summarizes one or more values with at least the given confidence, which must lie
// strictly between 0 and 1. The interval runs from the r'th smallest to the r'th largest value,
// for the largest r that gives this confidence. It contains 1 if and only if a two-sided sign test
// against 1 does not reject at level 1 - confidence.
//
// With fewer than [Need] values there is no such interval. The interval is then the range of the
// values, which contains the median with confidence 1 - 2^(1-n), and Warning says so.
//
// It takes O(n log n). See Conover, Practical Nonparametric Statistics, 1999,
// section 3.2.
func SummarizeAt(values []float64, confidence float64) Summary {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	r := 1 + sort.Search((n-1)/2, func(i int) bool { return covers(n, i+2) < confidence }) // covers falls with r
	return Summary{
		N: n, Median: (sorted[(n-1)/2] + sorted[n/2]) / 2, Lo: sorted[r-1], Hi: sorted[n-r],
		Confidence: covers(n, r), Wanted: confidence,
	}
}

// covers returns the chance that the median of the distribution lies between the
// r'th smallest and the r'th largest of n values: not fewer than r of them lie
// below it, nor above it.
func covers(n, r int) float64 {
	return max(1-2*AtMost(r-1, n, 0.5), 0)
}

// AtMost returns the chance of at most k successes in n independent trials. Each trial succeeds with the chance p,
// which must lie strictly between 0 and 1.
func AtMost(k, n int, p float64) (chance float64) {
	if k >= n {
		return 1
	}
	term, exponent := 1.0, float64(n)*math.Log2(1-p) // the power of two stays apart, because the terms can underflow
	for i := 0; i <= k; i++ {
		chance += term
		if term *= float64(n-i) / float64(i+1) * (p / (1 - p)); term > 0x1p64 {
			chance, term, exponent = chance/0x1p64, term/0x1p64, exponent+64
		}
	}
	return min(chance*math.Exp2(exponent), 1)
}

// Need returns the number of values needed for an interval with the given confidence, which must be below 1.
func Need(confidence float64) int {
	// The range of n values misses the median with a chance of 2 / 2^n. The last
	// bit of 1 - confidence must not ask for one more.
	return max(int(math.Ceil(1-math.Log2(1-confidence)-1e-9)), 1)
}

// Short reports whether there are too few values for the confidence that was
// asked for.
func (s Summary) Short() bool { return s.N < Need(s.Wanted) }

// Warning returns a short caveat about the interval, or "" if there is none.
func (s Summary) Warning() string {
	if s.Short() {
		return fmt.Sprintf("need at least %d samples for a %s interval, have %d: the range is shown", Need(s.Wanted), Percent(s.Wanted), s.N)
	}
	return ""
}

// Spread returns the distance from the median to the farther end of the interval, as a fraction of the median.
func (s Summary) Spread() float64 { return max(s.Hi-s.Median, s.Median-s.Lo) / s.Median }

// Percent formats a fraction such as 0.95 or 0.9995 as "95 %" or "99.95 %", with up to three
// digits after the leading nines.
func Percent(share float64) string {
	p := 100 * share
	if rest := 100 - p; rest > 0 && rest < 1 {
		decimals := int(math.Ceil(-math.Log10(rest))) + 1
		scale := math.Pow10(decimals)
		p = math.Floor(p*scale+1e-6) / scale
	} else {
		p = math.Floor(p*10+1e-6) / 10
	}
	return fmt.Sprintf("%g %%", p)
}
