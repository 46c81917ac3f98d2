package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/saved"
	"xidlab/cli/internal/endure"
	"xidlab/cli/internal/render"
	"xidlab/core"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/workload"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A stagedRun carries out the stages of xbench run. Each saves its results as it goes, and skips
// what the run had before an interruption.
type stagedRun struct {
	*base.Invocation
	plan  *runPlan
	top   pin.Topology
	rec   *result.Recorder
	notes []string
}

// judge records which variants the saved checks exclude.
func (s *stagedRun) judge() {
	facts := saved.Judged(s.Invocation, s.rec.Run(), s.rec.JSONPath()).Facts
	s.rec.Update(func(st *measured.Stages) { st.Facts = facts })
}

// all returns an error that wraps exit.ErrBroken if any variant violated the contract.
func (s *stagedRun) all(ctx context.Context) error {
	s.rec.Update(func(st *measured.Stages) {
		st.Scorecard, st.Concluded = s.plan.scorecard, false
		st.Facts, st.Choices = s.plan.facts, nil
	})
	for _, sentence := range s.plan.caveats {
		s.rec.Caveat(sentence)
	}
	if s.plan.check > 0 { // or else the crash would count as a check
		base.NoteResults(s.rec.JSONPath())
	}
	fmt.Fprintf(s.Log, "Expected duration: %v\n", s.plan.expected(s.rec.Run()))
	// The endurance runs precede the samples, whose results would enlarge the heap and so slow
	// the cycles of the Go GC down.
	err := s.check(ctx)
	if err == nil {
		err = s.endureAll(ctx)
	}
	if err == nil {
		err = s.sampleAll(ctx)
	}
	if s.judge(); err == nil {
		s.rec.Update(func(st *measured.Stages) { st.Concluded = true })
		r := s.rec.Run()
		r.Partial = len(r.Failures) > 0 // as it is about to be saved
		if v := verdict.Decide(r); v != nil {
			s.rec.Update(func(st *measured.Stages) { st.Choices = v.Choices })
		}
		if r.Partial {
			err = s.rec.Save()
		} else {
			err = s.rec.Finish(time.Now())
		}
	}
	if errors.Is(err, exit.ErrBroken) {
		return err
	}
	return errors.Join(violationsOf(s.rec.Run()), err)
}

// violationsOf names the first violation of each variant.
func violationsOf(r *measured.Run) error {
	var seen, texts []string
	for _, v := range verdict.Violations(r) {
		if !slices.Contains(seen, v.Variant) {
			first, _, _ := strings.Cut(v.Text, "\n")
			seen, texts = append(seen, v.Variant), append(texts, format.Line(v.Variant+": "+first))
		}
	}
	if len(texts) == 0 {
		return nil
	}
	return fmt.Errorf("%w by %s", exit.ErrBroken, strings.Join(texts, "; by "))
}

// watched runs a measurement, and records whether the machine was busy meanwhile.
func (s *stagedRun) watched(measure func()) {
	busy := s.WatchLoad()
	measure()
	s.rec.Update(func(st *measured.Stages) { st.Busy = st.Busy || busy() })
}

func (s *stagedRun) endureAll(ctx context.Context) error {
	pending := s.plan.toEndure(s.rec.Run())
	if len(pending) == 0 {
		return nil
	}
	cfg, show := s.plan.endurance, render.NewProgress(s.Log)
	defer show.Clear()
	show.Stage(fmt.Sprintf("endurance: %s, %v each", format.Plural(len(pending), "variant"), cfg.Length))
	cfg.Clock, cfg.Heap, cfg.Patience = s.plan.workloads.Clock, lifecycle.LiveHeap, check.Timeout
	cfg.StallLimit, cfg.CPUTime = endure.StallLimit(cfg.Goroutines, s.plan.machine.procs), endure.ReadCPUTime
	for i, v := range pending {
		if err := lifecycle.Ask(v.New, func(m core.Manager) error { return workload.NeedOpen(m, cfg.Goroutines) }); err != nil && !base.OneWriter(v) {
			s.rec.Skip(evidence.Skip{Variant: v.Name, Workload: "endurance", Lacks: workload.Lacks(err)})
			show.Clear()
			s.Note(fmt.Sprintf("%s skips the endurance run, which needs %s: lower -goroutines", v.Name, workload.Lacks(err)))
			continue
		}
		part := show.Part(i, len(pending), cfg.Length)
		cfg.Name, cfg.New, cfg.Progress = v.Name, v.New, func(done float64) { part(done, v.Name) }
		var e measured.Endurance
		var err error
		if s.watched(func() { e, err = s.Endure(ctx, cfg) }); err == nil || e.Violation != "" {
			s.rec.Update(func(st *measured.Stages) { st.Endurance = append(st.Endurance, e) })
		}
		if err := cmp.Or(s.rec.Save(), err); err != nil {
			return err
		}
	}
	return nil
}

func (s *stagedRun) sampleAll(ctx context.Context) (err error) {
	p, began := s.plan, s.Now()
	selecting := len(s.rec.Run().Final) == 0 // later, further samples could select other finalists
	failedCheck := func(v variants.Variant) bool {
		return slices.ContainsFunc(s.rec.Run().Checks, func(c measured.Check) bool {
			return c.Variant == v.Name && c.Violation != ""
		})
	}
	sound := slices.DeleteFunc(slices.Clone(p.variants), failedCheck)
	workloads := func(name string, of []variants.Variant) error {
		cfg := *p.workloads
		cfg.Budget = max(cfg.Budget*time.Duration(len(of))/time.Duration(len(p.variants)), 1)
		return s.sample(ctx, name, &cfg, of)
	}
	if selecting {
		err = workloads("workloads", sound)
	}
	for _, stage := range measured.StoreStages() {
		if err != nil || p.onStore[stage.Name] == nil {
			continue
		}
		cfg, of := *p.onStore[stage.Name], p.variants
		if stage.Name != storeStage { // the harness divides that one among its lists
			cfg.Into = func(st *measured.Stages) *[]measured.Row { return stage.Lists(st)[0] }
		}
		if stage.Name == workStage || stage.Name == finalStage {
			s.judge() // an excluded variant must not displace a contender
		}
		if stage.Name == finalStage {
			of = s.planFinal(&cfg, p.sampling()-s.Now().Sub(began))
		} else if !selecting {
			continue
		} else if stage.Name == workStage {
			of = s.finalists(&cfg)
		}
		err = s.sample(ctx, stage.Title, &cfg, of)
	}
	if err != nil {
		return err
	}
	// Only the result file has these rows. They come last, because such a variant may well crash or block.
	return workloads("workloads after a failed check", slices.DeleteFunc(slices.Clone(p.variants),
		func(v variants.Variant) bool { return !failedCheck(v) }))
}

// sample measures benchmark cases. Their violations are in the run's failures, and do not end it.
func (s *stagedRun) sample(ctx context.Context, name string, planned *harness.Config, of []variants.Variant) (err error) {
	cfg, show := *planned, render.NewProgress(s.Log)
	defer show.Clear()
	cfg.Clock, cfg.Progress, cfg.WatchLoad = s.plan.workloads.Clock, show.Run, s.WatchLoad
	if cfg.Variants = base.Measured(slices.DeleteFunc(slices.Clone(of), s.unmeasurable(&cfg))); len(cfg.Variants) == 0 {
		return nil
	}
	show.Stage(name + ": " + format.Plural(len(cfg.Variants), "variant"))
	var notes []string
	s.watched(func() { notes, err = s.Measure(ctx, cfg, s.rec) })
	s.notes = append(s.notes, notes...)
	if errors.Is(err, exit.ErrBroken) && !errors.Is(err, harness.ErrStuck) {
		return nil
	}
	return err
}

// unmeasurable selects the variants that would probably block, which would end the run for all.
// Other violations cost a variant only the store, so that it has its rows as without the check.
func (s *stagedRun) unmeasurable(cfg *harness.Config) func(variants.Variant) bool {
	r := s.rec.Run()
	return func(v variants.Variant) bool {
		return cfg.Store && violates(r, v.Name) ||
			slices.ContainsFunc(r.Checks, func(c measured.Check) bool { return c.Variant == v.Name && c.Blocked }) ||
			slices.ContainsFunc(r.Endurance, func(e measured.Endurance) bool { return e.Variant == v.Name && e.Violation != "" })
	}
}

func violates(r *measured.Run, variant string) bool {
	return slices.ContainsFunc(verdict.Violations(r), func(v verdict.Violation) bool { return v.Variant == variant })
}
