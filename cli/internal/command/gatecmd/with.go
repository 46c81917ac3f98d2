package gatecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/build"
)

const workloadsPath = "xidlab/harness/gate/workloads"

// findDesigns resolves -with, and returns the folder in which the gate runs.
func (f *gateFlags) findDesigns(ctx context.Context, inv *base.Invocation) (dir string, err error) {
	if f.pkg != "" {
		return "", errors.New("-with runs the workloads of xbench, while -pkg runs your own benchmarks: use one at a time")
	}
	if base.Tuned(f.variant) {
		return "", fmt.Errorf("-variant %s: the gate takes no parameters; set them in a package for -with", f.variant)
	}
	m, requests, err := f.with.Open(ctx, f.Tags)
	if err != nil {
		return "", err
	}
	defer m.Close()
	ready := f.Setup == "" // otherwise the sources may be incomplete
	if ready {
		if err := m.Provides(ctx, workloadsPath); err != nil {
			return "", err
		}
	}
	designs, err := inv.AddDesigns(ctx, m, requests, ready)
	if err != nil {
		return "", err
	}
	for _, name := range flagset.Split(f.variant) {
		if base.HasVariant(inv.Variants[:len(inv.Variants)-len(designs)], name) {
			return "", fmt.Errorf("-variant %s: with -with, the gate compares only your packages with their base; leave out -variant", name)
		}
	}
	for i, d := range designs {
		if slices.ContainsFunc(designs[:i], func(other build.Design) bool { return other.Dir == d.Dir }) {
			return "", fmt.Errorf("-with names %s twice: leave one out", d.ImportPath)
		}
	}
	f.Designs, err = inv.ChosenDesigns(designs, f.variant)
	return m.Dir, err
}

// verifyDesigns does what findDesigns leaves out until -setup has run.
func (f *gateFlags) verifyDesigns(ctx context.Context) error {
	m, _, err := f.with.Open(ctx, f.Tags)
	if err != nil {
		return err
	}
	defer m.Close()
	if err := m.Provides(ctx, workloadsPath); err != nil {
		return err
	}
	for i, d := range f.Designs {
		if err := m.Verify(ctx, &f.Designs[i]); err != nil {
			return fmt.Errorf("-with %s: %w", d.ImportPath, err)
		}
	}
	return nil
}
