package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Mean is the [Case.Workload] of a geometric mean.
const Mean = "geometric mean"

// A Matrix has the speed-up of each variant on each workload, in the headline mode of a run.
type Matrix struct {
	Run      *measured.Run
	Mode     string
	Baseline string
	Variants []string // in the order of the run
	Panels   []Panel  // for the lowest and the highest thread count, and for each value of the parameter workers
}

// A Panel has the cases of one thread count.
type Panel struct {
	Threads int
	Cases   []Case
	// Mean covers the Common cases that every variant ran. It has no cells for a sweep, or if there is only one such
	// case. A variant that ran none, or skipped some because it has only sessions, has no mean and removes no case.
	Mean       Case
	Common     int
	Simplified []evidence.Skip // the variants that left out work which another did
}

// A Case compares the variants on one workload.
type Case struct {
	Workload string // with its parameters
	Cells    []Cell // one for each variant
}

// A Cell is the result of one variant in one case. A figure that it lacks has no samples.
type Cell struct {
	Rate, Speedup stats.Summary
	Fastest       bool // it has not lost to the fastest, but another variant has
	Unreliable    bool // external load has touched most samples of the variant or of the baseline
}

// NewMatrix returns the matrix of r, or nil if r has no samples of any variant.
func NewMatrix(r *measured.Run) *Matrix {
	all := rank.New(r)
	if all == nil {
		return nil
	}
	m := &Matrix{Run: r, Mode: r.Headline()[0].Mode(), Baseline: all.Baseline, Variants: r.Variants()}
	lines := len(all.Cases(all.Ends()...)) + len(all.Ends())
	confidence := Confidence((len(m.Variants)-1)*lines + 1) // all lines share one error rate
	for _, n := range all.Ends() {
		p := Panel{Threads: n}
		for _, c := range all.Cases(n) {
			p.Cases = append(p.Cases, m.relate(c.Row.FullName(), c.Entries, confidence))
			p.Simplified = append(p.Simplified, c.Simplified...)
		}
		var means map[string]rank.Entry
		if means, p.Common = m.means(rank.WithoutFullTraces(all.Cases(n))); p.Common > 1 && r.Facts.Swept == "" {
			p.Mean = m.relate(Mean, means, confidence)
		}
		m.Panels = append(m.Panels, p)
	}
	return m
}

// means returns the mean of each variant that has one, and the number of their cases.
func (m *Matrix) means(cases []rank.Case) (map[string]rank.Entry, int) {
	designs, means := m.Run.Designs, map[string]rank.Entry{}
	skips := func(variant string) func(rank.Case) bool {
		return func(c rank.Case) bool { return c.Rates(variant) == nil }
	}
	counted := Only(m.Variants, func(variant string) bool {
		absent := !m.Run.Partial && variant != m.Baseline && !rank.Ran(cases, variant)
		limited := designs.SessionsOnly(variant) && !designs.SessionsOnly(m.Baseline)
		return !absent && !(limited && slices.ContainsFunc(cases, skips(variant)))
	})
	for _, variant := range counted {
		cases = slices.DeleteFunc(cases, skips(variant))
	}
	for _, variant := range counted {
		means[variant] = rank.Overall(cases, variant)
	}
	return means, len(cases)
}

// relate marks the fastest variants by the rule of the choice.
func (m *Matrix) relate(workload string, entries map[string]rank.Entry, confidence float64) Case {
	c, base := Case{Workload: workload}, entries[m.Baseline]
	var leader rank.Series
	for _, variant := range m.Variants {
		if rates := entries[variant].Rates; leader == nil || rates.Over(leader).Median > 1 {
			leader = rates
		}
	}
	loses := func(variant string) bool { return outruns(leader, entries[variant].Rates, confidence) }
	ranked := !m.Run.Partial && !m.Run.Facts.Paced && slices.ContainsFunc(m.Variants, loses)
	for _, variant := range m.Variants {
		e, cell := entries[variant], Cell{}
		if e.Rates != nil {
			cell = Cell{stats.Summarize(e.Rates), e.Rates.Over(base.Rates), ranked && !loses(variant), e.Unreliable || base.Unreliable}
		}
		c.Cells = append(c.Cells, cell)
	}
	return c
}
