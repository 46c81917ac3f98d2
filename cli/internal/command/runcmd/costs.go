package runcmd

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness"
	"xidlab/harness/verdict/costs"
)

// What xbench run -costs takes. A verdict takes five undisturbed slices of each
// row; on a machine that others use too, many more must be measured for that, and
// short ones, so that some are undisturbed.
const (
	costsDuration      = 150 * time.Second
	quickCostsDuration = 20 * time.Second

	costsSlices      = 50
	quickCostsSlices = 10
)

// costsAlone reports flags that say what -costs says itself.
func costsAlone(f *runFlags) error {
	if name := flagset.FirstChanged(f.set, "workload", "trace", "pace", "rate", "threads"); name != "" {
		return errors.New("-costs measures its own workloads, with 1 and 2 threads: leave out -" + name)
	}
	if f.baseline != "" {
		return errors.New("-costs compares with performance targets, not with a variant: leave out -baseline")
	}
	if f.pinned == flagset.PinnedBoth || strings.Contains(f.gc, ",") {
		return errors.New("-costs measures in one mode: choose one of -pinned=true and false, and one -gc")
	}
	return nil
}

// costVariants returns the list of what is measured: those named, or those of the
// aims that there are and those of -with.
func costVariants(inv *base.Invocation, f *runFlags) string {
	names := slices.DeleteFunc(costs.Variants(), func(v string) bool { return !inv.Has(v) })
	for _, v := range inv.Variants[len(inv.Variants)-len(f.with):] {
		names = append(names, v.Name)
	}
	return cmp.Or(f.variant, strings.Join(names, ","))
}

// measureCosts is what -costs decides itself.
func measureCosts(f *runFlags, cfg *harness.Config) {
	cfg.Threads = costs.Threads(len(cfg.CPUs))
	cfg.Wanted, cfg.Untimed = costs.Wanted, true
	cfg.ReadReferences = true
	if cfg.Slices == 0 {
		cfg.Slices = costsSlices
		if f.quick {
			cfg.Slices = quickCostsSlices
		}
	}
}

// judgedVariants returns the variants that were named, or all that there are aims for,
// in the build or not. If the build has none of those, it returns what is measured.
func judgedVariants(inv *base.Invocation, f *runFlags, cfg *harness.Config) []string {
	names := costs.Variants()
	if f.variant != "" || !slices.ContainsFunc(names, inv.Has) {
		names = nil
		for _, v := range cfg.Variants {
			names = append(names, v.Name)
		}
	}
	return names
}
