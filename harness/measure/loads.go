package measure

import (
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/trace/replay"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/variants"
)

func needsOnlySessions(l workload.Load) bool {
	kind := workloads.Facts(l).Kind
	return kind != measured.KindCalls && kind != measured.KindLevels
}

func onStore(l workload.Load) bool { return workloads.Facts(l).Kind.OnStore() }

func yields(l workload.Load) bool { return workloads.Facts(l).Kind == measured.KindStore }

func isPattern(l workload.Load) bool { return workloads.Facts(l).Pattern }

// holdsReader reports whether l keeps a reader open for a whole sample.
func holdsReader(l workload.Load) bool {
	store, ok := l.(*oltp.Load)
	return ok && store.Hold() > 0
}

func flushes(l workload.Load) bool {
	store, ok := l.(*oltp.Load)
	return ok && store.Flush() > 0
}

// addReducedTraces adds the reduced form of each trace that a chosen variant cannot replay for lack of plain calls.
// One writer is too few for the sessions of a trace, so nothing is reduced for such a variant alone.
func addReducedTraces(cfg *sample.Config, chosen []variants.Variant) (caveats []string) {
	needsIt := func(v variants.Variant) bool { return inspect.SessionsOnly(v) && !inspect.OneWriter(v) }
	loads, reduces := cfg.Loads, map[string]string{}
	cfg.Loads = nil
	for _, l := range loads {
		cfg.Loads = append(cfg.Loads, l)
		if full, ok := l.(*replay.Load); ok && slices.ContainsFunc(chosen, needsIt) && full.Reduced() != full {
			reduced := full.Reduced()
			cfg.Loads, reduces[reduced.Name()] = append(cfg.Loads, reduced), full.Name()
			caveats = append(caveats, reduced.Name()+" has no savepoints or SSI for any variant.")
		}
	}
	cfg.Facts = func(l workload.Load) measured.RowFacts {
		facts := workloads.Facts(l)
		facts.Reduces = reduces[l.Name()]
		return facts
	}
	return caveats
}

// sharedSetup marks a workload whose samples can share one manager; see sample.Config.
type sharedSetup struct{ *workload.Mix }

func (sharedSetup) Reusable() {}

func shareSetups(cfg *sample.Config) {
	for i, l := range cfg.Loads {
		if mix, ok := l.(*workload.Mix); ok && l.Name() == workloads.OldRows {
			cfg.Loads[i] = sharedSetup{mix}
		}
	}
}

// briefLoads returns the microbenchmark of the slide on threads. A variant without guards gets one that it can run.
func briefLoads(chosen []variants.Variant) []string {
	if slices.ContainsFunc(chosen, func(v variants.Variant) bool { return !runsStore(v, 1) }) {
		return []string{workloads.Guarded, "session-txn"}
	}
	return []string{workloads.Guarded}
}

// curveThreads thins the default thread counts, which are the powers of two and the highest count, to as many as a
// scaling fit needs. It keeps the powers of four, so no step is over fourfold.
func curveThreads(threads []int) []int {
	for _, spare := range []int{8, 32, 128, 512, 2} { // the step from 1 to 2 shows the first contention, so 2 goes last
		if len(threads) > stats.MinPoints && spare < slices.Max(threads) {
			threads = slices.DeleteFunc(threads, func(n int) bool { return n == spare })
		}
	}
	return threads
}
