package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/render"
	"xidlab/core/coretest"
	"xidlab/harness/history"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/internal/format"
	"xidlab/variants"
)

// check is a short xbench check. Its workloads are the default ones, whichever the run measures.
func (s *stagedRun) check(ctx context.Context) error {
	pending := s.plan.toCheck(s.rec.Run())
	if len(pending) == 0 {
		return nil
	}
	cfg, err := s.plan.recording(s.top)
	if err != nil {
		return err
	}
	show := render.NewProgress(s.Log)
	show.Stage("check: " + format.Plural(len(pending), "variant"))
	for i, v := range pending {
		cfg.Name, cfg.Manager, cfg.Budget = v.Name, v.New, s.plan.checkBudget(v)
		cfg.Progress = show.Part(i, len(pending), cfg.Budget)
		c, err := s.checkVariant(ctx, v, *cfg, show)
		if err == nil || c.Violation != "" {
			s.rec.Update(func(st *result.Stages) { st.Checks = append(st.Checks, c) })
		}
		if err := cmp.Or(s.rec.Save(), err); err != nil {
			return err
		}
	}
	return nil
}

func (s *stagedRun) checkVariant(ctx context.Context, v variants.Variant, cfg stress.Config, show *render.Progress) (result.Check, error) {
	logged := *s.Invocation
	logged.Out = s.Log // standard output is for the results
	c, dir := result.Check{Variant: v.Name}, base.PlotBase(s.rec.JSONPath())+"-violations"
	if suite := checkcmd.Conformance(ctx, &logged, []variants.Variant{v})[v.Name]; suite != nil {
		if c.Conformance, c.Blocked = suite.Passed, suite.Blocked; len(suite.Failures) > 0 {
			c.Violation = "the conformance suite fails at " + suite.Failures[0].Check
			if err := saveFailures(s.Log, filepath.Join(dir, v.Name+"-conformance.txt"), suite); err != nil || c.Blocked {
				return c, err
			}
		}
	}
	rep, err := s.Stress(ctx, cfg)
	show.Clear()
	c.Operations, c.Vacuous = rep.Ops, rep.Idle()
	if found := rep.Violation; found != nil {
		c.Violation = found.Proof.Text
		c.Blocked = slices.ContainsFunc(found.History.Ops, func(o history.Op) bool { return o.IsPending() })
		err = cmp.Or(err, checkcmd.WriteViolation(&logged, dir, found))
	}
	return c, err
}

func saveFailures(log io.Writer, path string, suite *coretest.Report) error {
	err := base.WriteFileAll(path, func(w io.Writer) error {
		for _, f := range suite.Failures {
			if _, err := fmt.Fprintf(w, "FAIL %s\n%s\n\n", f.Check, f.Text); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		fmt.Fprintf(log, "  %s has the failures\n\n", path)
	}
	return err
}
