package summary

import (
	"xidlab/harness/internal/rank"
	"xidlab/internal/stats"
)

// A Comparison compares a variant with a rival variant on one workload at one thread count.
type Comparison struct {
	Variant, Workload string
	Threads           int
	Ratio             stats.Summary // the variant's throughput divided by the rival's, with its own 95 % interval
	Unreliable        bool
	// Faster is set if the variant leads by more than [rank.Margin]. All such claims from one call of
	// [Summary.Against] hold jointly with 95 % confidence.
	Faster bool
}

// Against compares every other variant with the variant rival, at each thread count of the
// headline mode in ascending order. It omits a workload if the variant or the rival skipped all or
// part of it.
func (s *Summary) Against(rival string) (list []Comparison) {
	m := rank.New(s.Run)
	if m == nil {
		return nil
	}
	var cases []rank.Case // of each comparison
	for _, c := range m.Cases(m.Threads...) {
		for _, name := range s.Variants {
			if ratio := c.Rates(name).Over(c.Rates(rival)); name != rival && ratio.N > 0 {
				cases = append(cases, c)
				list = append(list, Comparison{
					Variant: name, Workload: c.Row.FullName(), Threads: c.Row.Threads, Ratio: ratio,
					Unreliable: c.Entries[name].Unreliable || c.Entries[rival].Unreliable,
				})
			}
		}
	}
	confidence := 1 - (1-stats.DefaultConfidence)/float64(len(list))
	for i, c := range cases {
		list[i].Faster = !s.Run.Partial && !s.Run.Facts.Paced && c.Rates(list[i].Variant).Beats(c.Rates(rival), confidence)
	}
	return list
}
