package result

import (
	"math"

	"xidlab/harness/stats"
)

// Figures are what a table says about a row.
type Figures struct {
	NsPerOp stats.Summary // see [Slice.NsPerOp]
	Rate    stats.Summary // see [Slice.Rate]

	// Multiple is the time per op as a multiple of that of [FetchAddPadded] at
	// the same number of threads in the same run; 0 if there is none.
	Multiple float64

	// Ratio is the time per op over that of [Baseline] in the same conditions;
	// its N is 0 if there is none. It is the median over pairs of slices that
	// were measured next to one another, which the slow noise of a shared
	// machine hits alike; in a run that was interrupted one may lack its pair.
	Ratio stats.Summary

	// Lag is the autocorrelation, at lag 1, of the logarithms of the times per op,
	// and RatioLag that of the ratios; not a number of too few. See [stats.Lag1].
	Lag, RatioLag float64

	Contaminated int // slices, see [Slice.Contaminated]
	Apart        int // slices, see [Slice.Apart]
}

// Figures returns the figures of a row of r that has at least one slice.
func (r *Run) Figures(row *Row) Figures {
	f := Figures{NsPerOp: stats.Summarize(row.nsPerOp()), Rate: stats.Summarize(row.rates()), RatioLag: math.NaN()}
	f.Lag = stats.Lag1(stats.Logs(row.nsPerOp()))
	for _, s := range row.Slices {
		if s.Contaminated() != "" {
			f.Contaminated++
		}
		if s.Apart() {
			f.Apart++
		}
	}
	if ref := r.yardstick(row); ref != nil {
		f.Multiple = f.NsPerOp.Median / stats.Summarize(ref.nsPerOp()).Median
	}
	if base := r.BaselineOf(row); base != nil {
		pairs := ratios(row.nsPerOp(), base.nsPerOp())
		f.Ratio, f.RatioLag = stats.Summarize(pairs), stats.Lag1(stats.Logs(pairs))
	}
	return f
}

// Doubtful reports whether half of the slices or more are contaminated, so that
// the median may be too.
func (f Figures) Doubtful() bool { return 2*f.Contaminated >= f.NsPerOp.N }

// NeverTogether reports whether in half of the slices or more the workers may
// have taken turns instead of running at the same time.
func (f Figures) NeverTogether() bool { return 2*f.Apart >= f.NsPerOp.N }

func ratios(row, base []float64) []float64 {
	pairs := make([]float64, min(len(row), len(base)))
	for i := range pairs {
		pairs[i] = row[i] / base[i]
	}
	return pairs
}

// yardstick returns the FetchAddPadded row to measure row by: as many threads, and
// pinned as row is if there is one, otherwise pinned at least.
func (r *Run) yardstick(row *Row) (ref *Row) {
	for i := range r.Rows {
		c := &r.Rows[i]
		if c.Workload == FetchAddPadded && c.Variant == Reference && c.Threads == row.Threads && len(c.Slices) > 0 {
			if c.Pinned == row.Pinned {
				return c
			}
			if c.Pinned {
				ref = c
			}
		}
	}
	return ref
}

// BaselineOf returns the [Baseline] row that differs from row in the variant only,
// nil if there is none with slices.
func (r *Run) BaselineOf(row *Row) *Row {
	want := *row
	want.Variant = Baseline
	name := want.Name()
	for i := range r.Rows {
		if c := &r.Rows[i]; c.Variant == Baseline && c.Threads == row.Threads && len(c.Slices) > 0 && c.Name() == name {
			return c
		}
	}
	return nil
}

func (r *Row) nsPerOp() []float64 { return r.each(Slice.NsPerOp) }
func (r *Row) rates() []float64   { return r.each(Slice.Rate) }

func (r *Row) each(figure func(Slice) float64) []float64 {
	values := make([]float64, len(r.Slices))
	for i, s := range r.Slices {
		values[i] = figure(s)
	}
	return values
}
