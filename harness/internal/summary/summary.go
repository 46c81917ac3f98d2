// Package summary computes the matrix of a run: the speed-up of each variant over a baseline on each workload, in the
// headline mode (see [measured.ModeRank]). The terminal, the overview plot and the report show it. It recommends nothing,
// because package verdict does that.
//
// A speed-up is the median ratio of samples that were taken next to each other in
// random order. Each has its own 95 % interval. The claims that one variant is
// faster than another hold together with 95 % confidence (Bonferroni).
package summary

import (
	"math"
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Mean is the [Case.Workload] of a geometric mean.
const Mean = "geometric mean"

// A Summary covers the headline mode of one run.
type Summary struct {
	Run      *measured.Run
	Mode     string   // the headline mode, as [measured.Row.Mode] describes it
	Baseline string   // the first measured one of [measured.RunFacts.Baseline], [measured.Baseline] and all variants
	Variants []string // the variants in the order of the run, including the baseline
	Panels   []Panel  // one for the lowest and one for the highest thread count, and for each value of the parameter workers
}

// A Panel holds the cases of one thread count.
type Panel struct {
	Threads int
	Cases   []Case
	// Overall is the geometric mean over the cases that every variant ran, in which the cases of one
	// workload, such as txn-snapshot, together count once. Common is the number of those cases.
	// A variant that skipped cases because it offers only sessions has no mean, and removes no case from it.
	Overall Case
	Common  int

	simplified []evidence.Skip
	common     []rank.Case // the cases of Overall
	fullTraces int         // cases that the mean has in their reduced form
	meanless   []string    // the variants that are left out of Overall
}

// A Case compares the variants on one workload.
type Case struct {
	Workload string // the workload's name with its parameters
	Cells    []Cell // one for each of [Summary.Variants]
}

// A Cell is the result of one variant in one case.
type Cell struct {
	Row *measured.Row // nil in [Panel.Overall]; also nil if the variant skipped all or part of the workload
	// Speedup is the variant's throughput divided by the baseline's. Speedup.N is 0 if either
	// throughput is missing. If Speedup.Short reports true, Lo and Hi are the range of the values and
	// not a 95 % interval.
	Speedup stats.Summary
	// Fastest is set if no variant is significantly faster than this one, and the case has at least
	// one significant difference between variants.
	Fastest bool
	// Unreliable is set if, in at least half of this variant's or the baseline's samples, external
	// load interfered or the threads may not have overlapped.
	Unreliable bool

	rates rank.Series
}

// New summarizes r. It returns nil if r has no samples of any variant.
func New(r *measured.Run) *Summary {
	m := rank.New(r)
	if m == nil {
		return nil
	}
	s := &Summary{Run: r, Mode: r.Headline()[0].Mode(), Baseline: m.Baseline, Variants: r.Variants()}
	for _, n := range m.Ends() {
		s.Panels = append(s.Panels, s.panel(n, m.Cases(n)))
	}
	if !r.Partial && !r.Facts.Paced {
		s.rank()
	}
	return s
}

func (s *Summary) panel(threads int, cases []rank.Case) Panel {
	p := Panel{Threads: threads}
	for _, c := range cases {
		p.Cases = append(p.Cases, s.relate(c.Row.FullName(), c.Entries))
		p.simplified = append(p.simplified, c.Simplified...)
	}
	cases = rank.WithoutFullTraces(cases)
	p.fullTraces = len(p.Cases) - len(cases)
	common, means := slices.Clone(cases), map[string]rank.Entry{}
	for _, name := range s.Variants {
		skipped := func(c rank.Case) bool { return c.Entries[name].Row == nil }
		absent := !s.Run.Partial && name != s.Baseline && !rank.Ran(cases, name)
		if absent || s.Run.Designs.SessionsOnly(name) && !s.Run.Designs.SessionsOnly(s.Baseline) && slices.ContainsFunc(cases, skipped) {
			p.meanless = append(p.meanless, name)
		} else {
			common = slices.DeleteFunc(common, skipped)
		}
	}
	for _, name := range s.Variants {
		rounds := math.MaxInt
		for _, c := range common {
			rounds = min(rounds, len(c.Rates(name)))
		}
		if !slices.Contains(p.meanless, name) {
			means[name] = rank.Overall(common, name, rounds)
		}
	}
	p.Overall, p.Common, p.common = s.relate(Mean, means), len(common), common
	return p
}

// relate returns a case with the speed-ups of the entries.
func (s *Summary) relate(workload string, entries map[string]rank.Entry) Case {
	c, base := Case{Workload: workload}, entries[s.Baseline]
	for _, name := range s.Variants {
		e := entries[name]
		speedup := e.Rates.Over(base.Rates)
		c.Cells = append(c.Cells, Cell{Row: e.Row, Speedup: speedup, Unreliable: e.Unreliable || speedup.N > 0 && base.Unreliable, rates: e.Rates})
	}
	return c
}

// compared returns the cells that have a speed-up, without the baseline's own.
func (s *Summary) compared() (cells []Cell) {
	for _, p := range s.Panels {
		for _, c := range p.Cases {
			for v, cell := range c.Cells {
				if cell.Speedup.N > 0 && s.Variants[v] != s.Baseline {
					cells = append(cells, cell)
				}
			}
		}
	}
	return cells
}

// HalfWidth returns the typical precision of the speed-ups: the median [stats.Summary.Spread] of
// those that have a confidence interval. The second result is false if none has an interval.
func (s *Summary) HalfWidth() (share float64, ok bool) {
	var spreads []float64
	for _, cell := range s.compared() {
		if !cell.Speedup.Short() {
			spreads = append(spreads, cell.Speedup.Spread())
		}
	}
	if len(spreads) == 0 {
		return 0, false
	}
	return stats.Summarize(spreads).Median, true
}
