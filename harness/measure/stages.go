package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/cpuload"
	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A stagedRun carries a plan out. Each stage saves its results as it goes, and skips what the run had before an
// interruption.
type stagedRun struct {
	*Config
	plan  *plan
	top   pin.Topology
	rec   *result.Recorder
	notes []string

	measure func(context.Context, sample.Config, *result.Recorder) (notes []string, err error)
	endure  func(context.Context, endure.Config) (measured.Endurance, error)
}

func (s *stagedRun) note(notes ...string) {
	for _, n := range notes {
		fmt.Fprintln(s.Display, "note:", n)
	}
}

func (s *stagedRun) run(ctx context.Context) (_ *Report, err error) {
	started, p := time.Now(), s.plan
	s.note(p.notes...)
	p.workloads.Clock = s.Machine.Clock()
	env := host.ReadEnv(p.machine.top, p.workloads.Clock)
	var leave func()
	s.top, leave = s.Machine.Enter(p.machine.top, p.machine.cpus, p.machine.procs, s.note)
	defer leave()
	if s.rec == nil {
		s.rec, err = result.Create(s.Dir, measured.Run{
			Xbench: build.Version(), Command: s.Command, Seed: s.Seed, Started: started, Env: env,
			Designs: designsOf(s.Designs, slices.Concat(p.variants, p.unranked)), Stages: measured.Stages{Facts: p.facts},
		})
		if err != nil {
			return nil, exit.EnvironmentError(err)
		}
	} else if d := s.rec.Run().Env.Differences(env); d != nil {
		return nil, exit.EnvironmentError(fmt.Errorf("resume: %s was started on another machine: %s; start a new run here",
			s.rec.JSONPath(), strings.Join(d, ", ")))
	}
	for _, v := range p.variants {
		if s.rec.Run().Designs.Changed(s.Designs, v.Name) {
			return nil, exit.UsageError(fmt.Errorf("resume: the code of %s has changed since %s was started: "+
				"restore it, or start a new run", v.Name, s.rec.JSONPath()))
		}
		s.note(p.bypassNotes(v)...)
	}
	err = s.all(ctx)
	s.note(s.notes...)
	r := s.rec.Run()
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, exit.ErrBroken):
	case err != nil:
		err = exit.EnvironmentError(err)
	case len(r.Measured()) > 0:
	case slices.ContainsFunc(r.Skipped, func(s evidence.Skip) bool { return s.Lacks == format.Commits }):
		err = exit.UsageError(errors.New("too few transactions committed: lower ops, skew, workers or aborts"))
	case len(r.Skipped) > 0:
		err = exit.UsageError(errors.New("every workload was skipped for a missing capability: choose others with -workload"))
	}
	return &Report{s.rec, p.skippedUsers(r)}, err
}

// judge records which variants the saved checks exclude.
func (s *stagedRun) judge() {
	facts := s.Judge(s.rec.Run(), s.rec.JSONPath()).Facts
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
	fmt.Fprintf(s.Display, "Expected duration: %v\n", max(s.plan.expected(s.rec.Run()).Round(time.Second), time.Second))
	defer s.Display.Clear()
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

func (s *stagedRun) watchLoad() (busy func() bool) {
	if s.Machine.Counted {
		return func() bool { return false }
	}
	return cpuload.Watch()
}

// watched runs a measurement, and records whether the machine was busy meanwhile.
func (s *stagedRun) watched(measure func()) {
	busy := s.watchLoad()
	measure()
	s.rec.Update(func(st *measured.Stages) { st.Busy = st.Busy || busy() })
}

func (s *stagedRun) endureAll(ctx context.Context) error {
	pending := s.plan.toEndure(s.rec.Run())
	if len(pending) == 0 {
		return nil
	}
	cfg := s.plan.endurance
	cfg.Clock, cfg.Heap, cfg.Patience = s.plan.workloads.Clock, lifecycle.LiveHeap, check.Timeout
	if cfg.StallLimit = endure.StallLimit(cfg.Goroutines, s.plan.machine.procs); !s.Machine.Counted {
		cfg.CPUTime, cfg.WatchLoad = endure.ReadCPUTime, s.watchLoad
	}
	for _, v := range pending {
		if err := lifecycle.Ask(v.New, func(m core.Manager) error { return workload.NeedOpen(m, cfg.Goroutines) }); err != nil && !inspect.OneWriter(v) {
			s.rec.Skip(evidence.Skip{Variant: v.Name, Workload: "endurance", Lacks: workload.Lacks(err)})
			s.note(fmt.Sprintf("%s skips the endurance run, which needs %s: lower -goroutines", v.Name, workload.Lacks(err)))
			continue
		}
		cfg.Name, cfg.New, cfg.Progress = v.Name, v.New, s.part("endurance of "+v.Name, cfg.Length)
		var e measured.Endurance
		var err error
		if s.watched(func() { e, err = s.endure(ctx, cfg) }); err == nil || e.Violation != "" {
			s.rec.Update(func(st *measured.Stages) { st.Endurance = append(st.Endurance, e) })
		}
		if err := cmp.Or(s.rec.Save(), err); err != nil {
			return err
		}
	}
	return nil
}

// part returns the progress callback of the next check or endurance run, which takes so long.
func (s *stagedRun) part(doing string, takes time.Duration) func(done float64) {
	left := s.plan.expected(s.rec.Run())
	return func(done float64) { s.Display.Left(left-time.Duration(done*float64(takes)), doing) }
}

func (s *stagedRun) sampleAll(ctx context.Context) error {
	p, began := s.plan, s.Machine.Now()
	failedCheck := func(v variants.Variant) bool {
		return slices.ContainsFunc(s.rec.Run().Checks, func(c measured.Check) bool {
			return c.Variant == v.Name && c.Violation != ""
		})
	}
	workloads := func(failed bool) (cfg sample.Config) {
		cfg = *p.workloads
		cfg.Variants = slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool { return failedCheck(v) != failed })
		cfg.Budget = max(cfg.Budget*time.Duration(len(cfg.Variants))/time.Duration(len(p.variants)), 1)
		return cfg
	}
	for i, st := range p.stages {
		cfg := *st.Config
		switch st.Config {
		case p.workloads:
			cfg = workloads(false)
		case p.store:
			cfg.Budget = min(max(p.sampling()-s.Machine.Now().Sub(began), 1), cfg.Budget*3/2)
		}
		if err := s.sample(ctx, st.title, cfg, p.takes(p.stages[i+1:])); err != nil {
			return err
		}
	}
	// Only the result file has these rows. They come last, because such a variant may well crash or block.
	return s.sample(ctx, "workloads after a failed check", workloads(true), 0)
}

// sample measures benchmark cases. Their violations are in the run's failures, and do not end it. later is the time
// of the stages that follow.
func (s *stagedRun) sample(ctx context.Context, title string, cfg sample.Config, later time.Duration) (err error) {
	cfg.Clock, cfg.Counted, cfg.WatchLoad = s.plan.workloads.Clock, s.Machine.Counted, s.watchLoad
	cfg.Progress = func(at sample.Progress) { s.Display.Left(at.Left+later, title+": "+at.Row) }
	cfg.Variants = slices.DeleteFunc(slices.Clone(cfg.Variants), s.unmeasurable(&cfg))
	if !slices.ContainsFunc(cfg.Variants, func(v variants.Variant) bool { return has(s.plan.variants, v.Name) }) {
		return nil
	}
	var notes []string
	s.watched(func() { notes, err = s.measure(ctx, cfg, s.rec) })
	s.notes = append(s.notes, notes...)
	if errors.Is(err, exit.ErrBroken) && !errors.Is(err, sample.ErrStuck) {
		return nil
	}
	return err
}

// unmeasurable selects the variants that would probably block, which would end the run for all.
// Other violations cost a variant only the store, so that it has its rows as without the check.
func (s *stagedRun) unmeasurable(cfg *sample.Config) func(variants.Variant) bool {
	r := s.rec.Run()
	return func(v variants.Variant) bool {
		return cfg.Into != nil && violates(r, v.Name) ||
			slices.ContainsFunc(r.Checks, func(c measured.Check) bool { return c.Variant == v.Name && c.Blocked }) ||
			slices.ContainsFunc(r.Endurance, func(e measured.Endurance) bool { return e.Variant == v.Name && e.Violation != "" })
	}
}

func violates(r *measured.Run, variant string) bool {
	return slices.ContainsFunc(verdict.Violations(r), func(v verdict.Violation) bool { return v.Variant == variant })
}
