package stats

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/aclements/go-moremath/stats"
)

// DefaultConfidence is that of the intervals of [Summarize].
const DefaultConfidence = 0.95

// A Summary is a median and an interval for it that assumes nothing about the
// distribution, only that the values are independent. Slices that follow one
// another on a shared machine are not quite, so the true confidence is lower.
type Summary struct {
	N          int     // of values
	Median     float64 // in the unit of the values, as are Lo and Hi
	Lo, Hi     float64 // ends of the interval
	Confidence float64 // that the true median lies between Lo and Hi
	Wanted     float64 // the confidence that was asked for
}

// Summarize returns the summary of at least one value, with
// [DefaultConfidence].
func Summarize(values []float64) Summary { return SummarizeAt(values, DefaultConfidence) }

// SummarizeAt returns the summary of at least one value with an interval of at
// least that confidence, above 0 and below 1: the shortest of those that lie
// between the r'th smallest and the r'th largest value. It contains 1 exactly if
// a two-sided sign test against 1 does not reject at 1 - confidence.
//
// There is no such interval of fewer than [Need] values. Then it is the range of
// the values, which holds the median with confidence 1 - 2^(1-n), and Warning
// says so.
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
	return max(1-2*stats.BinomialDist{N: n, P: 0.5}.CDF(float64(r-1)), 0)
}

// Need returns how many values an interval of that confidence, below 1, takes.
func Need(confidence float64) int {
	// The range of n values misses the median with a chance of 2 / 2^n. The last
	// bit of 1 - confidence must not ask for one more.
	return max(int(math.Ceil(1-math.Log2(1-confidence)-1e-9)), 1)
}

// Short reports whether there are too few values for the confidence that was
// asked for.
func (s Summary) Short() bool { return s.N < Need(s.Wanted) }

// Warning says in a few words what a reader of the interval must know, or "".
func (s Summary) Warning() string {
	if s.Short() {
		return fmt.Sprintf("need at least %d samples for a %s interval, have %d: the range is shown", Need(s.Wanted), Percent(s.Wanted), s.N)
	}
	return ""
}

// Spread is the farther end of the interval, as a share of the median.
func (s Summary) Spread() float64 { return max(s.Hi-s.Median, s.Median-s.Lo) / s.Median }

// Percent writes a share such as 0.95 or 0.9995 as "95 %" or "99.95 %", with three
// digits beyond the nines.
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
