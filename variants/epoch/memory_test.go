//go:build !sim && !race

// (A word of the sim build has more to remember than its value. And the race
// detector has nothing to find here: one goroutine, for a long time.)

package epoch

import (
	"cmp"
	"flag"
	"fmt"
	"runtime"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

var xids = flag.Int("xids", 1e7, "transactions of each benchmark of memory")

// A keeper is a history that keeps something of the log, in a way of its own.
type keeper struct {
	name string
	// start is called at first, step for each transaction; end, at last, gives up
	// what is kept.
	start func(*Manager)
	step  func(m *Manager, i int)
	end   func(*Manager)

	most   float64 // bytes a transaction that may be kept in the meantime
	header float64 // and for headers, if segments are of 256
}

func nothing(*Manager) {}

func finish(m *Manager, commit bool) {
	x := m.Begin()
	err := m.Rollback
	if commit {
		err = m.Commit
	}
	if err(x) != nil {
		panic("it is not active")
	}
}

func keepers() []keeper {
	var guard core.Guard
	var idle core.Session
	return []keeper{
		{"steady", nothing, func(m *Manager, i int) { finish(m, true) }, nothing, 0, 0},
		{"snapshots", nothing, func(m *Manager, i int) { m.Snapshot(core.None); finish(m, true) }, nothing, 0, 0},
		{"aborts pruned", nothing, func(m *Manager, i int) {
			finish(m, i%16 != 0)
			if i%1024 == 0 {
				m.PruneAborted(m.PeekNext())
			}
		}, nothing, 0, 0},
		// A bitmap: one bit for each xid.
		{"aborts left", nothing, func(m *Manager, i int) { finish(m, i%16 != 0) },
			func(m *Manager) { m.PruneAborted(m.PeekNext()) }, 1.015 / 8, 0.02},
		// As many aborts as there are of which the issue of one is a bit, by any
		// code: that bit each.
		{"half aborts", nothing, func(m *Manager, i int) { finish(m, uint64(i)*0x9e3779b97f4a7c15>>63 == 0) },
			func(m *Manager) { m.PruneAborted(m.PeekNext()) }, 1.015 / 8, 0.02},
		{"idle session", func(m *Manager) { idle = ownBlock(m); transact(idle) }, func(m *Manager, i int) { finish(m, true) }, nothing, 0, 0},
		{"open", func(m *Manager) { m.Begin() }, func(m *Manager, i int) { finish(m, true) }, nothing, 0, 0},
		{"guard", func(m *Manager) { guard = m.Retain(core.None) }, func(m *Manager, i int) { finish(m, i%16 != 0) },
			func(m *Manager) { guard.Release(); m.PruneAborted(m.PeekNext()) }, 0.55, 0.75},
		{"guard beside snapshots", func(m *Manager) { guard = m.Retain(core.None) }, func(m *Manager, i int) { m.Snapshot(core.None); finish(m, i%16 != 0) },
			func(m *Manager) { guard.Release(); m.PruneAborted(m.PeekNext()) }, 2.2, 0.75},
		{"gaps under a guard", func(m *Manager) { guard = m.Retain(core.None) }, func(m *Manager, i int) {
			if i%64 == 0 {
				if m.ObserveCommitted(m.PeekNext()+5) != nil {
					panic("it is not above the bound")
				}
			}
			finish(m, true)
		}, func(m *Manager) { guard.Release(); m.PruneAborted(m.PeekNext()) }, 2.2, 1.5}, // a gap leaves the rest of its block unused, so there are twice as many segments
	}
}

// fixed is what a manager may keep besides: spares, the newest segments, and what
// the runtime takes for itself.
func (o Options) fixed() float64 { return float64(cmp.Or(o.Segment, 4096)) * 8 * 48 }

// run makes n transactions, and returns the bytes that were kept before the end and
// after it, and those that were asked for.
func (k keeper) run(o Options, n int) (kept, left, asked float64) {
	m := With(o)
	k.start(m)
	before, base := allocated()
	for i := range n {
		k.step(m, i)
	}
	during, live := allocated()
	k.end(m)
	for range 1<<17 + n/16 { // collapsing goes with the making of segments
		finish(m, true)
	}
	_, after := allocated()
	runtime.KeepAlive(m)
	return live - base, after - base, during - before
}

// allocated returns how many bytes were ever asked for, and how many are live.
func allocated() (asked, live float64) {
	var s runtime.MemStats
	runtime.GC()
	runtime.GC() // of the first one something may still be unswept
	runtime.ReadMemStats(&s)
	return float64(s.TotalAlloc), float64(s.HeapAlloc)
}

// TestMemoryIsBounded by what is kept for somebody, and given back when he leaves:
// bytes are counted, after a history and after one that is four times as long, and
// what the longer one keeps more is so many for each of its transactions. And no cost
// grows with the square of the history. For a thousand million transactions the
// figures are those of BenchmarkMemory.
func TestMemoryIsBounded(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // new threads of the runtime would count as kept
	for _, c := range []struct {
		name  string
		sizes Options
		n     int
		quick Reclaim // the other one is for long runs
	}{
		// Many segments, each of which has a header for few transactions.
		{"small", Options{Segment: 256, Block: 16}, 1 << 17, Recycle},
		{"usual", Options{}, 1 << 18, Collect},
	} {
		for _, reclaim := range []Reclaim{Collect, Recycle} {
			for _, k := range keepers() {
				t.Run(fmt.Sprintf("%s, %s, %v", c.name, k.name, reclaim), func(t *testing.T) {
					if reclaim != c.quick && !testsize.Long() {
						t.Skip("only with XIDLAB_LONG=1")
					}
					o := c.sizes
					o.Reclaim = reclaim
					most := k.most
					if c.sizes.Segment == 256 {
						most += k.header
					}
					const noise = 0.003 // bytes a transaction, for what the runtime does meanwhile
					var short, once, long, left, asked, slope float64
					// The live bytes are those of the whole process, to which the runtime and the
					// testing package add some by chance. What the log keeps, it keeps each time.
					for range 3 {
						short, _, once = k.run(o, c.n)
						long, left, asked = k.run(o, 4*c.n)
						if slope = (long - short) / float64(3*c.n); slope <= most+noise {
							break
						}
					}
					if slope > most+noise {
						t.Errorf("%.3f bytes for each further transaction are kept, %.3f at most are allowed", slope, most)
					}
					if long > most*float64(4*c.n)+o.fixed() {
						t.Errorf("%.0f bytes are kept, %.0f at most are allowed", long, most*float64(4*c.n)+o.fixed())
					}
					if left > o.fixed() {
						t.Errorf("%.0f bytes are kept after the end, %.0f at most are allowed", left, o.fixed())
					}
					if asked > 6*once+o.fixed() {
						t.Errorf("%.0f bytes for %d transactions, %.0f for four times as many: it grows with the square", once, c.n, asked)
					}
				})
			}
		}
	}
}

// TestLargeSegmentsAreFreed: the frames of a guard go when it ends, also if reading the newest
// segment takes all of a compaction's minimal effort.
func TestLargeSegmentsAreFreed(t *testing.T) {
	const segment = 1 << 17
	m := With(Options{Segment: segment, Fan: 2})
	g := m.Retain(core.None)
	commit(t, m, 8*segment)
	if _, frames, _ := kept(m); frames < 4 {
		t.Fatalf("only %d frames behind a guard", frames)
	}
	g.Release()
	commit(t, m, 2*segment)
	if _, frames, _ := kept(m); frames != 0 {
		t.Errorf("%d frames outlive their guard", frames)
	}
}

// BenchmarkMemory has an operation for each transaction, at a tenth of -xids and
// at -xids. "kept" and "left" are bytes a transaction before somebody who keeps
// them has left, and after.
func BenchmarkMemory(b *testing.B) {
	for _, reclaim := range []Reclaim{Collect, Recycle} {
		for _, k := range keepers() {
			for _, n := range []int{*xids / 10, *xids} {
				b.Run(fmt.Sprintf("%s/%v/xids=%d", k.name, reclaim, n), func(b *testing.B) {
					if b.N > 1 {
						b.Skip("run with -benchtime 1x: an operation is the whole history")
					}
					kept, left, asked := k.run(Options{Reclaim: reclaim}, n)
					b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(n), "ns/xid")
					b.ReportMetric(0, "ns/op")
					b.ReportMetric(kept/float64(n), "kept-B/xid")
					b.ReportMetric(kept/(1<<20), "kept-MiB")
					b.ReportMetric(left/(1<<20), "left-MiB")
					b.ReportMetric(asked/float64(n), "asked-B/xid")
				})
			}
		}
	}
}
