//go:build sim

package explorecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/explore/search"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/mutation/mutant"
)

// killMutants runs the layers on the mutants, and reports.
func killMutants(ctx context.Context, inv *base.Invocation, f *mutantsFlags) error {
	if len(mutant.All) == 0 { // only the child of another version of xbench gets here
		return exit.UsageError(errors.New("this build has no mutants: run the xbench of this module, as in go tool xbench mutants"))
	}
	var chosen []mutant.Mutant
	for _, m := range mutant.All {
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
