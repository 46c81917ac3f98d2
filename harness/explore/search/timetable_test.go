//go:build sim

package search

import (
	"slices"
	"testing"
	"time"

	"xidlab/harness/explore"
)

// TestBudgetHolds: even if every job takes all its time, each gets some, and all end within a tenth of the budget.
func TestBudgetHolds(t *testing.T) {
	const budget = time.Minute
	for _, programs := range [][]explore.Program{Programs(), Programs()[4:14], Programs()[:1]} {
		for _, fails := range []bool{false, true} {
			plan := plan{Subjects: []searchJob{{Variant: "a"}, {Variant: "b"}}, Programs: programs, Deepen: true, Progress: len(programs) > 10, Processes: 2}
			jobs := plan.Jobs()
			times, clocks := newTimetable(workerPool{Processes: 2, Budget: budget}, jobs), make([]time.Duration, 2)
			for {
				process := slices.Index(clocks, slices.Min(clocks))
				i := times.take(budget - clocks[process])
				if i < 0 {
					break
				}
				if clocks[process] += jobs[i].Limit; fails {
					clocks[process] += jobs[i].Spare
					times.ended(&jobs[i], &outcome{Error: "wrong"})
				}
			}
			if slices.Max(clocks) > budget+budget/10 || !fails && (slices.Max(clocks) < budget/2 || slices.ContainsFunc(jobs, func(j searchJob) bool { return j.Limit <= 0 })) {
				t.Errorf("%d jobs, failing %v: they end after %v, or one has no time", len(jobs), fails, clocks)
			}
		}
	}
}
