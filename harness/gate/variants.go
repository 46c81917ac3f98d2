package gate

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"xidlab/core"
	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/calllog"
	"xidlab/internal/evidence"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// gated returns the variants to compare, and the packages that have their benchmarks.
func (c *Config) gated() (names, packages []string, err error) {
	for _, d := range c.Designs {
		names, packages = append(names, d.Variant), append(packages, d.Dir)
	}
	if len(names) > 0 {
		return names, packages, nil
	}
	for _, v := range c.Variants {
		if !inspect.BuiltIn(v) || len(parameter.Keys(v.Name)) > 0 {
			return nil, nil, fmt.Errorf("variant %q is not in xidlab's built-in benchmarks: gate it with -with or -pkg, or choose others with -variant", v.Name)
		}
		if c.Named || c.hasRoomFor(v) {
			names = append(names, v.Name)
		}
	}
	return names, []string{gatePackage}, nil
}

// hasRoomFor reports whether the default budget has room for v, a built-in variant.
func (c *Config) hasRoomFor(v variants.Variant) bool {
	if hasOnlySessions(v.Name) {
		engine := lifecycle.Ask(v.New, calllog.Of)
		return !c.brief() && (engine == nil || engine.HasXids())
	}
	return !c.Quick || v.Models == "" && !v.NeedsHardwareClock()
}

// modelNotes says that the models of databases are left out, or labels those that are not.
func (c *Config) modelNotes() []string {
	if c.Packages != nil || c.Designs != nil {
		return nil
	}
	if !c.Named && c.Quick {
		return []string{"-quick leaves out the models of database designs and epoch-tsc, unless -variant names them"}
	}
	var designs evidence.Designs
	for _, v := range c.Variants {
		designs = append(designs, evidence.Design{Variant: v.Name, Models: v.Models})
	}
	names, _, _ := c.gated() // options has reported any error
	return designs.ModelNote(names)
}

var builtIn = slices.Concat(variants.All, variants.SessionsOnly)

// variantOf returns the index in builtIn of the variant that a benchmark runs, or -1.
func variantOf(b experiment.Benchmark) int {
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
func otherDesigns(b experiment.Benchmark) []string {
	i, all := variantOf(b), designPackages()
	return slices.DeleteFunc(slices.Clone(all), func(path string) bool {
		return i < 0 || path == all[i] || !strings.HasPrefix(path, "xidlab/variants/")
	})
}
