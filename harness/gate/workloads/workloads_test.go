package workloads

import (
	"testing"

	"xidlab/variants"
)

func BenchmarkWorkload(b *testing.B) {
	var all []Variant
	for _, v := range variants.All {
		all = append(all, Variant{v.Name, v.New})
	}
	Benchmark(b, all...)
}
