package result

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Warnings returns the caveats that apply to the statistics of r as a whole. They report cases
// with too few samples for a confidence interval, and the autocorrelation of the samples. Each
// warning is one or two lines long.
func Warnings(r *measured.Run) (warnings []string) {
	var short []stats.Summary
	var lags, ratioLags []float64
	rows, fewest := 0, math.MaxInt
	index := r.Index()
	for i := range r.Rows {
		row := &r.Rows[i]
		if len(row.Slices) == 0 {
			continue
		}
		rows++
		f := index.Figures(row)
		if f.NsPerOp.Short() {
			short = append(short, f.NsPerOp)
			continue
		}
		if !math.IsNaN(f.Correlation) {
			lags, fewest = append(lags, f.Correlation), min(fewest, f.NsPerOp.N)
		}
		if row.Variant != index.Baseline && !math.IsNaN(f.RatioCorrelation) {
			ratioLags = append(ratioLags, f.RatioCorrelation)
		}
	}
	if len(short) > 0 {
		least := slices.MinFunc(short, func(a, b stats.Summary) int { return a.N - b.N })
		warnings = append(warnings, fmt.Sprintf("%d of %d cases: %s.", len(short), rows, least.Warning()))
	}
	if len(lags) > 0 {
		lag := stats.Summarize(lags).Median
		line := fmt.Sprintf("Lag-1 autocorrelation of a case's samples, median over cases: %s for ns/op", signed(lag))
		if len(ratioLags) > 0 {
			line += fmt.Sprintf(", %s for ÷%s", signed(stats.Summarize(ratioLags).Median), index.Baseline)
		}
		// The median of many rows scatters less than one row does.
		if doubt := 2 / math.Sqrt(float64(fewest)*float64(len(lags))); lag > max(doubt, 0.1) {
			line += ":\nsamples are not independent, so ± is too small; compare the ratios, which pair adjacent samples."
		} else {
			line += "."
		}
		warnings = append(warnings, line)
	}
	return append(warnings, r.Incomparable()...)
}

// signed writes a correlation: "0.41", "-0.03".
func signed(x float64) string {
	return strings.Replace(strconv.FormatFloat(x, 'f', 2, 64), "-0.00", "0.00", 1)
}
