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
	"xidlab/variants"
)

func needsOnlySessions(l workload.Load) bool {
	kind := workloads.Facts(l).Kind
	return kind != measured.KindCalls && kind != measured.KindLevels
}

func onStore(l workload.Load) bool { return workloads.Facts(l).Kind.OnStore() }

func yields(l workload.Load) bool { return workloads.Facts(l).Kind == measured.KindStore }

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

// favourScorecard adds the scorecard's further workloads, and gives its cases most of the samples.
// It plans no time for the plain calls of the variants with only sessions.
func favourScorecard(cfg *sample.Config, sessionsOnly []variants.Variant, quick bool) {
	kinds := map[string]measured.Kind{}
	for _, e := range workloads.All() {
		if kinds[e.Name] = e.Kind; e.Name == workloads.OldRows {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, sharedSetup{e.Load.(*workload.Mix)})
		} else if e.Scorecard {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, e.Load)
		}
	}
	sessions := workloads.Names(workloads.Entry.ThroughSessions)
	curves := workloads.Names(workloads.Entry.HasCurve)
	most, last := slices.Max(cfg.Threads), len(cfg.Loads)-1
	ranked := cfg.Loads[last].Name() // the trace, or its reduced form
	reduced := ranked != workloads.BuiltinTrace
	if reduced {
		cfg.Loads, cfg.HeadlineLoads = cfg.Loads[:last], append(cfg.HeadlineLoads, cfg.Loads[last])
	}
	cfg.Weight = func(load string, threads int) int {
		switch {
		case threads < most && len(cfg.Curve) > 0 && slices.Contains(curves, load):
			return 1 // the other points are read against this one
		case threads < most:
			return 0
		case load == ranked && !quick && reduced:
			return traceWeight - 1 // the full trace has the rest
		case load == ranked && !quick:
			return traceWeight
		case kinds[load] == measured.KindSessions && !quick:
			return sessionWeight
		}
		return 1
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		if slices.Contains(cfg.Curve, threads) && !slices.Contains(curves, load) {
			return false
		}
		if reduced && load == ranked {
			return threads == most
		}
		if has(sessionsOnly, variant) && !slices.Contains(sessions, load) {
			return false
		}
		return load != workloads.OldRows || threads == most || !quick && threads == cfg.Threads[0]
	}
	if quick {
		cfg.MinRounds = 2
	}
}
