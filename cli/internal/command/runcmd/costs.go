package runcmd

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/verdict/costs"
	"xidlab/variants"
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

// judgedVariants returns the variants that were named, or all that there are aims for,
// in the build or not. If the build has none of those, it returns what is measured.
func judgedVariants(inv *base.Invocation, f *runFlags, chosen []variants.Variant) []string {
	names := costs.Variants()
	if f.variant != "" || !slices.ContainsFunc(names, inv.Has) {
		names = nil
		for _, v := range chosen {
			names = append(names, v.Name)
		}
	}
	return names
}
