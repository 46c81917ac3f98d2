package checkcmd

import (
	"fmt"
	"time"

	"xidlab/core/coretest"
	"xidlab/harness/evidence"
)

// ConformanceTimeout is how long one check may take before the manager counts as blocked.
const ConformanceTimeout = time.Minute

// conformance holds the results of the conformance suite by variant.
type conformance map[string]*coretest.Report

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
