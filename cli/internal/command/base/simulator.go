package base

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/predict"
	"xidlab/internal/build"
	"xidlab/internal/inspect"
	"xidlab/internal/machine/job"
	"xidlab/variants"
)

// SimulatorFlags are the flags of xbench predict that say which simulator to build.
type SimulatorFlags struct {
	With      WithFlag
	Variant   string
	Processes int
	Work      bool // a workload has the parameter work
}

// BuildSimulator compiles the simulator, and adds the designs of -with to inv.Variants.
func BuildSimulator(ctx context.Context, inv *Invocation, f *SimulatorFlags) (*predict.Simulator, error) {
	show := render.NewProgress(inv.Log)
	show.Say("building the simulator" + f.With.Suffix())
	defer show.Clear()
	m, requests, err := Needs{With: f.With}.module(ctx, build.SimulatorTag)
	if err != nil {
		return nil, BuildError(ctx, err)
	}
	fail := func(err error) (*predict.Simulator, error) { m.Close(); return nil, BuildError(ctx, err) }
	if err := m.Complete(ctx); err != nil {
		return fail(err)
	}
	designs, chosen, err := f.choose(ctx, inv, m, requests)
	if err != nil {
		return fail(err)
	}
	var bar *render.Progress // each batch of jobs has its own
	s, uncharged, err := predict.Build(ctx, m, designs, f.Processes, func(done float64, what string) { bar.Bar(done, what) })
	if err != nil {
		return fail(err)
	}
	run := s.Run
	s.Run = func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		bar = render.NewProgress(inv.Log)
		defer bar.Clear()
		return run(ctx, jobs)
	}
	for _, d := range designs {
		i := slices.IndexFunc(inv.Variants, func(v variants.Variant) bool { return v.Name == d.Variant })
		inv.Variants[i].Uninstrumented = strings.Join(uncharged[d.ImportPath], ", ")
	}
	s.Variants, s.Known = chosen, DesignsOf(inv.Variants)
	return s, nil
}

// choose returns the designs to compile, and the names of the variants to simulate.
func (f *SimulatorFlags) choose(ctx context.Context, inv *Invocation, m *build.Module, requests []build.Request) ([]build.Design, []string, error) {
	// The simulator is a program of its own, which has only the variants of xidlab and of -with.
	compiledIn := slices.DeleteFunc(slices.Clone(inv.Variants), inspect.BuiltIn)
	inv.Variants = slices.DeleteFunc(slices.Clone(inv.Variants), func(v variants.Variant) bool { return !inspect.BuiltIn(v) })
	if f.Variant == "" && !f.Work { // the waits of pipeline are slow to simulate, so it must be named
		inv.Variants = slices.DeleteFunc(inv.Variants, inspect.HasTimestamps)
	}
	designs, err := inv.AddDesigns(ctx, m, requests, true)
	if err != nil {
		return nil, nil, err
	}
	for _, v := range compiledIn {
		if !HasVariant(inv.Variants, v.Name) && (f.Variant == "" || slices.Contains(flagset.Split(f.Variant), v.Name)) {
			return nil, nil, fmt.Errorf("the simulator is compiled from source, but the source of %s was not found: add -with %[1]s=PACKAGE, or choose others with -variant", v.Name)
		}
	}
	if designs, err = inv.ChosenDesigns(designs, f.Variant); err != nil {
		return nil, nil, err
	}
	chosen, err := inv.ChosenVariants(f.Variant)
	return designs, namesOf(chosen), err
}
