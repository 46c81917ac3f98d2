package base

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/predict"
	"xidlab/cli/internal/render"
	"xidlab/internal/build"
	"xidlab/internal/machine/job"
	"xidlab/variants"
)

// A Simulator runs the chosen variants on a simulated machine.
type Simulator struct {
	Run      predict.Simulator
	Variants []string
	Close    func()
}

// SimulatorFlags are the flags of xbench predict that say which simulator to build.
type SimulatorFlags struct {
	With      WithFlag
	Variant   string
	Processes int
	Work      bool // a workload has the parameter work
}

// BuildSimulator compiles the simulator, and adds the designs of -with to inv.Variants.
func BuildSimulator(ctx context.Context, inv *Invocation, f *SimulatorFlags) (_ *Simulator, err error) {
	show := render.NewProgress(inv.Log)
	show.Say("building the simulator" + f.With.Suffix())
	defer show.Clear()
	m, requests, err := Needs{With: f.With}.module(ctx, build.SimulatorTag)
	if err != nil {
		return nil, BuildError(ctx, err)
	}
	s := &Simulator{Close: func() { m.Close() }}
	exe, err := s.build(ctx, inv, f, m, requests)
	if err != nil {
		s.Close()
		return nil, BuildError(ctx, err)
	}
	s.Run = func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		show := render.NewProgress(inv.Log)
		defer show.Clear()
		return predict.Processes(exe, f.Processes, func(done float64, j job.Job) {
			show.Bar(done, fmt.Sprintf("%s %s, %d cores", j.Workload, j.Variant, j.Cores))
		})(ctx, jobs)
	}
	return s, nil
}

func (s *Simulator) build(ctx context.Context, inv *Invocation, f *SimulatorFlags, m *build.Module, requests []build.Request) (exe string, err error) {
	if err := m.Complete(ctx); err != nil {
		return "", err
	}
	// The simulator is a program of its own, which has only the variants of xidlab and of -with.
	compiledIn := slices.DeleteFunc(slices.Clone(inv.Variants), BuiltIn)
	inv.Variants = slices.DeleteFunc(slices.Clone(inv.Variants), func(v variants.Variant) bool { return !BuiltIn(v) })
	if f.Variant == "" && !f.Work { // the waits of pipeline are slow to simulate, so it must be named
		inv.Variants = slices.DeleteFunc(inv.Variants, HasTimestamps)
	}
	designs, err := inv.AddDesigns(ctx, m, requests, true)
	if err != nil {
		return "", err
	}
	for _, v := range compiledIn {
		if !HasVariant(inv.Variants, v.Name) && (f.Variant == "" || slices.Contains(flagset.Split(f.Variant), v.Name)) {
			return "", fmt.Errorf("the simulator is compiled from source, but the source of %s was not found: add -with %[1]s=PACKAGE, or choose others with -variant", v.Name)
		}
	}
	if designs, err = inv.ChosenDesigns(designs, f.Variant); err != nil {
		return "", err
	}
	chosen, err := inv.ChosenVariants(f.Variant)
	if err != nil {
		return "", err
	}
	s.Variants = namesOf(chosen)
	exe, uncharged, err := m.Simulator(ctx, designs)
	for _, d := range designs {
		i := slices.IndexFunc(inv.Variants, func(v variants.Variant) bool { return v.Name == d.Variant })
		inv.Variants[i].Uninstrumented = strings.Join(uncharged[d.ImportPath], ", ")
	}
	return exe, err
}
