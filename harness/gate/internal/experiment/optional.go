package experiment

import (
	"fmt"

	"xidlab/internal/format"
)

func (e *Experiment) optional(b Benchmark) bool { return e.Optional != nil && e.Optional(b) }

// leavesOut reports whether the budget has ended before the verdict of an optional benchmark, and its samples so far
// show no sign of a regression. Any other undecided benchmark is inconclusive.
func (e *Experiment) leavesOut(b *Subject, final Report) bool {
	outOfTime := b.Uncalibrated || e.Rule.assess(b, e.AllocTolerance, false).needs.first
	return b.optional && final.Verdict == Inconclusive && outOfTime &&
		e.looksWorse(b.Benchmark, nil) < alwaysWorse && e.looksWorse(b.Benchmark, b.First) == notWorse
}

func (e *Experiment) noteLeftOut(left []Benchmark) {
	var names []string
	for _, b := range left {
		names = append(names, b.String())
	}
	if len(left) > 0 {
		e.note(fmt.Sprintf("the verdict does not cover %s, which had only a first look: %s; a slowdown that starts "+
			"late passes there, so raise -budget, or name their workloads with -workload",
			format.Plural(len(left), "benchmark"), format.List(names, "and")))
	}
}
