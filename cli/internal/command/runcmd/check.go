package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/render"
	"xidlab/core/coretest"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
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
	if err := s.rec.Save(); err != nil { // the run must be able to go on after a crash of the first variant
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

func (s *stagedRun) checkVariant(
	ctx context.Context, v variants.Variant, cfg stress.Config, show *render.Progress,
) (c result.Check, err error) {
	logged := *s.Invocation
	logged.Out = s.Log // standard output is for the results
	c, dir := result.Check{Variant: v.Name}, base.PlotBase(s.rec.JSONPath())+"-violations"
	subject := checkcmd.NewSubject(&logged, v)
	defer func() { c.Violation = cmp.Or(subject.Conclude(ctx), c.Violation) }()
	suite := subject.Conformance(ctx)
	if suite != nil {
		if c.Conformance, c.Blocked = suite.Passed, suite.Blocked; len(suite.Failures) > 0 {
			c.Violation = "the conformance suite fails at " + suite.Failures[0].Check
			file := strings.ReplaceAll(v.Name, "/", "-") + "-conformance.txt"
			if err := saveFailures(subject, filepath.Join(dir, file), suite); err != nil || c.Blocked || subject.Unfit {
				return c, err
			}
		}
	}
	scaleBudget := checkcmd.ScaleBudget(cfg.Budget)
	cfg.Budget -= scaleBudget
	rep, err := subject.Record(ctx, cfg)
	show.Clear()
	c.Operations, c.Vacuous = rep.Ops, rep.Idle()
	if found := rep.Violation; found != nil {
		c.Violation = found.Proof.Text
		c.Blocked = checkcmd.Blocked(rep)
		err = cmp.Or(err, subject.WriteViolation(dir, rep))
	}
	if err != nil {
		return c, err
	}
	scaled := subject.Scale(ctx, s.plan.mostWorkers(), scaleBudget, rep)
	c.Workers, c.Readers, c.ReaderAge, c.Ages = scaled.Workers, scaled.Readers, scaled.Age, result.Ages(scaled.Ages)
	cause, _, _ := strings.Cut(scaled.Violation, "\n")
	c.Violation, c.Blocked = cmp.Or(c.Violation, cause), c.Blocked || scaled.Blocked
	for _, warning := range checkcmd.Warnings(v.Name, suite, scaled) {
		s.rec.Caveat(warning + ".")
	}
	return c, ctx.Err()
}

// mostWorkers returns the highest number with which the run or the store measures.
func (p *runPlan) mostWorkers() int {
	n := max(manyWorkers, slices.Max(p.workloads.Threads))
	for _, l := range p.workloads.Loads {
		if store, ok := l.(*oltp.Load); ok {
			n = max(n, store.FixedWorkers())
		}
	}
	return n
}

func saveFailures(subject *checkcmd.Subject, path string, suite *coretest.Report) error {
	err := base.WriteFileAll(path, func(w io.Writer) error {
		for _, f := range suite.Failures {
			if _, err := fmt.Fprintf(w, "FAIL %s\n%s\n\n", f.Check, f.Text); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		fmt.Fprintf(subject.Out, "  %s has the failures\n\n", path)
		subject.Saved(path)
	}
	return err
}
