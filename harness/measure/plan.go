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
	store     *sample.Config     // or nil
	stages    []stage            // in their order; they include those two
	unranked  []variants.Variant // that only a stage has
	scorecard bool
	machine   machine
	waits     map[string]time.Duration // of a commit, by variant; see inspect.CommitWait
	facts     measured.RunFacts
}

// A stage takes samples.
type stage struct {
	title string
	*sample.Config
}

// checkBudget returns the time for the check of v, if a built-in variant gets so much.
func checkBudget(v variants.Variant, builtIn time.Duration) time.Duration {
	if inspect.BuiltIn(v) || v.Fallback != "" {
		return builtIn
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
