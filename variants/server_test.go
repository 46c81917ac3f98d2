package variants

import (
	"flag"
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xidlab/core"
)

var serverSoak = flag.Duration("server-soak", 0, "length of each case of TestServerSoak; 0 skips the test")

const (
	mebibyte = 1 << 20

	serverHeapLimit       = 64 * mebibyte
	serverStandstillLimit = 1500 * time.Millisecond
	serverHeapCap         = 512 * mebibyte // ends a case early
	serverHeapNoise       = 4 * mebibyte   // a smaller rise is no failure

	samplePeriod = 4096 // transactions of one worker
	heapPeriod   = 100 * time.Millisecond
	heapWindows  = 6 // in a run
)

type serverMix struct {
	name              string
	goroutines        int
	guards, rollbacks bool

	// steady requires a heap that does not rise, instead of the two limits: a scheduler
	// round takes seconds, and a preempted transaction holds the horizon for that long. The
	// case runs twice as long, because the heap needs three such rounds to level off.
	steady bool
}

var serverMixes = []serverMix{
	{name: "commits", goroutines: 64},
	{name: "guards", goroutines: 64, guards: true},
	{name: "rollbacks", goroutines: 64, rollbacks: true},
	{name: "both", goroutines: 64, guards: true, rollbacks: true},
	{name: "crowd", goroutines: 1000, steady: true},
}

// TestServerSoak runs the epoch variants under more goroutines than CPUs. The workers never
// block or yield, so the runtime preempts them inside the manager.
func TestServerSoak(t *testing.T) {
	if *serverSoak <= 0 {
		t.Skip("depends on time and load: enable it with -server-soak 60s")
	}
	for _, v := range All {
		if !strings.HasPrefix(v.Name, "epoch") {
			continue
		}
		t.Run(v.Resolve(CheckHardwareClock).Name, func(t *testing.T) {
			for _, mix := range serverMixes {
				t.Run(mix.name, func(t *testing.T) {
					s := &server{serverMix: mix, m: v.New().(fullManager), length: *serverSoak}
					if mix.steady {
						s.length *= 2
					}
					s.run()
					s.report(t)
				})
			}
		})
	}
}

// A server is one case of the soak. Its workers take the samples themselves, because a
// separate goroutine would wait a whole scheduler round for each.
type server struct {
	serverMix
	m      fullManager
	length time.Duration

	start   time.Time
	elapsed time.Duration
	stop    atomic.Bool
	err     atomic.Pointer[error]

	transactions atomic.Int64
	horizon      atomic.Pointer[horizonSample] // the highest
	standstill   atomic.Int64                  // the longest, in nanoseconds
	stalledFrom  atomic.Int64                  // when that began, in nanoseconds
	heap         [heapWindows]atomic.Int64     // the peak of each window, in bytes
	readingHeap  atomic.Int64                  // when a worker last started to, in nanoseconds
}

type horizonSample struct {
	xid  core.Xid
	seen time.Duration // first
}

func (s *server) run() {
	runtime.GC() // the previous case's manager is not live
	s.horizon.Store(new(horizonSample))
	s.start = time.Now()
	var wg sync.WaitGroup
	for range s.goroutines {
		wg.Go(s.work)
	}
	if s.rollbacks {
		wg.Go(s.vacuum)
	}
	wg.Wait()
	s.elapsed = time.Since(s.start)
}

func (s *server) work() {
	for i := 1; !s.stop.Load(); i++ {
		x := s.m.Begin()
		var g core.Guard
		if s.guards {
			g = s.m.Retain(x)
		}
		var err error
		if s.rollbacks && i%10 == 0 {
			err = s.m.Rollback(x)
		} else {
			err = s.m.Commit(x)
		}
		g.Release()
		if err != nil {
			s.err.CompareAndSwap(nil, new(err))
			s.stop.Store(true)
		}
		if i%samplePeriod == 0 {
			s.transactions.Add(samplePeriod)
			s.sampleHorizon()
			s.sampleHeap()
		}
	}
}

func (s *server) vacuum() {
	for !s.stop.Load() {
		horizon, _ := s.m.OldestRequired()
		s.m.PruneAborted(horizon)
		time.Sleep(10 * time.Millisecond)
	}
}

// sampleHorizon measures a standstill from after one call of OldestRequired to before
// another, so the preemption of one sampler cannot lengthen it.
func (s *server) sampleHorizon() {
	before := time.Since(s.start)
	xid, _ := s.m.OldestRequired()
	for {
		last := s.horizon.Load()
		if raiseTo(&s.standstill, int64(before-last.seen)) {
			s.stalledFrom.Store(int64(last.seen))
		}
		if xid <= last.xid || s.horizon.CompareAndSwap(last, &horizonSample{xid, time.Since(s.start)}) {
			return
		}
	}
}

// sampleHeap records the live heap of the last GC cycle, and ends the run when it is due.
// metrics.Read takes a global lock, so only one worker calls it in each heapPeriod.
func (s *server) sampleHeap() {
	now := time.Since(s.start)
	if now >= s.length {
		s.stop.Store(true)
	}
	last := s.readingHeap.Load()
	if now-time.Duration(last) < heapPeriod || !s.readingHeap.CompareAndSwap(last, int64(now)) {
		return
	}
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(samples)
	live, allocated := samples[0].Value.Uint64(), samples[1].Value.Uint64()
	raiseTo(&s.heap[min(now*heapWindows/s.length, heapWindows-1)], int64(live))
	if allocated > serverHeapCap { // garbage included, because the GC may lag
		s.err.CompareAndSwap(nil, new(fmt.Errorf("stopped early: the heap exceeds the cap of %d MiB", serverHeapCap/mebibyte)))
		s.stop.Store(true)
	}
}

// raiseTo reports whether n is the new peak.
func raiseTo(peak *atomic.Int64, n int64) bool {
	for old := peak.Load(); n > old; old = peak.Load() {
		if peak.CompareAndSwap(old, n) {
			return true
		}
	}
	return false
}

func (s *server) report(t *testing.T) {
	var heap [heapWindows]float64
	for i := range heap {
		heap[i] = float64(s.heap[i].Load()) / mebibyte
	}
	peak, standstill := slices.Max(heap[:]), time.Duration(s.standstill.Load()).Round(time.Millisecond)
	t.Logf("%d goroutines, %.1f s, %d M transactions, peak live heap %.1f MiB (by window %.1f), longest standstill %v (from %.1f s)",
		s.goroutines, s.elapsed.Seconds(), s.transactions.Load()/1e6, peak, heap, standstill, time.Duration(s.stalledFrom.Load()).Seconds())
	if err := s.err.Load(); err != nil {
		t.Error(*err)
	} else if slices.Contains(heap[:], 0) {
		t.Error("a window has no sample of the heap: the workers were stuck, or the run is too short")
	}
	if s.steady {
		// The first two windows are the warm-up, and each pair spans at least one scheduler round.
		early, late := max(heap[2], heap[3]), max(heap[4], heap[5])
		if late > early*1.25+serverHeapNoise/mebibyte {
			t.Errorf("the live heap rises from %.1f to %.1f MiB", early, late)
		}
		return
	}
	if peak > serverHeapLimit/mebibyte {
		t.Errorf("the live heap reaches %.1f MiB, want at most %d", peak, serverHeapLimit/mebibyte)
	}
	if standstill > serverStandstillLimit {
		t.Errorf("the horizon stalls for %v, want at most %v", standstill, serverStandstillLimit)
	}
}
