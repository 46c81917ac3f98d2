package gatecmd

import (
	"fmt"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/pin"
)

// pin returns the CPUs for benchmarks of up to most threads, with the fastest last. Its notes say where the quota or a
// hybrid processor affects them.
func (f *gateFlags) pin(inv *base.Invocation, top pin.Topology, most int) (cpus []int, notes []string, err error) {
	groups, l := host.ByCoreType(top, top.Order()), inv.Limits()
	if f.pinned != flagset.PinnedFalse {
		if err := inv.TryPins(top.Order()); err == nil {
			for _, group := range slices.Backward(groups) {
				cpus = append(cpus, group...)
			}
		} else if f.pinned == flagset.PinnedTrue {
			return nil, nil, exit.EnvironmentError(fmt.Errorf("%w; leave out -pinned to run unpinned", err))
		} else {
			notes = append(notes, fmt.Sprintf("%v: processes are not pinned to CPUs, so a verdict needs more samples", err))
		}
	}
	if l.Throttles(most) {
		notes = append(notes, fmt.Sprintf("the cgroup has %s, so benchmarks on %s are throttled: raise the quota",
			l.Quota(), format.Plural(most, "CPU")))
	}
	switch {
	case len(cpus) == 0 && (len(groups) > 1 || l.FastCPUs > 0):
		notes = append(notes, "unpinned benchmarks may mix fast and slow cores")
	case most > len(groups[0]):
		notes = append(notes, "benchmarks on over "+format.Plural(len(groups[0]), "CPU")+" mix fast and slow cores")
	}
	return cpus, notes, nil
}
