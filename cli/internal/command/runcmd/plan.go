package runcmd

import (
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/endure"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A runPlan is what a run does. [configure] makes it from the flags, which nothing reads after that.
type runPlan struct {
	variants  []variants.Variant
	notes     []string                                 // what will differ from what a reader expects
	caveats   []string                                 // for the result
	check     time.Duration                            // for each built-in variant; 0 skips the stage
	recording func(pin.Topology) (check.Config, error) // calibrates the clocks for the check
	endurance endure.Config                            // a Length of 0 skips the stage
	workloads *harness.Config
	onStore   map[string]*harness.Config // by the names of measured.StoreStages; a skipped stage has no entry
	scorecard bool
	output    runOutput
	machine   machine
	waits     map[string]time.Duration // of a commit, by variant; see base.Invocation.CommitWait

	store, clients, final *harness.Config // these entries of onStore, or nil
	reserved              time.Duration   // the final gets this time, even if the other stages are late

	facts measured.RunFacts
}

// A runOutput says where the results of a run go, and how they are shown.
type runOutput struct {
	dir                           string
	json, details, explain, plots bool
	costs                         []string // with -costs, the variants to judge
	models                        string   // with -costs, the measured variants, whose models need a label
}

func (p *runPlan) checkBudget(v variants.Variant) time.Duration {
	if base.BuiltIn(v) || v.Fallback != "" {
		return p.check
	}
	return outsideRunCheck
}

// toCheck returns the variants whose check r still lacks.
func (p *runPlan) toCheck(r *measured.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.check == 0 || slices.ContainsFunc(r.Checks, func(c measured.Check) bool { return c.Variant == v.Name })
	})
}

// toEndure returns the variants without a violation whose endurance run r still lacks.
func (p *runPlan) toEndure(r *measured.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.endurance.Length == 0 || violates(r, v.Name) || slices.ContainsFunc(r.Endurance, func(e measured.Endurance) bool { return e.Variant == v.Name })
	})
}
