package oltp

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"xidlab/harness/internal/rank"
)

// BenchmarkLongReader reports what one idle reader costs in ycsb-a over 10 s: the throughput over that without a
// reader, and the live heap at the end. Each of the two stores has its own process, so it pays for its own Go GC. The
// processes take turns of 250 ms.
func BenchmarkLongReader(b *testing.B) {
	const turns = 40
	binary := build(b, "testdata/turns", "")
	for _, variant := range []string{"epoch", "hekaton", "osic", "commitcache", "readview", "rwmutex"} {
		b.Run(variant, func(b *testing.B) {
			var rates [2]rank.Series
			var heaps [2]float64
			for rng := rand.New(rand.NewPCG(1, 0)); b.Loop(); {
				stores := [...]*sampler{
					startSampler(b, binary, variant, "ycsb-a"), startSampler(b, binary, variant, "ycsb-a/hold=10s"),
				}
				for range turns {
					for _, i := range rng.Perm(len(stores)) {
						rates[i] = append(rates[i], stores[i].ask(b, ""))
					}
				}
				for i, s := range stores {
					var heap float64
					must(b, s.in.Close())
					_, err := fmt.Fscanln(s.out, &heap)
					must(b, err)
					must(b, s.cmd.Wait())
					heaps[i] = max(heaps[i], heap)
				}
			}
			ratio := rates[1].Over(rates[0])
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(ratio.Median, "reader/none")
			b.ReportMetric(heaps[1], "MiB")
			b.Logf("%.3f [%.3f, %.3f]; %.0f MiB without the reader", ratio.Median, ratio.Lo, ratio.Hi, heaps[0])
		})
	}
}
