package measure

import (
	"slices"
	"time"

	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// A plan is what a run does. [configure] makes it from a Config.
type plan struct {
	variants  []variants.Variant
	notes     []string      // what will differ from what a reader expects
	caveats   []string      // for the result
	check     time.Duration // for each built-in variant; 0 skips the stage
	endurance endure.Config // a Length of 0 skips the stage
	workloads *sample.Config
	onStore   map[string]*sample.Config // by the names of measured.StoreStages; a skipped stage has no entry
	scorecard bool
	machine   machine
	waits     map[string]time.Duration // of a commit, by variant; see inspect.CommitWait

	store, clients, final *sample.Config // these entries of onStore, or nil
	reserved              time.Duration  // the final gets this time, even if the other stages are late

	facts measured.RunFacts
}

func (p *plan) checkBudget(v variants.Variant) time.Duration {
	if inspect.BuiltIn(v) || v.Fallback != "" {
		return p.check
	}
	return outsideRunCheck
}

// toCheck returns the variants whose check r still lacks.
func (p *plan) toCheck(r *measured.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.check == 0 || slices.ContainsFunc(r.Checks, func(c measured.Check) bool { return c.Variant == v.Name })
	})
}

// toEndure returns the variants without a violation whose endurance run r still lacks.
func (p *plan) toEndure(r *measured.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.endurance.Length == 0 || violates(r, v.Name) || slices.ContainsFunc(r.Endurance, func(e measured.Endurance) bool { return e.Variant == v.Name })
	})
}

func has(list []variants.Variant, name string) bool {
	return slices.ContainsFunc(list, func(v variants.Variant) bool { return v.Name == name })
}
