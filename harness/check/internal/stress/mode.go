package stress

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
)

// A Mode says how the workers of a stress test run.
type Mode struct {
	Workers  int
	CPUs     []int // workers are pinned to these CPUs round-robin; if nil, they are not pinned
	Pressure bool  // the Go GC runs continuously, instead of between windows
}

// String describes m: "2 workers, pinned, under GC pressure".
func (m Mode) String() string {
	parts := []string{fmt.Sprintf("%d workers", m.Workers)}
	if m.CPUs != nil {
		parts = append(parts, "pinned")
	}
	if m.Pressure {
		parts = append(parts, "under GC pressure")
	}
	return strings.Join(parts, ", ")
}

// enter makes the process what m wants, for the time of a window. GOMAXPROCS is
// as many as there are workers: if these are more than there are CPUs it is the
// kernel that makes them take turns, at any instruction, not the Go scheduler at
// its own places.
func (m Mode) enter() (leave func()) {
	procs := m.Workers
	if m.Pressure {
		procs++
	}
	wasProcs := runtime.GOMAXPROCS(max(procs, runtime.GOMAXPROCS(0)))
	percent := -1
	stop := func() {}
	if m.Pressure {
		percent = 10
		stop = litter()
	}
	wasPercent := debug.SetGCPercent(percent)
	return func() {
		stop()
		debug.SetGCPercent(wasPercent)
		runtime.GOMAXPROCS(wasProcs)
	}
}

// litter allocates until it is stopped.
func litter() (stop func()) {
	var stopped atomic.Bool
	var wg sync.WaitGroup
	wg.Go(func() {
		var kept [64][]*int
		for i := 0; !stopped.Load(); i++ {
			list := make([]*int, 64)
			for k := range list {
				list[k] = new(int)
			}
			kept[i%len(kept)] = list
			if i%1024 == 0 {
				runtime.GC()
			}
		}
	})
	return func() {
		stopped.Store(true)
		wg.Wait()
	}
}
