package predictcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/predict"
	"xidlab/cli/internal/render"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/harness/workload"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// validate judges the model on the published measurements, and on the file if there is one.
func validate(ctx context.Context, inv *base.Invocation, f *predictFlags, s predict.Settings, files []string) error {
	file, err := newPrediction(inv, f, evidence.KindValidation)
	if err != nil {
		return err
	}
	v := &evidence.Validation{Seed: s.Seed}
	if len(files) > 0 {
		if v.Run, err = validateRun(ctx, inv, f, s, files[0], file.Xbench); err != nil {
			return err
		}
	}
	show := render.NewProgress(inv.Log)
	show.Say("fitting the published measurements")
	v.Published, err = inv.Published(ctx, s.Seed)
	if show.Clear(); err != nil {
		return err
	}
	file.Validation, file.Designs = v, base.DesignsOf(inv.Variants)
	err = presentPrediction(inv, f, file, func(w io.Writer) { render.Validation(w, v) })
	if f.fit != "" {
		if failed := base.WriteFile(f.fit, func(w io.Writer) error { return writeProfile(w, v.Run.Machine) }); failed != nil {
			err = exit.Join(err, exit.EnvironmentError(fmt.Errorf("%w; choose another -fit", failed)))
		} else {
			fmt.Fprintln(inv.Log, "profile ", f.fit)
		}
	}
	var missed []string
	for _, t := range v.Targets() {
		if !t.Met {
			missed = append(missed, fmt.Sprintf("%s: %s", t.Name, t.Found))
		}
	}
	if missed != nil {
		return exit.Join(err, exit.WithCode(exit.Failed, fmt.Errorf("the model misses %s (%s): read docs/predicting.md before you rely on a figure", format.Plural(len(missed), "target"), strings.Join(missed, "; "))))
	}
	return err
}

func writeProfile(w io.Writer, p evidence.Profile) error {
	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	return e.Encode(p)
}

// validateRun calibrates on a result file and predicts its rows. version is that of this xbench.
func validateRun(ctx context.Context, inv *base.Invocation, f *predictFlags, s predict.Settings, path, version string) (*evidence.Trial, error) {
	run, err := result.Load(path)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	if _, err := os.Stat(f.fit); err == nil {
		if _, err := predict.LoadProfile(f.fit); err != nil {
			return nil, exit.UsageError(fmt.Errorf("-fit %s would replace a file that is not a profile: choose another name", f.fit))
		}
	}
	if err := os.MkdirAll(filepath.Dir(f.fit), 0o777); err != nil {
		return nil, exit.EnvironmentError(fmt.Errorf("%w; choose another -fit", err))
	}
	var chosen []predict.Workload
	if f.workload != "" {
		if chosen, err = f.chosenWorkloads(f.workload); err != nil {
			return nil, exit.UsageError(err)
		}
	}
	known, err := f.chosenWorkloads(workloads.BuiltinTrace) // and that of -trace
	if err != nil {
		return nil, exit.UsageError(err)
	}
	f.Work = slices.ContainsFunc(run.Rows, func(row measured.Row) bool {
		mixes, err := workload.Find(row.FullName())
		return err == nil && mixes[0].Work() > 0
	})
	sim, err := inv.Simulator(ctx, inv, &f.SimulatorFlags)
	if err != nil {
		return nil, err
	}
	defer sim.Close()
	named := func(name string) func(predict.Workload) bool {
		return func(w predict.Workload) bool { return w.Name == name }
	}
	added := workloads.Names(func(e workloads.Entry) bool { return e.Scorecard })
	m, err := predict.NewMeasurement(run, func(variant, name string) (w predict.Workload, omitted string) {
		if !slices.ContainsFunc(known, named(name)) {
			found, _ := (&predictFlags{}).chosenWorkloads(name) // if there is none, the row is left out
			known = append(known, found...)
		}
		at := slices.IndexFunc(known, named(name))
		switch {
		case !base.HasVariant(inv.Variants, variant):
			return w, "the variant " + variant + " is unknown; add it with -with"
		case !slices.Contains(sim.Variants, variant), chosen != nil && !slices.ContainsFunc(chosen, named(name)):
			return w, "not chosen"
		case chosen == nil && run.Scorecard && slices.Contains(added, name):
			return w, "measured only for the scorecard; add it with -workload"
		case run.Designs.Changed(base.DesignsOf(inv.Variants), variant):
			return w, "the code of " + variant + " has changed since the run"
		case at < 0:
			return w, "the workload " + name + " is unknown; add it with -trace"
		}
		return known[at], ""
	})
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s cannot validate the model: %w", path, err))
	}
	if run.Xbench != version {
		inv.Note(fmt.Sprintf("the run was measured with xbench %q, but the simulated code is from %q: changes to a variant count as model errors", run.Xbench, version))
	}
	t, err := m.Trial(ctx, sim.Run, s)
	if errors.Is(err, predict.ErrFailed) {
		return nil, exit.WithCode(exit.Failed, err)
	}
	if errors.Is(err, predict.ErrTooShort) {
		return nil, exit.UsageError(err)
	}
	return t, err
}
