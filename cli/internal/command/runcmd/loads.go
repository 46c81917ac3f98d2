package runcmd

import (
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/harness/trace/replay"
	"xidlab/harness/workload"
	"xidlab/variants"
)

// fewThreads keeps the first, the middle and the last of the ascending thread counts, so that a run
// with every workload takes less than five minutes. It also keeps those that the run has begun.
// Where the time allows it, it keeps the smallest counts too, so that there are enough for a scaling fit.
func fewThreads(threads []int, begun []result.Row, quick bool) []int {
	most := threads[len(threads)-1]
	keep := []int{threads[0], most}
	for _, row := range begun {
		keep = append(keep, row.Threads)
	}
	if most <= mostForScalingFit && !quick {
		keep = append(keep, threads[:min(len(threads), stats.MinPoints-1)]...)
	}
	if most <= mostForThreeCounts {
		keep = append(keep, threads[(len(threads)-1)/2])
	}
	return slices.DeleteFunc(threads, func(n int) bool { return !slices.Contains(keep, n) })
}

func needsOnlySessions(l workload.Load) bool {
	_, replays := l.(*replay.Load) // in full or reduced
	return replays || base.OnStore(l) || slices.Contains(base.SessionLoads, l.Name())
}

const reduction = " has no savepoints or SSI for any variant."

func isReduction(caveat string) bool { return strings.HasSuffix(caveat, reduction) }

// withReducedTraces adds the reduced form of each trace that a chosen variant cannot replay for lack of plain calls.
// One writer is too few for the sessions of a trace, so nothing is reduced for such a variant alone.
func withReducedTraces(loads []workload.Load, chosen []variants.Variant) (all []workload.Load, caveats []string) {
	needsIt := func(v variants.Variant) bool { return base.SessionsOnly(v) && !base.OneWriter(v) }
	for _, l := range loads {
		all = append(all, l)
		if full, ok := l.(*replay.Load); ok && slices.ContainsFunc(chosen, needsIt) {
			if reduced := full.Reduced(); reduced != full {
				all, caveats = append(all, reduced), append(caveats, reduced.Name()+reduction)
			}
		}
	}
	return all, caveats
}

// sharedSetup marks a workload whose samples can share one manager; see harness.Config.
type sharedSetup struct{ *workload.Mix }

func (sharedSetup) Reusable() {}

// favourScorecard adds the scorecard's further workloads, and gives its cases most of the samples.
// It plans no time for the plain calls of the variants with only sessions.
func favourScorecard(cfg *harness.Config, sessionsOnly []variants.Variant, quick bool) {
	for _, mix := range workload.Operations() {
		if mix.Name() == base.OldRows {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, sharedSetup{mix})
		} else if slices.Contains(base.ScorecardLoads, mix.Name()) {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, mix)
		}
	}
	most, last := slices.Max(cfg.Threads), len(cfg.Loads)-1
	ranked := cfg.Loads[last].Name() // the trace, or its reduced form
	reduced := ranked != base.BuiltinTrace
	if reduced {
		cfg.Loads, cfg.HeadlineLoads = cfg.Loads[:last], append(cfg.HeadlineLoads, cfg.Loads[last])
	}
	cfg.Weight = func(load string, threads int) int {
		switch {
		case threads < most:
			return 0
		case load == ranked && !quick && reduced:
			return traceWeight - 1 // the full trace has the rest
		case load == ranked && !quick:
			return traceWeight
		case (load == "session-txn" || load == "session-guarded") && !quick:
			return sessionWeight
		}
		return 1
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		if reduced && load == ranked {
			return threads == most
		}
		if base.HasVariant(sessionsOnly, variant) && !slices.Contains(base.SessionLoads, load) {
			return false
		}
		return load != base.OldRows || threads == most || !quick && threads == cfg.Threads[0]
	}
	if quick {
		cfg.MinRounds = 2
	}
}
