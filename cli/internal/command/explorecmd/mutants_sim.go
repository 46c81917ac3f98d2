//go:build sim

package explorecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/cli/internal/search"
	"xidlab/core"
	"xidlab/harness/evidence"
	"xidlab/harness/stress"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// killMutants runs the layers on the mutants, and reports.
func killMutants(ctx context.Context, inv *base.Invocation, f *mutantsFlags) error {
	if err := variants.CheckMutants(); err != nil {
		return exit.UsageError(err)
	}
	var chosen []variants.Mutant
	for _, m := range variants.Mutants() {
		if f.mutant == "" || slices.ContainsFunc(flagset.Split(f.mutant), func(s string) bool { return strings.Contains(m.Name, s) }) {
			chosen = append(chosen, m)
		}
	}
	if len(chosen) == 0 {
		return exit.UsageError(fmt.Errorf("no mutant's name contains %q: xbench mutants -list names them", f.mutant))
	}
	if err := checkPool(f.budget, f.processes); err != nil {
		return exit.UsageError(err)
	}
	if f.list {
		w := format.Columns(inv.Out)
		for _, m := range chosen {
			fmt.Fprintf(w, "%s\t%s\n", m.Name, m.Mistake)
		}
		return w.Flush()
	}

	save, err := base.NewSaver(inv, f.save, evidence.KindMutants)
	if err != nil {
		return err
	}
	p := render.NewProgress(inv.Log)
	run := search.MutantRun{Mutants: chosen, Full: f.full, Processes: f.processes, Budget: f.budget, Ended: p.Count}
	matrix, survivors, err := run.Run(ctx)
	p.Clear()
	if errors.Is(err, context.Canceled) {
		fmt.Fprintln(inv.Log, "interrupted: the results below cover only the tests run so far")
	}
	matrix.Chosen = f.mutant != ""
	matrix.Print(inv.Out)
	inv.LabelModels("", f.mutant)
	unsaved := save.Save(inv, err != nil, func(e *evidence.File) { e.Mutants = matrix })
	if err != nil {
		return exit.Join(err, unsaved)
	}
	if len(survivors) > 0 {
		return exit.Join(exit.WithCode(exit.Failed, fmt.Errorf("mutants survived a layer that must kill them: %s", strings.Join(survivors, ", "))), unsaved)
	}
	fmt.Fprintf(inv.Out, "\nall %d mutants were killed\n", len(chosen))
	return unsaved
}

type worker struct{ *base.Invocation }

// stressMutant is a [search.Worker.Stress].
func (w worker) stressMutant(ctx context.Context, name string, open func() core.Manager, seed uint64, limit time.Duration) (*stress.Report, error) {
	f := &checkcmd.Settings{Clock: "both", Pressure: "both", Duration: checkcmd.QuickDuration, Seed: seed}
	cfg, _, err := checkcmd.Configure(w.Invocation, f, w.Topology())
	if err != nil {
		return nil, err
	}
	cfg.Name, cfg.Manager, cfg.Budget = name, open, min(f.Duration, limit)
	defer sched.Perturb(seed)()
	return w.Stress(ctx, *cfg)
}
