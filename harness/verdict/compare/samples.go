package compare

import (
	"cmp"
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
func (c *comparison) samples(r *measured.Run, baselines *measured.Index, row *measured.Row, o Options) (values []float64) {
	if c.Relative {
		if base := baselines.BaselineOf(row); base != nil {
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

// A drift is the least and the most, 1 among them, by which some reference rows became slower from one run to another.
type drift struct{ least, most float64 }

func (d drift) with(ratio float64) drift {
	return drift{min(cmp.Or(d.least, 1), ratio), max(cmp.Or(d.most, 1), ratio)}
}

// anyThreads is the key of the drift of all reference rows.
const anyThreads = -1

// drifts has the drift of the reference rows by their number of threads.
type drifts map[int]drift

func driftsBetween(a, b *measured.Run) drifts {
	before := map[string]*measured.Row{}
	for i := range a.Rows {
		if row := &a.Rows[i]; row.Variant == measured.Reference && len(row.Slices) > 0 {
			before[row.Name()] = row
		}
	}
	all := drifts{}
	for i := range b.Rows {
		row := &b.Rows[i]
		if old := before[row.Name()]; old != nil && len(row.Slices) > 0 {
			ratio := median(row) / median(old)
			all[old.Threads], all[anyThreads] = all[old.Threads].with(ratio), all[anyThreads].with(ratio)
		}
	}
	return all
}

// of returns the drift with as many threads as row. If no reference row has as many, the others say something too. It is
// not found if the runs share no reference row.
func (all drifts) of(row *measured.Row) (least, most float64, found bool) {
	for _, threads := range []int{row.Threads, anyThreads} {
		if d, ok := all[threads]; ok {
			return d.least, d.most, true
		}
	}
	return 1, 1, false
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
