package gatecmd

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/core"
	"xidlab/harness/gate"
	"xidlab/internal/build"
	"xidlab/variants"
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
	m, requests, err := f.with.Open(ctx, f.tags)
	if err != nil {
		return "", err
	}
	defer m.Close()
	ready := f.setup == "" // otherwise the sources may be incomplete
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
	f.designs, err = inv.ChosenDesigns(designs, f.variant)
	return m.Dir, err
}

// verifyDesigns does what findDesigns leaves out until -setup has run.
func (f *gateFlags) verifyDesigns(ctx context.Context) error {
	m, _, err := f.with.Open(ctx, f.tags)
	if err != nil {
		return err
	}
	defer m.Close()
	if err := m.Provides(ctx, workloadsPath); err != nil {
		return err
	}
	for i, d := range f.designs {
		if err := m.Verify(ctx, &f.designs[i]); err != nil {
			return fmt.Errorf("-with %s: %w", d.ImportPath, err)
		}
	}
	return nil
}

// gated returns the variants to compare, and the packages that have their benchmarks.
func (f *gateFlags) gated(inv *base.Invocation) (names, packages []string, err error) {
	for _, d := range f.designs {
		names, packages = append(names, d.Variant), append(packages, d.Dir)
	}
	if len(names) > 0 {
		return names, packages, nil
	}
	chosen, err := inv.ChosenVariants(f.variant)
	for _, v := range chosen {
		if base.BuiltIn(v) && base.SessionsOnly(v) && f.variant == "" && (f.brief() || base.HasTimestamps(v)) {
			continue // the default budget has no room for it
		}
		if !base.BuiltIn(v) || base.Tuned(v.Name) {
			return nil, nil, fmt.Errorf("variant %q is not in xidlab's built-in benchmarks: gate it with -with or -pkg, or choose others with -variant", v.Name)
		}
		if !beyondQuick(v) || f.variant != "" || !f.quick {
			names = append(names, v.Name)
		}
	}
	return names, []string{gatePackage}, err
}

// modelNotes says that the models of databases are left out, or labels those that are not.
func (f *gateFlags) modelNotes(inv *base.Invocation) []string {
	if f.pkg != "" || len(f.with) > 0 {
		return nil
	}
	if f.variant == "" && f.quick {
		return []string{"-quick leaves out the models of database designs and epoch-tsc, unless -variant names them"}
	}
	names, _, _ := f.gated(inv) // options has reported any error
	return base.DesignsOf(inv.Variants).ModelNote(names)
}

// beyondQuick reports whether -quick leaves out v, a built-in variant, in order to fit its budget.
func beyondQuick(v variants.Variant) bool { return v.Models != "" || v.NeedsHardwareClock() }

var builtIn = slices.Concat(variants.All, variants.SessionsOnly)

// variantOf returns the index in builtIn of the variant that a benchmark runs, or -1.
func variantOf(b gate.Benchmark) int {
	return slices.IndexFunc(builtIn, func(v variants.Variant) bool {
		return strings.HasSuffix(b.Bench, "/variant="+v.Name)
	})
}

// designPackages returns the package that declares the manager of each variant in builtIn.
var designPackages = sync.OnceValue(func() (paths []string) {
	for _, v := range builtIn {
		m := v.Small()
		design := reflect.ValueOf(m)
		if only, ok := core.AsSessionsOnly(m); ok {
			design = reflect.ValueOf(only.Design)
		}
		paths = append(paths, reflect.Indirect(design).Type().PkgPath())
	}
	return paths
})

// otherDesigns returns the packages of the managers that a built-in benchmark does not run. One benchmark function
// links them all, but no design may import another.
func otherDesigns(b gate.Benchmark) []string {
	i, all := variantOf(b), designPackages()
	return slices.DeleteFunc(slices.Clone(all), func(path string) bool {
		return i < 0 || path == all[i] || !strings.HasPrefix(path, "xidlab/variants/")
	})
}
