package check

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/check/internal/scale"
	"xidlab/internal/calllog"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/internal/inspect"
)

// unchecked returns what no check covers on managers like m.
func unchecked(m core.Manager) (gaps []string) {
	if _, only := core.AsSessionsOnly(m); only && !calllog.Of(m).HasXids() {
		gaps = append(gaps, "plain calls (it offers only sessions)")
	} else if lacks := coretest.Lacks(m); len(lacks) > 0 && !only {
		gaps = append(gaps, "missing "+strings.ReplaceAll(strings.Join(lacks, "/"), "core.", ""))
	}
	gaps = append(gaps, inspect.VacuumGaps(m)...)
	if inspect.BypassesSessions(m) {
		gaps = append(gaps, "the sessions of its Open (they name a manager of another type)")
	}
	if core.HorizonLags(m) && !horizon.Absent(m) {
		gaps = append(gaps, "an exact horizon")
	}
	if l, ok := m.(core.Limiter); ok && l.MaxOpen() > 0 {
		gaps = append(gaps, fmt.Sprintf("more than %d open transactions", l.MaxOpen()))
	}
	return gaps
}

// gaps returns what the config leaves unchecked on every variant.
func (c *Config) gaps() (gaps []string) {
	if c.Trace != "" {
		gaps = append(gaps, "the trace as a whole (each recording replays one part of about "+
			format.Compact(excerptOps)+" operations)")
		if c.Loads == nil {
			gaps = append(gaps, "the workloads that provoke races (leave out -trace)")
		}
	}
	return gaps
}

func anySuite(all []*subject) bool {
	return slices.ContainsFunc(all, func(s *subject) bool { return s.suite != nil })
}

func (s *subject) failsSuite() bool { return s.suite != nil && len(s.suite.Failures) > 0 }

// brokenBy is the error of the variants that broke a promise.
func brokenBy(all []*subject) error {
	var wrong []string
	for _, s := range all {
		if s.recorded.Violation != nil || s.failsSuite() || s.scaled.Violation != "" {
			wrong = append(wrong, s.variant.Name)
		}
	}
	if wrong == nil {
		return nil
	}
	return fmt.Errorf("%w by %s", exit.ErrBroken, strings.Join(wrong, ", "))
}

// idleOn is the error of those on which hardly anything overlapped, unless what was
// recorded was wrong or too little to tell.
func idleOn(all []*subject) error {
	var idle []string
	skipped := 0
	for _, s := range all {
		if r := s.recorded; r.Cells == 0 && r.Left == 0 && len(r.Notes) > 0 { // its notes name the workloads
			skipped++
		} else if r.Violation == nil && !s.failsSuite() && r.Idle() {
			idle = append(idle, s.variant.Name)
		}
	}
	if skipped == len(all) {
		return exit.UsageError(errors.New("every chosen workload was skipped for lack of a capability: choose others with -workload or -variant"))
	}
	if idle == nil {
		return nil
	}
	return exit.EnvironmentError(fmt.Errorf("vacuous check: hardly any operations overlapped on %s; use two idle CPUs, or -threads 8 and a longer -duration", strings.Join(idle, ", ")))
}

// verdict returns the result, which err decides, and what was not checked. omitted holds for all variants.
func verdict(all []*subject, omitted []string, races int, err error) string {
	operations, left := 0, 0
	var warnings []string
	for _, s := range all {
		operations, left = operations+s.recorded.Ops, left+s.recorded.Left
		warnings = append(warnings, s.outcome().Warnings...)
		own := s.gaps
		if s.recorded.Cells == 0 {
			own = append(slices.Clip(own), "any history")
		}
		if len(own) > 0 {
			omitted = append(omitted, s.variant.Name+": "+strings.Join(own, ", "))
		}
	}
	if left > 0 {
		omitted = append(omitted, format.Plural(left, "recording")+" (raise -duration)")
	}
	if slices.ContainsFunc(all, func(s *subject) bool { return s.scaled == scale.Result{} }) {
		omitted = append(omitted, "many workers and an old reader, writer or abort")
	}
	omitted = append(omitted, "rare schedules and data races (xbench explore)", "isolation (-isolation)")
	if races > 0 && exit.Code(err) != exit.Failed {
		err = exit.WithCode(exit.Failed, errors.New("the race detector found "+format.Plural(races, "data race")))
	}
	passed := fmt.Sprintf("no violation in %s operations of %s%s",
		format.Compact(operations), format.Plural(len(all), "variant"), reach(all))
	return exit.Verdict(err, strings.Join(append([]string{passed}, warnings...), ". "), omitted...)
}

func (s *subject) outcome() Outcome {
	o := Outcome{Blocked: blocked(s.recorded) || s.scaled.Blocked}
	warn := func(text string) {
		o.Warnings = append(o.Warnings, format.Line("WARNING for "+s.variant.Name+": "+text))
	}
	if s.suite != nil {
		o.Blocked = o.Blocked || s.suite.Blocked
		for _, w := range s.suite.Warnings {
			warn(w.Text)
		}
	}
	if s.scaled.Warning != "" {
		warn(s.scaled.Warning +
			"; enlarge its table, declare the limit with MaxOpen, or measure the store with fewer workers")
	}
	switch v := s.recorded.Violation; {
	case v != nil:
		o.Violation, o.Load = v.Proof.Text, v.Load
	case s.failsSuite():
		o.Violation = "the conformance suite fails at " + s.suite.Failures[0].Check
	default:
		o.Violation, _, _ = strings.Cut(s.scaled.Violation, "\n")
	}
	o.Violation = cmp.Or(s.told, o.Violation)
	return o
}
