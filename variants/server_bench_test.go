package variants

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"xidlab/core"
)

// maxBesidePrune is the cost of Retain and Release beside a deferred prune over that without one.
const maxBesidePrune = 1.5

// BenchmarkSizes is BenchmarkGrowth at every size from a thousand to a million. Its ratio is the
// largest between two sizes of which one is ten times the other. Some of the larger sizes lie
// just below a power of two, where a table that doubles is fullest.
func BenchmarkSizes(b *testing.B) {
	for _, c := range []struct {
		name string
		cost growthCost
	}{
		{"renew-guard", renewGuardCost},
		{"required-beside-guards", requiredBesideGuardsCost},
		{"rollback-old+snapshot", oldRollbackCost},
	} {
		onVariants(b, c.name, func(b *testing.B, open func() fullManager) {
			worst := 0.0
			for _, n := range []int{1000, 1635, 6550, 10_000, 26_200, 100_000} {
				var small, large []float64
				sample(b, func() {
					small = append(small, c.cost(open(), n))
					large = append(large, c.cost(open(), 10*n))
				})
				b.ReportMetric(median(large)/median(small), fmt.Sprintf("ratio@%d", n))
				worst = max(worst, median(large)/median(small))
			}
			reportRatio(b, worst, maxGrowth)
		})
	}
}

// renewGuardCost releases a random one of n guards and takes another.
func renewGuardCost(m fullManager, n int) float64 {
	guards, rng := collect(n, func() core.Guard { return m.Retain(core.None) }), rand.New(rand.NewPCG(1, 2))
	return timeAfterGC(100_000, func(int) {
		g := &guards[rng.IntN(n)]
		g.Release()
		*g = m.Retain(core.None)
	})
}

// BenchmarkDeferredPrune compares Retain and Release from 64 goroutines, behind an old guard, with
// and without a prune that waits for that guard. It also times the Release that runs a prune of
// 100,000 aborts.
func BenchmarkDeferredPrune(b *testing.B) {
	const goroutines, calls, aborts = 64, 1 << 20, 100_000
	onVariants(b, "release", func(b *testing.B, open func() fullManager) {
		run := func(prune bool) (each, last float64) {
			m := open()
			old := m.Retain(core.None)
			collect(aborts, func() core.Xid { return abortOne(m) })
			if prune {
				m.PruneAborted(m.PeekNext())
			}
			each = timeAfterGC(1, func(int) {
				var wg sync.WaitGroup
				for range goroutines {
					wg.Go(func() { timeEach(calls/goroutines, func(int) { m.Retain(core.None).Release() }) })
				}
				wg.Wait()
			})
			return each / calls, timeEach(1, func(int) { old.Release() })
		}
		var ratios, lasts []float64
		for range 9 * b.N {
			without, _ := run(false)
			with, last := run(true)
			ratios, lasts = append(ratios, with/without), append(lasts, last)
		}
		b.ReportMetric(median(lasts), "ns/last-release")
		reportRatio(b, median(ratios), maxBesidePrune)
	})
}
