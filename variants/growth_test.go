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
//
// The known limits of the epoch variants:
//
//   - The first horizon or prune after many Retain or Release calls pays for all of them. So does the last Release that a prune waits for.
//   - Beyond about 10,000 guards, renewing a random one misses the processor's cache.
//   - A prune rereads the log from the oldest active xid below its bound, and one block for each cursor. So
//     prune-beside-pinned-aborts can miss its target. It costs more in a compacted segment.
//   - A lookup of an abort reads one more pending rule for each time that the abort was pinned or unpinned between prunes.
//   - A transaction between two large gaps takes a whole segment.
//   - OldestActive and OldestRequired seal the unused xids of every cursor. Frequent calls make Begin allocate single xids
//     instead. At rates in between, a transaction can cost several xids.
//   - The table of group commits keeps 128 bytes for each call that has ever run at the same time.
//   - The cursors are sized when the manager is created. If GOMAXPROCS rises much later, set Options.Cursors.
//
// Those of the other variants:
//
//   - In rwmutex and sharded, the first finish in the middle of a large active set costs about one snapshot. RetainSnapshot with
//     no older guard reads the consecutive aborts that are invisible to the snapshot, 64 at a time.
//   - A snapshot of sharded reads every shard. After a long transaction has finished, it copies that shard's list.
//   - In procarray and readview, a finish out of order is linear in the active xids, as in their designs. A connection
//     that is busy when a burst ends keeps its copies for about a dozen more snapshots.
//   - A horizon of procarray reads every slot, and may read the oldest snapshot's whole list, which is unsorted.
//   - A transaction's snapshot in readview copies the active xids, as in its design.
//   - In commitcache, a search over a long range of xids reads the whole cache and the map of old commits.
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
