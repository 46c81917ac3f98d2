package checkcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/endure"
	"xidlab/core/coretest"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/harness/evidence"
	"xidlab/harness/result"
	"xidlab/internal/format"
	"xidlab/internal/scorecard"
	"xidlab/variants"
)

// StoreWorkers is the larger number of workers with which the store ranks the variants.
const StoreWorkers = 256

// ScaleBudget returns the part of a variant's time that the scale check gets.
func ScaleBudget(all time.Duration) time.Duration { return all / 5 }

func runScale(
	ctx context.Context, inv *base.Invocation, v variants.Variant, workers int, budget time.Duration,
	after *stress.Report,
) scale.Result {
	if Blocked(after) {
		return scale.Result{}
	} else if after.Violation != nil {
		budget = min(budget, time.Second)
	}
	r := inv.Scale(ctx, scale.Config{New: v.New, Workers: workers, Budget: budget, Patience: ConformanceTimeout,
		Heap: func() int64 { return endure.LiveHeap(false) }})
	if cause, frames, _ := strings.Cut(format.Printable(r.Violation), "\n"); cause != "" {
		fmt.Fprint(inv.Out, format.Paragraph("", 2, v.Name+" fails the scale check "+cause))
		for line := range strings.Lines(frames) {
			fmt.Fprintln(inv.Out, " ", strings.TrimSuffix(line, "\n"))
		}
		fmt.Fprintln(inv.Out)
	}
	return r
}

// Blocked reports whether a call in a failed history has not returned.
func Blocked(r *stress.Report) bool {
	pending := func(o history.Op) bool { return o.IsPending() }
	return r.Violation != nil && !r.Violation.Breach && slices.ContainsFunc(r.Violation.History.Ops, pending)
}

// scaleWorkers returns 0 if the flags leave the scale check out.
func scaleWorkers(f *checkFlags, cfg *stress.Config) int {
	switch {
	case f.Workload != "" || f.Trace != "":
		return 0
	case f.Threads != "":
		return cfg.Modes[len(cfg.Modes)-1].Workers // the highest
	}
	return StoreWorkers
}

// scaleResults holds the results of the scale check by variant.
type scaleResults map[string]scale.Result

// reach describes the sizes that every variant has reached.
func (all scaleResults) reach() string {
	var checks []result.Check
	for _, r := range all {
		checks = append(checks, result.Check{Workers: r.Workers, Readers: r.Readers, ReaderAge: r.Age,
			Ages: evidence.Ages(r.Ages)})
	}
	return scorecard.Reach(checks)
}

// addTo enters the results into the evidence.
func (all scaleResults) addTo(e *evidence.Check) *evidence.Check {
	for i := range e.Subjects {
		s := &e.Subjects[i]
		r := all[s.Subject]
		s.Workers, s.Readers, s.ReaderAge, s.Ages = r.Workers, r.Readers, r.Age, evidence.Ages(r.Ages)
		if r.Warning != "" {
			s.Notes = append(s.Notes, s.Subject+": "+r.Warning)
		}
		if cause, _, _ := strings.Cut(r.Violation, "\n"); cause != "" && s.Violation == "" {
			s.Violation, s.In = cause, "the scale check"
		}
	}
	return e
}

// Warnings returns the weaknesses of a variant that the contract allows. suite may be nil.
func Warnings(variant string, suite *coretest.Report, r scale.Result) (sentences []string) {
	add := func(text string) { sentences = append(sentences, format.Line("WARNING for "+variant+": "+text)) }
	if suite != nil {
		for _, w := range suite.Warnings {
			add(w.Text)
		}
	}
	if r.Warning != "" {
		add(r.Warning + "; enlarge its table, declare the limit with MaxOpen, or measure the store with fewer workers")
	}
	return sentences
}
