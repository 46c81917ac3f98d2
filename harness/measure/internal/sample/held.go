package sample

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/internal/format"
)

// This file has the samples of a load that holds a snapshot open, and so may fill the memory.

const (
	defaultMemoryCap = 1 << 30
	heapPeriod       = 10 * time.Millisecond // between two readings of the live heap
	growthMetric     = "heap-growth-MiB"
)

// hold returns the length that a load asks for its samples, or 0.
func hold(load workload.Load) time.Duration {
	if l, ok := load.(interface{ Hold() time.Duration }); ok {
		return l.Hold()
	}
	return 0
}

// A heapCap ends a sample before the live heap is too large.
type heapCap struct {
	growth  int64 // since the start of the sample, in bytes
	ceiling int64 // of the live heap itself; closer to the runtime's limit, the Go GC would run without a pause
}

// newHeapCap must follow the setting of the Go GC.
func newHeapCap(growth int64) *heapCap {
	return &heapCap{cmp.Or(growth, defaultMemoryCap), debug.SetMemoryLimit(-1) / 4 * 3}
}

// reached reports whether the live heap is too large for a sample that began with so many live bytes.
func (c *heapCap) reached(began, live int64) bool { return live-began > c.growth || live > c.ceiling }

// caveat explains the samples of a variant that have reached the cap.
func (c *heapCap) caveat(variant string, began int64) string {
	cause, remedy := fmt.Sprintf("the memory cap of %d MiB", c.growth>>20), "raise -memory-cap"
	if c.ceiling < began+c.growth {
		cause, remedy = "the memory limit of the process", "allow more memory, with the Go GC on"
	}
	return fmt.Sprintf("%s reached %s beside the long reader, which ended samples early; shorten hold or %s.",
		format.Line(variant), cause, remedy)
}

// live returns the live bytes that the latest cycle of the Go GC has found. It first forces a cycle if the heap has
// grown by the whole cap since then, as it can with a small cap or with the Go GC off.
func (c *heapCap) live() int64 {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	if metrics.Read(heap); int64(heap[1].Value.Uint64())-int64(heap[0].Value.Uint64()) > c.growth {
		runtime.GC()
		metrics.Read(heap)
	}
	return int64(heap[0].Value.Uint64())
}

// watchHeap stops the workers if the heap reaches the cap of r. Its result ends the watch, and reports whether it did.
func (r *sliceRun) watchHeap(began int64) (end func() (capped bool)) {
	if r.heapCap == nil {
		return func() bool { return false }
	}
	quit, capped := make(chan struct{}), make(chan bool, 1)
	go func() {
		ticker := time.NewTicker(heapPeriod)
		defer ticker.Stop()
		for !r.heapCap.reached(began, r.heapCap.live()) {
			select {
			case <-quit:
				capped <- false
				return
			case <-ticker.C:
			}
		}
		r.stop.Store(true)
		capped <- true
	}()
	return func() bool { close(quit); return <-capped }
}
