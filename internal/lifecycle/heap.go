package lifecycle

import (
	"runtime"
	"runtime/metrics"
)

// LiveHeap returns the bytes that the last cycle of the Go GC found alive. With collect it runs
// one first.
func LiveHeap(collect bool) int64 {
	if collect {
		runtime.GC()
		runtime.GC() // a sync.Pool keeps its content for one cycle
	}
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}
