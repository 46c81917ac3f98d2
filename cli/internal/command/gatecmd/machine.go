package gatecmd

import (
	"fmt"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/limits"
	"xidlab/harness/gate"
	"xidlab/internal/format"
	"xidlab/internal/pin"
)

// fastestLast orders the CPUs for the gate, which pins a benchmark to the last ones.
func fastestLast(top pin.Topology) []int {
	groups := base.ByCoreType(top, top.Order())
	slices.Reverse(groups)
	return slices.Concat(groups...)
}

// machineNotes says where the quota or a hybrid processor affects the benchmarks.
func machineNotes(o *gate.Options, top pin.Topology, l limits.Limits) (notes []string) {
	most := o.ContentionCPUs
	for _, t := range o.Targets {
		most = max(most, t.CPUs)
	}
	if l.Throttles(most) {
		notes = append(notes, fmt.Sprintf("the cgroup has %s, so benchmarks on %s are throttled: raise the quota",
			l.Quota(), format.Plural(most, "CPU")))
	}
	switch groups := base.ByCoreType(top, top.Order()); {
	case len(o.CPUs) == 0 && (len(groups) > 1 || l.FastCPUs > 0):
		notes = append(notes, "unpinned benchmarks may mix fast and slow cores")
	case most > len(groups[0]):
		notes = append(notes, "benchmarks on over "+format.Plural(len(groups[0]), "CPU")+" mix fast and slow cores")
	}
	return notes
}
