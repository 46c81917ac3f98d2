package command

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xidlab/cli/internal/build"
	"xidlab/cli/internal/predict"
	"xidlab/cli/internal/render"
	"xidlab/internal/machine/job"
	"xidlab/variants"
)

// A simulator runs the chosen variants on a simulated machine.
type simulator struct {
	run      predict.Simulator
	variants []string
	sessions bool // its version of xidlab has the workloads of sessions
	close    func()
}

// buildSimulator compiles the simulator, and adds the designs of -with to inv.variants.
func buildSimulator(ctx context.Context, inv *invocation, f *predictFlags) (_ *simulator, err error) {
	show := render.NewProgress(inv.log)
	show.Say("building the simulator" + f.with.suffix())
	defer show.Clear()
	m, requests, err := needs{with: f.with}.module(ctx, build.SimulatorTag)
	if err != nil {
		return nil, buildError(ctx, err)
	}
	s := &simulator{close: func() { m.Close() }}
	exe, err := s.build(ctx, inv, f, m, requests)
	if err != nil {
		s.close()
		return nil, buildError(ctx, err)
	}
	s.run = func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		show := render.NewProgress(inv.log)
		defer show.Clear()
		return predict.Processes(exe, f.processes, func(done float64, j job.Job) {
			show.Bar(done, fmt.Sprintf("%s %s, %d cores", j.Workload, j.Variant, j.Cores))
		})(ctx, jobs)
	}
	return s, nil
}

func (s *simulator) build(ctx context.Context, inv *invocation, f *predictFlags, m *build.Module, requests []build.Request) (exe string, err error) {
	if err := m.Complete(ctx); err != nil {
		return "", err
	}
	// The simulator is a program of its own, which has only the variants of xidlab and of -with.
	compiledIn := slices.DeleteFunc(slices.Clone(inv.variants), builtIn)
	inv.variants = slices.DeleteFunc(slices.Clone(inv.variants), func(v variants.Variant) bool { return !builtIn(v) || sessionsOnly(v) && !m.HasSessionsOnly() })
	s.sessions = m.HasSessionsOnly()
	designs, err := inv.addDesigns(ctx, m, requests, true)
	if err != nil {
		return "", err
	}
	for _, v := range compiledIn {
		if !hasVariant(inv.variants, v.Name) && (f.variant == "" || slices.Contains(split(f.variant), v.Name)) {
			return "", fmt.Errorf("the simulator is compiled from source, but the source of %s was not found: add -with %[1]s=PACKAGE, or choose others with -variant", v.Name)
		}
	}
	if designs, err = inv.chosenDesigns(designs, f.variant); err != nil {
		return "", err
	}
	if tuned(f.variant) {
		return "", fmt.Errorf("-variant %s: predict takes no parameters; set them in a package for -with", f.variant)
	}
	chosen, err := choose("variant", f.variant, inv.variants, func(v variants.Variant) string { return v.Name })
	if err != nil {
		return "", err
	}
	for _, v := range chosen {
		s.variants = append(s.variants, v.Name)
	}
	exe, uncharged, err := m.Simulator(ctx, designs)
	for _, d := range designs {
		i := slices.IndexFunc(inv.variants, func(v variants.Variant) bool { return v.Name == d.Variant })
		inv.variants[i].Uninstrumented = strings.Join(uncharged[d.ImportPath], ", ")
	}
	return exe, err
}
