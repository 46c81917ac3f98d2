package compare

import (
	"xidlab/harness/result"
)

// Together compares two variants of a run, a and b, over several rows at once: those
// that chosen holds of, and that both have. The line is of the pairs of all these rows
// together, with an interval of the given confidence; rows is how many there were. N is
// 0, and the verdict [Undecided], if there was nothing to compare.
//
// The ratio of the line is the median of a mixture, each row as often in it as it has
// pairs. Its interval is not too narrow: how many of n independent ratios lie below that
// median is a sum of coins that are fair on the average but not each, and beyond one of
// its mean the tails of such a sum are no heavier than those of n fair ones (Hoeffding
// 1956, theorem 4). So a line may be decided that no row alone has pairs enough for. What it does not say is
// that b is slower than a in each row.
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
		p := pairUp(m.a, m.b, o)
		all.a, all.b = append(all.a, p.a...), append(all.b, p.b...)
		all.ratios = append(all.ratios, p.ratios...)
		all.dropped += p.dropped
	}
	l.AllocsA, l.AllocsB = -1, -1 // there are no common ones
	l.judgePairs(c, all)
	return l, len(matching)
}

// Share returns options for one of n statements that are to hold together with the
// confidence of o, at least one (Bonferroni).
func (o Options) Share(n int) Options {
	o.Confidence = 1 - (1-o.Confidence)/float64(max(n, 1))
	return o
}
