//go:build sim

package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/render"
	"xidlab/cli/internal/search"
	"xidlab/core"
	"xidlab/harness/evidence"
	"xidlab/harness/stress"
	"xidlab/internal/format"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// openMutant returns how to make the mutant of that name, and switches it on until
// off is called.
func openMutant(name string) (open func() core.Manager, off func(), err error) {
	m, err := search.FindMutant(name)
	if err != nil {
		return nil, nil, err
	}
	return m.New, m.Switch(), nil
}

// killMutants runs the layers on the mutants, and reports.
func killMutants(ctx context.Context, inv *invocation, f *mutantsFlags) error {
	if err := variants.CheckMutants(); err != nil {
		return usageError(err)
	}
	var chosen []variants.Mutant
	for _, m := range variants.Mutants() {
		if f.mutant == "" || slices.ContainsFunc(split(f.mutant), func(s string) bool { return strings.Contains(m.Name, s) }) {
			chosen = append(chosen, m)
		}
	}
	if len(chosen) == 0 {
		return usageError(fmt.Errorf("no mutant's name contains %q: xbench mutants -list names them", f.mutant))
	}
	if err := checkPool(f.budget, f.processes); err != nil {
		return usageError(err)
	}
	if f.list {
		w := format.Columns(inv.out)
		for _, m := range chosen {
			fmt.Fprintf(w, "%s\t%s\n", m.Name, m.Mistake)
		}
		return w.Flush()
	}

	save, err := newSaver(inv, f.save, evidence.KindMutants)
	if err != nil {
		return err
	}
	p := render.NewProgress(inv.log)
	run := search.MutantRun{Mutants: chosen, Full: f.full, Processes: f.processes, Budget: f.budget, Ended: p.Count}
	matrix, survivors, err := run.Run(ctx)
	p.Clear()
	if errors.Is(err, context.Canceled) {
		fmt.Fprintln(inv.log, "interrupted: the results below cover only the tests run so far")
	}
	matrix.Chosen = f.mutant != ""
	matrix.Print(inv.out)
	inv.labelModels("", f.mutant)
	unsaved := save.save(inv, err != nil, func(e *evidence.File) { e.Mutants = matrix })
	if err != nil {
		return join(err, unsaved)
	}
	if len(survivors) > 0 {
		return join(&codedError{exitFailed, fmt.Errorf("mutants survived a layer that must kill them: %s", strings.Join(survivors, ", "))}, unsaved)
	}
	fmt.Fprintf(inv.out, "\nall %d mutants were killed\n", len(chosen))
	return unsaved
}

// stressMutant is a [search.Worker.Stress].
func (inv *invocation) stressMutant(ctx context.Context, name string, open func() core.Manager, seed uint64, limit time.Duration) (*stress.Report, error) {
	f := &checkFlags{clock: "both", pressure: "both", duration: checkQuickDuration, seed: seed}
	cfg, _, err := inv.configureCheck(f, inv.topology())
	if err != nil {
		return nil, err
	}
	cfg.Name, cfg.Manager, cfg.Budget = name, open, min(f.duration, limit)
	defer sched.Perturb(seed)()
	return inv.stress(ctx, *cfg)
}
