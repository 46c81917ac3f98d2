// Package host describes the machine on which a command runs, and confines the process to a part of it.
package host

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"

	"time"

	"xidlab/internal/affinity"
	"xidlab/internal/pin"
)

// A Machine is what a job needs from the host. Tests substitute a fixed one.
type Machine struct {
	Topology func() pin.Topology
	Limits   func() Limits
	Confine  func(cpus []int) (undo func(), err error)
	TryPins  func(cpus []int) error
	Clock    func() pin.Clock
	Now      func() time.Time
	Sleep    func(time.Duration)
	// Counted says that Clock counts steps. A job then concludes nothing from the kernel's scheduler or its CPU times.
	Counted bool
}

// Real returns the machine on which this process runs.
func Real() Machine {
	return Machine{Topology: pin.ReadTopology, Limits: ReadLimits, Confine: confine, TryPins: tryPins,
		Clock: pin.NewClock, Now: time.Now, Sleep: time.Sleep}
}

// Enter confines the process to the CPUs, sets GOMAXPROCS to procs, and keeps the Go heap within two thirds of the
// memory limit. It returns top with the CPUs on which the threads can then run.
func (m Machine) Enter(top pin.Topology, cpus []int, procs int, note func(...string)) (_ pin.Topology, leave func()) {
	release := func() {}
	if len(cpus) < len(top.Order()) {
		if undo, err := m.Confine(cpus); err != nil {
			note(fmt.Sprintf("%v: -cpus limits only the number of threads, which may run on any CPU", err))
		} else {
			release, top.Allowed = undo, slices.Sorted(slices.Values(cpus))
		}
	}
	procsBefore, memoryBefore := runtime.GOMAXPROCS(procs), debug.SetMemoryLimit(-1)
	if limit := m.Limits().Memory; limit > 0 {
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

// tryPins reports whether a thread can be pinned to each of the CPUs.
func tryPins(cpus []int) error {
	for _, cpu := range cpus {
		failed := make(chan error)
		go func() { // it stays locked, and its thread ends with it
			_, err := affinity.Thread(cpu)
			failed <- err
		}()
		if err := <-failed; err != nil {
			return err
		}
	}
	return nil
}

// Threads returns the default thread counts for n CPUs: 1 to n, or only the powers of two and n if n is large.
func Threads(n int) (threads []int) {
	for t := 1; t < n; t++ {
		if n <= 4 || t&(t-1) == 0 {
			threads = append(threads, t)
		}
	}
	return append(threads, n)
}
