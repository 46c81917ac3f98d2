package workloads

import (
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/core"
)

const (
	stalledUnit = "retained-B/txn"
	stalls      = 6         // half of the preemptions fall outside the manager's critical section
	perStall    = 1 << 16   // transactions; they fit into one time slice of the Go scheduler
	slack       = 192 << 10 // bytes by which the heap of a bounded manager may vary
)

type vacuumed interface {
	core.Manager
	core.Retainer
	core.Pruner
}

// stalledVacuum times transactions that hold a guard. It then reports how the live heap grows while
// a vacuum is preempted inside the manager. If that stops reclamation, a server with many goroutines
// grows for as long as the vacuum waits for a CPU.
func stalledVacuum(b *testing.B, v Variant) {
	opened := v.open(b)
	if err := fallback(opened); err != nil {
		b.Skip(err)
	}
	m, ok := opened.(vacuumed)
	if !ok {
		b.Skip("a vacuum needs core.Retainer and core.Pruner")
	}
	if runtime.GOMAXPROCS(0) > 1 {
		b.Skip("the vacuum stays preempted only with -cpu 1")
	}
	for b.Loop() {
		transact(b, m)
	}
	var most int64
	for range stalls {
		most = max(most, growthInStall(b, m)-slack)
	}
	b.ReportMetric(math.Round(float64(most)/perStall), stalledUnit)
}

func onAllStalled(b *testing.B, variants []Variant) {
	fmt.Println("Unit", stalledUnit, "better=lower")
	for _, v := range variants {
		b.Run("variant="+v.Name, func(b *testing.B) { stalledVacuum(b, v) })
	}
}

func growthInStall(b *testing.B, m vacuumed) int64 {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a cycle of the Go GC would let the vacuum run
	defer runtime.KeepAlive(m)
	before := liveHeap()
	var running, stop atomic.Bool
	var vacuum sync.WaitGroup
	defer vacuum.Wait()
	vacuum.Go(func() {
		for running.Store(true); !stop.Load(); {
			abortAndPrune(m)
		}
	})
	for !running.Load() {
		runtime.Gosched() // the vacuum never yields, so this returns when it is preempted
	}
	stop.Store(true)
	for range perStall {
		transact(b, m)
	}
	return liveHeap() - before
}

// abortAndPrune returns the number of pruned aborts. A prune without any may return before its critical section.
func abortAndPrune(m vacuumed) int {
	x := m.Begin()
	if err := m.Rollback(x); err != nil {
		panic(err)
	}
	return m.PruneAborted(x + 1)
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func transact(b *testing.B, m vacuumed) {
	x := m.Begin()
	g := m.Retain(x)
	if err := m.Commit(x); err != nil {
		b.Fatal(err)
	}
	g.Release()
}
