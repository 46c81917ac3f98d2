package workloads

import (
	"runtime"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants"
)

func BenchmarkWorkload(b *testing.B) {
	var all []Variant
	for _, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		open := v.New
		if v.Name == "epoch-tsc" { // by name, because this file also compiles against the release
			open = withAllCPUs(open)
		}
		all = append(all, Variant{v.Name, open})
	}
	Benchmark(b, all...)
}

// withAllCPUs raises GOMAXPROCS while open runs. The check of the hardware clock needs two
// threads, also under -cpu 1.
func withAllCPUs(open func() core.Manager) func() core.Manager {
	return func() core.Manager {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(runtime.NumCPU()))
		return open()
	}
}
