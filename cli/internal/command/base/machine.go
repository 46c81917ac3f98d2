package base

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"

	"xidlab/harness"
	"xidlab/internal/evidence"
	"xidlab/internal/pin"
)

// EnvOf describes the machine. Its GOMAXPROCS is the number of allowed CPUs, however many a command uses.
// So all commands and releases give one machine the same fingerprint.
func EnvOf(top pin.Topology, clock pin.Clock) evidence.Env {
	env := harness.ReadEnv(top, clock)
	env.GOMAXPROCS = len(top.Order())
	return env
}

// Enter confines the process to the CPUs, sets GOMAXPROCS to procs, and keeps the Go heap within two thirds of the
// memory limit. It returns top with the CPUs on which the threads can then run.
func (inv *Invocation) Enter(top pin.Topology, cpus []int, procs int) (within pin.Topology, leave func()) {
	release := func() {}
	if len(cpus) < len(top.Order()) {
		if undo, err := inv.Confine(cpus); err != nil {
			inv.Note(fmt.Sprintf("%v: -cpus limits only the number of threads, which may run on any CPU", err))
		} else {
			release, top.Allowed = undo, slices.Sorted(slices.Values(cpus))
		}
	}
	procsBefore, memoryBefore := runtime.GOMAXPROCS(procs), debug.SetMemoryLimit(-1)
	if limit := inv.Limits().Memory; limit > 0 {
		debug.SetMemoryLimit(min(limit/3*2, memoryBefore))
	}
	return top, func() {
		debug.SetMemoryLimit(memoryBefore)
		runtime.GOMAXPROCS(procsBefore)
		release()
	}
}

// ByCoreType divides the CPUs by their type of core, the fastest type first. Each group keeps their order.
func ByCoreType(top pin.Topology, cpus []int) (groups [][]int) {
	for _, ids := range top.CoreTypes {
		group := slices.DeleteFunc(slices.Clone(cpus), func(id int) bool { return !slices.Contains(ids, id) })
		if len(group) > 0 {
			groups = append(groups, group)
		}
	}
	if groups == nil {
		return [][]int{cpus}
	}
	return groups
}
