package compare

import (
	"math"
	"slices"
	"strings"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Pairs are slices of two rows that were measured next to one another.
type pairs struct {
	a, b, ratios []float64 // ns/op, ns/op, and b over a
	dropped      int       // pairs, one of which was disturbed
}

// pairUp pairs the slices of rows that differ in the variant only: slice i of each
// is of round i. An interrupted run may lack the last of one.
func pairUp(r *measured.Run, a, b *measured.Row, o Options) (p pairs) {
	for i := range min(len(a.Slices), len(b.Slices)) {
		x, y := a.Slices[i], b.Slices[i]
		if !o.Disturbed && (r.Disturbed(a, x) || r.Disturbed(b, y)) {
			p.dropped++
			continue
		}
		p.a, p.b = append(p.a, x.NsPerOp()), append(p.b, y.NsPerOp())
		p.ratios = append(p.ratios, y.NsPerOp()/x.NsPerOp())
	}
	return p
}

// judgePairs fills in the figures and the verdict of a paired comparison.
func (l *caseLine) judgePairs(c *comparison, p pairs) {
	l.N, l.Dropped = len(p.ratios), p.dropped
	if l.N > 0 {
		l.A, l.B = stats.Summarize(p.a).Median, stats.Summarize(p.b).Median
		s := stats.SummarizeAt(p.ratios, c.Each)
		l.Ratio, l.Lo, l.Hi, l.Lag = s.Median, s.Lo, s.Hi, lag(p.ratios)
	}
	l.judge(c, "pairs")
}

// samples returns the times per op of a row's undisturbed slices, or, between
// machines, their ratios to those of the baseline.
func (c *comparison) samples(r *measured.Run, row *measured.Row, o Options) (values []float64) {
	if c.Relative {
		plain := measured.Run{Rows: r.Rows} // the two runs may have named different baselines
		if base := plain.BaselineOf(row); base != nil {
			return pairUp(r, base, row, o).ratios
		}
		return nil
	}
	for _, s := range row.Slices {
		if o.Disturbed || !r.Disturbed(row, s) {
			values = append(values, s.NsPerOp())
		}
	}
	return values
}

// moved returns the least and the most, 1 among them, by which a reference row with
// as many threads as row became slower from a to b. (Of others, if none has as many:
// that of one thread says something too.) It is unknown, and not found, if there is
// none in both runs.
func moved(a, b *measured.Run, row *measured.Row) (least, most float64, found bool) {
	least, most = 1, 1
	for _, sameThreads := range []bool{true, false} {
		for i := range a.Rows {
			x := &a.Rows[i]
			if x.Variant != measured.Reference || len(x.Slices) == 0 || sameThreads && x.Threads != row.Threads {
				continue
			}
			for k := range b.Rows {
				if y := &b.Rows[k]; len(y.Slices) > 0 && y.Name() == x.Name() {
					ratio := median(y) / median(x)
					least, most, found = min(least, ratio), max(most, ratio), true
				}
			}
		}
		if found {
			break
		}
	}
	return least, most, found
}

func median(row *measured.Row) float64 {
	var values []float64
	for _, s := range row.Slices {
		values = append(values, s.NsPerOp())
	}
	return stats.Summarize(values).Median
}

// lag returns the autocorrelation of the logarithms, nil if there are too few.
func lag(values []float64) *float64 {
	if !slices.ContainsFunc(values, func(v float64) bool { return v != values[0] }) {
		return nil // the rounding error of their mean would look like correlation
	}
	if l := stats.Lag1(stats.Logs(values)); !math.IsNaN(l) {
		return &l
	}
	return nil
}

func worse(a, b *float64) *float64 {
	if a == nil || b != nil && *b > *a {
		return b
	}
	return a
}

// without is the name of a row less its variant.
func without(row *measured.Row) string {
	r := *row
	r.Variant = ""
	return strings.Replace(r.Name(), "/variant=", "", 1)
}
