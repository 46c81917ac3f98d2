package predict

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/predict/internal/study"
	"xidlab/harness/result"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Validate judges the model on the published measurements, and on the result file of a run unless path is "". If the
// model misses a target, it returns both a validation and an error.
func Validate(ctx context.Context, c Config, path string) (_ *evidence.Validation, err error) {
	v := &evidence.Validation{Seed: c.Seed}
	if path != "" {
		if v.Run, err = validateRun(ctx, c, path); err != nil {
			return nil, err
		}
	}
	if c.Stage("fitting the published measurements"); c.Published == nil {
		c.Published = study.Published
	}
	if v.Published, err = c.Published(ctx, c.Seed); err != nil {
		return nil, err
	}
	var missed []string
	for _, t := range v.Targets() {
		if !t.Met {
			missed = append(missed, fmt.Sprintf("%s: %s", t.Name, t.Found))
		}
	}
	if missed != nil {
		return v, exit.WithCode(exit.Failed, fmt.Errorf("the model misses %s (%s): read docs/predicting.md before you rely on a figure", format.Plural(len(missed), "target"), strings.Join(missed, "; ")))
	}
	return v, nil
}

// validateRun calibrates on a result file and predicts its rows.
func validateRun(ctx context.Context, c Config, path string) (*evidence.Trial, error) {
	run, err := result.Load(path)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	var chosen []study.Workload
	if c.Workloads != nil {
		if chosen, err = choose(c.Workloads, c.Trace); err != nil {
			return nil, exit.UsageError(err)
		}
	}
	known, err := choose([]string{workloads.BuiltinTrace}, c.Trace)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	work := slices.ContainsFunc(run.Rows, func(row measured.Row) bool {
		mixes, err := workload.Find(row.FullName())
		return err == nil && mixes[0].Work() > 0
	})
	sim, err := c.Simulator(work)
	if err != nil {
		return nil, err
	}
	defer sim.Close()
	named := func(name string) func(study.Workload) bool {
		return func(w study.Workload) bool { return w.Name == name }
	}
	added := workloads.Names(workloads.Entry.IsOperation)
	if run.Facts.Brief {
		added = nil
		c.Note("a default run has few microbenchmarks: for a reliable fit, measure with -variant all -workload all")
	}
	m, err := study.NewMeasurement(run, func(variant, name string) (w study.Workload, omitted string) {
		if !slices.ContainsFunc(known, named(name)) {
			found, _ := choose([]string{name}, "") // if there is none, the row is left out
			known = append(known, found...)
		}
		at := slices.IndexFunc(known, named(name))
		switch {
		case !slices.ContainsFunc(sim.Known, func(d evidence.Design) bool { return d.Variant == variant }):
			return w, "the variant " + variant + " is unknown; add it with -with"
		case !slices.Contains(sim.Variants, variant), chosen != nil && !slices.ContainsFunc(chosen, named(name)):
			return w, "not chosen"
		case chosen == nil && run.Scorecard && slices.Contains(added, name):
			return w, "a single operation; add it with -workload"
		case run.Designs.Changed(sim.Known, variant):
			return w, "the code of " + variant + " has changed since the run"
		case at < 0:
			return w, "the workload " + name + " is unknown; add it with -trace"
		}
		return known[at], ""
	})
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s cannot validate the model: %w", path, err))
	}
	if version := build.Version(); run.Xbench != version {
		c.Note(fmt.Sprintf("the run was measured with xbench %q, but the simulated code is from %q: changes to a variant count as model errors", run.Xbench, version))
	}
	t, err := m.Trial(ctx, sim.Run, c.settings())
	if errors.Is(err, study.ErrFailed) {
		return nil, exit.WithCode(exit.Failed, err)
	}
	if errors.Is(err, study.ErrTooShort) {
		return nil, exit.UsageError(err)
	}
	return t, err
}
