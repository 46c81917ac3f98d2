package measure

import (
	"cmp"
	"context"
	"slices"

	"xidlab/harness/check"
	"xidlab/harness/internal/oltp"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// check is a short xbench check. Its workloads are the default ones, whichever the run measures.
func (s *stagedRun) check(ctx context.Context) error {
	if s.Recording == nil {
		return nil
	}
	pending := s.plan.toCheck(s.rec.Run())
	cfg, err := s.Recording(s.top, s.rec.JSONPath())
	if err != nil || len(pending) == 0 {
		return err
	}
	if err := s.rec.Save(); err != nil { // the run must be able to go on after a crash of the first variant
		return err
	}
	show := s.Display
	cfg.Out, cfg.KeepSuite, cfg.ScaleWorkers = show, true, s.plan.mostWorkers()
	for _, v := range pending {
		cfg.Variants, cfg.Budget = []variants.Variant{v}, checkBudget(v, s.plan.check)
		part := s.part("check of "+v.Name, cfg.Budget)
		cfg.Progress = func(done float64, _ string) { part(done) }
		r, err := s.Check(ctx, cfg)
		if r != nil {
			s.enter(r, err)
		}
		if err := cmp.Or(s.rec.Save(), err); err != nil {
			return err
		}
	}
	return nil
}

// enter adds the check of one variant to the run, unless an error has ended it without a finding.
func (s *stagedRun) enter(r *check.Report, err error) {
	e, o := r.Evidence.Subjects[0], r.Outcomes[0]
	c := measured.Check{Variant: e.Subject, Operations: e.Operations, Vacuous: e.Idle && (o.Violation == "" || e.Recordings > 0),
		Workers: e.Workers, Readers: e.Readers, ReaderAge: e.ReaderAge, Ages: e.Ages,
		Violation: o.Violation, Blocked: o.Blocked}
	if e.Conformance != nil {
		c.Conformance = e.Conformance.Passed
	}
	if err == nil || c.Violation != "" {
		s.rec.Update(func(st *measured.Stages) { st.Checks = append(st.Checks, c) })
	}
	for _, warning := range o.Warnings {
		s.rec.Caveat(warning + ".")
	}
}

// mostWorkers returns the highest number with which the run or the store measures.
func (p *plan) mostWorkers() int {
	n := max(manyWorkers, slices.Max(p.workloads.Threads))
	for _, l := range p.workloads.Loads {
		if store, ok := l.(*oltp.Load); ok {
			n = max(n, store.FixedWorkers())
		}
	}
	return n
}
