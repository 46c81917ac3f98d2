package scorecard

import (
	"maps"
	"math"
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/stats"
)

// A series is the logarithm of a variant's throughput in each round, or nil if it was not
// measured. The same round of two variants comes from adjacent samples.
type series []float64

func seriesOf(row *result.Row) (s series) {
	if row == nil {
		return nil
	}
	for _, sample := range row.Slices {
		s = append(s, math.Log(sample.Rate()))
	}
	return s
}

// mean is the geometric mean of the parts. It has as many rounds as the shortest part. A longer
// part contributes the means of consecutive samples, so every sample counts and pairs stay together.
func mean(parts []series) series {
	rounds := math.MaxInt
	for _, p := range parts {
		rounds = min(rounds, len(p))
	}
	if len(parts) == 0 || rounds == 0 {
		return nil
	}
	m := make(series, rounds)
	for i := range m {
		for _, p := range parts {
			block := p[i*len(p)/rounds : (i+1)*len(p)/rounds]
			for _, x := range block {
				m[i] += x / float64(len(block)*len(parts))
			}
		}
	}
	return m
}

// meanOfFamilies counts all cases of one workload, such as txn-snapshot, once.
func meanOfFamilies(cases []benchmark, variant string) series {
	families := map[string][]series{}
	for _, b := range cases {
		families[b.row.Workload] = append(families[b.row.Workload], seriesOf(b.cells[variant].Row))
	}
	var means []series
	for _, name := range slices.Sorted(maps.Keys(families)) {
		means = append(means, mean(families[name]))
	}
	return mean(means)
}

// over summarizes the paired ratios of s to other.
func (s series) over(other series, confidence float64) stats.Summary {
	ratios := make([]float64, min(len(s), len(other)))
	if len(ratios) == 0 {
		return stats.Summary{}
	}
	for i := range ratios {
		ratios[i] = math.Exp(s[i] - other[i])
	}
	return stats.SummarizeAt(ratios, confidence)
}
