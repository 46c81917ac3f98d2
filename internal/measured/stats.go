package measured

import (
	"math"

	"xidlab/internal/stats"
)

// Figures are the summary statistics of a benchmark case.
type Figures struct {
	NsPerOp stats.Summary // see [Slice.NsPerOp]
	Rate    stats.Summary // see [Slice.Rate]

	// Multiple is the time per op divided by that of the reference workload [FetchAddPadded], at the
	// same thread count in the same run. It is 0 if that reference was not measured.
	Multiple float64

	// Ratio is the time per op divided by that of [Baseline] under the same conditions. Ratio.N is 0
	// if there is no baseline. The ratio is the median over pairs of samples that were measured back
	// to back, so slow drift in the machine's speed cancels out. In an interrupted run, a sample may
	// be unpaired.
	Ratio stats.Summary

	// Correlation is the lag-1 autocorrelation of the logarithms of the times per op, and RatioCorrelation that of the
	// ratios. Both are NaN if there are too few samples. See [stats.Lag1].
	Correlation, RatioCorrelation float64

	Contaminated int // number of samples affected by external load; see [Run.Disturbed]
	Apart        int // number of samples whose workers may not have overlapped; see [Slice.Apart]
}

// Figures returns the summary statistics of a row of the run. The row must have at least one sample.
func (x *Index) Figures(row *Row) Figures {
	f := Figures{NsPerOp: stats.Summarize(row.nsPerOp()), Rate: row.Rate(), RatioCorrelation: math.NaN()}
	f.Correlation = stats.Lag1(stats.Logs(row.nsPerOp()))
	f.Contaminated, f.Apart = x.run.judge(row, row.Slices)
	if ref := x.yardstick(row); ref != nil {
		f.Multiple = f.NsPerOp.Median / stats.Summarize(ref.nsPerOp()).Median
	}
	if base := x.BaselineOf(row); base != nil {
		pairs := ratios(row.nsPerOp(), base.nsPerOp())
		f.Ratio, f.RatioCorrelation = stats.Summarize(pairs), stats.Lag1(stats.Logs(pairs))
	}
	return f
}

// Doubtful reports whether at least half of the samples were affected by external load, so that the
// median is unreliable.
func (f Figures) Doubtful() bool { return 2*f.Contaminated >= f.NsPerOp.N }

// NeverTogether reports whether, in at least half of the samples, the workers may have alternated
// instead of running at the same time.
func (f Figures) NeverTogether() bool { return 2*f.Apart >= f.NsPerOp.N }

// Unreliable reports whether the figures of a row are [Figures.Doubtful] or [Figures.NeverTogether]. It is far cheaper
// than [Index.Figures].
func (r *Run) Unreliable(row *Row) bool {
	contaminated, apart := r.judge(row, row.Slices)
	return 2*max(contaminated, apart) >= len(row.Slices)
}

func ratios(row, base []float64) []float64 {
	pairs := make([]float64, min(len(row), len(base)))
	for i := range pairs {
		pairs[i] = row[i] / base[i]
	}
	return pairs
}

// Rate summarizes [Slice.Rate] over the samples. The row must have at least one.
func (r *Row) Rate() stats.Summary { return stats.Summarize(r.each(Slice.Rate)) }

func (r *Row) nsPerOp() []float64 { return r.each(Slice.NsPerOp) }

func (r *Row) each(figure func(Slice) float64) []float64 {
	values := make([]float64, len(r.Slices))
	for i, s := range r.Slices {
		values[i] = figure(s)
	}
	return values
}
