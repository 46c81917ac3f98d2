package summary

import (
	"slices"

	"xidlab/harness/stats"
)

// A Comparison compares a variant with a rival variant on one workload at one thread count.
type Comparison struct {
	Variant, Workload string
	Threads           int
	Ratio             stats.Summary // the variant's throughput divided by the rival's, with its own 95 % interval
	Unreliable        bool
	// Faster is set if the variant leads by more than [Margin]. All such claims from one call of
	// [Summary.Against] hold jointly with 95 % confidence.
	Faster bool
}

// Against compares every other variant with the variant rival, at each thread count of the
// headline mode in ascending order. It omits a workload if the variant or the rival skipped all or
// part of it.
func (s *Summary) Against(rival string) (list []Comparison) {
	b := slices.Index(s.Variants, rival)
	if b < 0 {
		return nil
	}
	rows := s.Run.Headline()
	var threads []int
	for _, row := range rows {
		threads = append(threads, row.Threads)
	}
	slices.Sort(threads)
	var samples [][]float64
	for _, n := range slices.Compact(threads) {
		for _, c := range s.panel(n, rows).Cases {
			for a, name := range s.Variants {
				if pairs := ratios(c.Cells[a], c.Cells[b]); a != b && len(pairs) > 0 {
					samples = append(samples, pairs)
					list = append(list, Comparison{
						Variant: name, Workload: c.Workload, Threads: n, Ratio: stats.Summarize(pairs),
						Unreliable: c.Cells[a].Unreliable || c.Cells[b].Unreliable,
					})
				}
			}
		}
	}
	confidence := 1 - (1-stats.DefaultConfidence)/float64(len(list))
	for i := range list {
		list[i].Faster = !s.Run.Partial && !s.paced() && exceedsOne(samples[i], confidence)
	}
	return list
}
