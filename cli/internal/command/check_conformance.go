package command

import (
	"context"
	"fmt"
	"time"

	"xidlab/cli/internal/render"
	"xidlab/core/coretest"
	"xidlab/harness/evidence"
	"xidlab/variants"
)

// conformanceTimeout is how long one check may take before the manager counts as blocked.
const conformanceTimeout = time.Minute

// conformance holds the results of the conformance suite by variant.
type conformance map[string]*coretest.Report

// checkConformance runs the suite on the user's variants; go test does for the built-in ones.
func checkConformance(ctx context.Context, inv *invocation, subjects []variants.Variant) conformance {
	all := conformance{}
	for _, v := range subjects {
		if builtIn(v) || !hasVariant(inv.variants, v.Name) { // or a mutant
			continue
		}
		show := render.NewProgress(inv.log)
		show.Say(v.Name + ": conformance suite")
		r := coretest.Run(ctx, v.New, conformanceTimeout)
		show.Clear()
		render.Conformance(inv.out, v.Name, r)
		all[v.Name] = r
	}
	return all
}

func (c conformance) failed(variant string) bool {
	return c[variant] != nil && len(c[variant].Failures) > 0
}

func (c conformance) blocked(variant string) bool { return c[variant] != nil && c[variant].Blocked }

// addTo enters the results into the evidence. A failure counts as a violation.
func (c conformance) addTo(e *evidence.Check) *evidence.Check {
	for i := range e.Subjects {
		s := &e.Subjects[i]
		r := c[s.Subject]
		if r == nil {
			continue
		}
		s.Conformance = &evidence.Conformance{Passed: r.Passed, Failed: len(r.Failures)}
		for _, skip := range r.Skipped {
			s.Conformance.Skipped = append(s.Conformance.Skipped, fmt.Sprintf("%s (needs %s)", skip.Check, skip.Lacks))
		}
		for _, warning := range r.Warnings {
			s.Conformance.Warnings = append(s.Conformance.Warnings, warning.Check+": "+warning.Text)
		}
		if len(r.Failures) > 0 {
			s.Violation, s.In = r.Failures[0].Check, "the conformance suite"
		}
	}
	return e
}
