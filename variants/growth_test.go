package variants

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"xidlab/core"
)

// The growth targets.
const (
	maxGrowth     = 3         // cost at size 10n over cost at size n
	maxAfterBurst = 2         // cost, and live heap, after a burst over the same before it
	heapSlack     = 256 << 10 // bytes of fixed-size caches that a burst may fill: the 8 spare segments of epoch-recycle
)

// BenchmarkGrowth reports the median cost of an operation at sizes n and 10n, measured in
// alternation on fresh managers, and prints MISSED for each row above its target:
//
//	go test -run '^$' -bench 'Growth|Burst' -benchtime 1x ./variants
//
// The growth files use only exported interfaces, so they can be copied to an older commit.
func BenchmarkGrowth(b *testing.B) {
	for _, c := range growthCases {
		onVariants(b, c.name, func(b *testing.B, open func() fullManager) {
			var small, large []float64
			sample(b, func() {
				small = append(small, c.cost(open(), c.n))
				large = append(large, c.cost(open(), 10*c.n))
			})
			b.ReportMetric(float64(c.n), "n")
			b.ReportMetric(median(small), c.unit+"@n")
			b.ReportMetric(median(large), c.unit+"@10n")
			reportRatio(b, median(large)/median(small), maxGrowth)
		})
	}
}

// BenchmarkBurst compares a manager after a burst with one that had none: the time of each
// probe, and the live heap.
func BenchmarkBurst(b *testing.B) {
	for _, c := range burstCases {
		onVariants(b, c.name, func(b *testing.B, open func() fullManager) {
			calm, calmBytes := afterBurst(open, c.burst, 1)
			burst, burstBytes := afterBurst(open, c.burst, 100_000)
			b.ReportMetric(calmBytes, "B-before")
			b.ReportMetric(burstBytes, "B-after")
			if burstBytes > maxAfterBurst*calmBytes+heapSlack {
				b.Logf("MISSED %s: keeps %.0f bytes, %.0f before", b.Name(), burstBytes, calmBytes)
			}
			worst := 0.0
			for _, p := range burstProbes {
				var before, after []float64
				for range 9 * b.N {
					before = append(before, timeEach(200, func(int) { p.op(calm) }))
					after = append(after, timeEach(200, func(int) { p.op(burst) }))
				}
				b.ReportMetric(median(before), p.name+"-ns-before")
				b.ReportMetric(median(after), p.name+"-ns-after")
				worst = max(worst, median(after)/median(before))
			}
			reportRatio(b, worst, maxAfterBurst)
		})
	}
}

// A fullManager has every capability that the cases use.
type fullManager interface {
	keeper
	core.Pinner
	core.Recoverer
	core.GroupCommitter
}

func onVariants(b *testing.B, name string, run func(*testing.B, func() fullManager)) {
	for _, v := range All {
		b.Run(fmt.Sprintf("%s/%s", name, v.Name), func(b *testing.B) {
			if _, ok := v.New().(fullManager); !ok {
				b.Skipf("%s lacks a capability of fullManager", v.Name)
			}
			run(b, func() fullManager { return v.New().(fullManager) })
		})
	}
}

// sample calls round 9 times for each b.N, or as few as 3 times if it is slow.
func sample(b *testing.B, round func()) {
	for range b.N {
		start := time.Now()
		for i := 0; i < 3 || i < 9 && time.Since(start) < time.Second/3; i++ {
			round()
		}
	}
}

func reportRatio(b *testing.B, ratio, target float64) {
	b.ReportMetric(0, "ns/op") // suppresses the column
	b.ReportMetric(ratio, "ratio")
	if ratio > target {
		b.Logf("MISSED %s: %.1fx, target %gx", b.Name(), ratio, target)
	}
}

func median(xs []float64) float64 { return slices.Sorted(slices.Values(xs))[len(xs)/2] }

// timeEach returns the mean nanoseconds of op(0) to op(n-1).
func timeEach(n int, op func(i int)) float64 {
	start := time.Now()
	for i := range n {
		op(i)
	}
	return float64(time.Since(start)) / float64(n)
}

// timeAfterGC is timeEach without the garbage of the setup.
func timeAfterGC(n int, op func(i int)) float64 {
	runtime.GC()
	return timeEach(n, op)
}

func liveHeap() float64 {
	runtime.GC()
	runtime.GC() // empties the victim caches of sync.Pool
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// afterBurst returns a manager that has had a burst of size n and then a little ordinary
// work, and the bytes that it keeps.
func afterBurst(open func() fullManager, burst func(fullManager, int), n int) (fullManager, float64) {
	before := liveHeap()
	m := open()
	burst(m, n)
	for range 16 {
		for _, p := range burstProbes {
			p.op(m)
		}
	}
	return m, max(liveHeap()-before, 0)
}
