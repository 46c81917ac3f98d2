package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
)

// scaleBudget returns the part of a variant's time that the scale check gets.
func (c *Config) scaleBudget() time.Duration {
	if c.ScaleWorkers == 0 {
		return 0
	}
	return c.Budget / 5
}

// checkScale runs the scale check after the histories, and prints its violation. It also runs briefly after a
// violation in those, because that may be a mere lag which hides a worse bug. It does not run after a blocked call.
func (s *subject) checkScale(ctx context.Context) {
	budget := s.scaleBudget()
	if s.ScaleWorkers == 0 || blocked(s.recorded) {
		return
	} else if s.recorded.Violation != nil {
		budget = min(budget, time.Second)
	}
	s.Progress(1, s.variant.Name+": scale check")
	r := s.scale(ctx, scale.Config{New: s.variant.New, Workers: s.ScaleWorkers, Budget: budget, Patience: Timeout,
		Heap: func() int64 { return lifecycle.LiveHeap(false) }})
	if cause, frames, _ := strings.Cut(format.Printable(r.Violation), "\n"); cause != "" {
		fmt.Fprint(s.Out, format.Paragraph("", 2, s.variant.Name+" fails the scale check "+cause))
		for line := range strings.Lines(frames) {
			fmt.Fprintln(s.Out, " ", strings.TrimSuffix(line, "\n"))
		}
		fmt.Fprintln(s.Out)
	}
	if s.scaled = r; r.Failure != nil {
		calls := slices.SortedFunc(slices.Values(r.Failure.Calls), func(a, b calllog.Call) int {
			return cmp.Compare(a.Called, b.Called)
		})
		s.fail(finding{By: "the scale check " + r.Where, Failure: r.Failure, Calls: calls}, nil, "", false)
	}
}

// blocked reports whether a call in a failed history has not returned.
func blocked(r *stress.Report) bool {
	pending := func(o history.Op) bool { return o.IsPending() }
	return r.Violation != nil && !r.Violation.Breach && slices.ContainsFunc(r.Violation.History.Ops, pending)
}
