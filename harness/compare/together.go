package compare

import (
	"xidlab/harness/result"
)

// Together compares the variants a and b of one run over several benchmark cases at once. It uses
// the cases that both variants ran and for which chosen returns true. The returned line pools the
// pairs of all these cases and has an interval of the given confidence; rows is the number of
// cases. If there is nothing to compare, N is 0 and the verdict is [Undecided].
//
// The line's ratio is the median of a mixture in which each case is weighted by its number of pairs. Its
// interval is conservative: the number of n independent ratios below that median is a sum of Bernoulli
// variables with mean probability 1/2, and at distance one or more from the mean its tails are no heavier
// than the binomial's (Hoeffding 1956, theorem 4). The pooled line may thus be decided even if no single
// case has enough pairs. It does not show that b is slower than a in every case.
func Together(r *result.Run, a, b string, chosen func(*result.Row) bool, o Options) (l Line, rows int) {
	c := newComparison(r, r, o)
	c.Paired, c.Each = true, o.Confidence
	matching := c.match(r, r, o, func(row *result.Row) string {
		if (row.Variant == a || row.Variant == b) && chosen(row) {
			return without(row)
		}
		return ""
	}, a, b)
	var all pairs
	for _, m := range matching {
		p := pairUp(r, m.a, m.b, o)
		all.a, all.b = append(all.a, p.a...), append(all.b, p.b...)
		all.ratios = append(all.ratios, p.ratios...)
		all.dropped += p.dropped
	}
	l.AllocsA, l.AllocsB = -1, -1 // there are no common ones
	l.judgePairs(c, all)
	return l, len(matching)
}

// Share returns the options to use for each of n comparisons, so that all n hold jointly with the
// confidence of o (Bonferroni correction). n must be at least 1.
func (o Options) Share(n int) Options {
	o.Confidence = 1 - (1-o.Confidence)/float64(max(n, 1))
	return o
}
