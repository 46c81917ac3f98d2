package measure

import (
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/stats"
)

// planCurve thins the default thread counts, which are the powers of two and the highest count, to as many as a
// scaling fit needs. It keeps the powers of four, so no step is over fourfold.
func planCurve(cfg *sample.Config) {
	for _, spare := range []int{8, 32, 128, 512, 2} { // the step from 1 to 2 shows the first contention, so 2 goes last
		if len(cfg.Threads) > stats.MinPoints && spare < slices.Max(cfg.Threads) {
			cfg.Threads = slices.DeleteFunc(cfg.Threads, func(n int) bool { return n == spare })
		}
	}
	if n := len(cfg.Threads); n > 2 {
		cfg.Curve = slices.Clone(cfg.Threads[1 : n-1])
	}
}

// addStoreCurve adds the lower ones of three or more thread counts to the store stage. In a quick run, only the first
// workload gets them. Unless planCurve has saved time for them, they must fit in the stage's budget.
func (p *plan) addStoreCurve(quick bool) {
	store, threads := *p.store, p.workloads.Threads
	if len(threads) < 3 || threads[1] > len(store.CPUs) { // a curve ends at the number of CPUs
		return
	}
	store.Curve = slices.DeleteFunc(slices.Clone(threads), func(n int) bool {
		return n > len(store.CPUs) || slices.Contains(store.Threads, n)
	})
	store.Threads = slices.Sorted(slices.Values(slices.Concat(store.Curve, store.Threads)))
	wanted, loads := store.Wanted, store.Loads[:len(oltp.Families())]
	if quick {
		loads = loads[:1]
	}
	store.Wanted = func(variant, load string, threads int) bool {
		if slices.Contains(store.Curve, threads) {
			return slices.ContainsFunc(loads, func(l workload.Load) bool { return l.Name() == load })
		}
		return wanted(variant, load, threads)
	}
	if len(p.workloads.Curve) > 0 || sample.LeastBudget(store) <= store.Budget {
		*p.store = store
	} else if p.workloads.Slices == 0 && !quick {
		p.notes = append(p.notes, "the store gets no scaling curve in so little time: give a longer -duration")
	}
}
