package variants

import (
	"flag"
	"fmt"
	"regexp"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/internal/test/mutationtest"
)

var serverSoak = flag.Duration("server-soak", 0, "length of each case of TestServerSoak; 0 skips the test")

const (
	mebibyte = 1 << 20

	serverHeapLimit       = 64 * mebibyte
	serverStandstillLimit = 1500 * time.Millisecond
	serverHeapCap         = 512 * mebibyte // ends a case early
	serverCPUs            = 2

	samplePeriod = 4096 // transactions of one worker
	heapPeriod   = 100 * time.Millisecond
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
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(serverCPUs)) // the limits depend on the goroutines per CPU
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

// Both mutants are linearizable. They fail only when a goroutine is preempted inside the manager.
func TestServerSoakCatchesMutants(t *testing.T) {
	if *serverSoak <= 0 {
		t.Skip("depends on time and load: enable it with -server-soak 60s")
	}
	binary := mutationtest.Mutate(t, "epoch", "internal/mutants/edits/epoch-starvation.mutants").Build(t, ".")
	for _, c := range []struct{ mutant, mix, want string }{
		{"epoch/collect-tries-turn", "commits", "heap (reaches|exceeds)"},
		{"epoch/claim-protects-all", "both", "horizon stalls"},
	} {
		out := binary.Run(t, c.mutant, "^TestServerSoak$/^epoch$/^"+c.mix+"$", "-server-soak", serverSoak.String())
		if t.Log(c.mutant, out); !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%s: want %q", c.mutant, c.want)
		}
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
	begun        atomic.Int64                  // the workers that have run
	allBegun     atomic.Int64                  // when the last of them first ran, in nanoseconds; 0 before that
	horizon      atomic.Pointer[horizonSample] // the highest
	standstill   atomic.Int64                  // the longest, in nanoseconds
	stalledFrom  atomic.Int64                  // when that began, in nanoseconds
	heap         []atomic.Int64                // the bytes in each heapPeriod, or 0
	readingHeap  atomic.Int64                  // when a worker last started to, in nanoseconds
}

type horizonSample struct {
	xid  core.Xid
	seen time.Duration // first
}

func (s *server) run() {
	runtime.GC() // the previous case's manager is not live
	s.horizon.Store(new(horizonSample))
	s.heap = make([]atomic.Int64, s.length/heapPeriod+1)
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
	if s.begun.Add(1) == int64(s.goroutines) {
		s.allBegun.Store(int64(time.Since(s.start)))
	}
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
//
// The time until every worker has run once does not count. The first preempted transaction
// and the first guards all wait for that round, so their two stalls would add up.
func (s *server) sampleHorizon() {
	before := time.Since(s.start)
	xid, _ := s.m.OldestRequired()
	for {
		last := s.horizon.Load()
		begun := s.allBegun.Load()
		if from := max(int64(last.seen), begun); begun != 0 && raiseTo(&s.standstill, int64(before)-from) {
			s.stalledFrom.Store(from)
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
	raiseTo(&s.heap[min(now, s.length)/heapPeriod], int64(live))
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

// rises reports whether the heap, given as its samples in MiB in each third of a run, has an upward trend.
//
// A level heap swings widely, as preempted transactions pile up and end. So a single late peak is no rise.
// The median of the last third must exceed every earlier sample, with a margin. A steady leak exceeds them by 25 %.
func rises(thirds [3][]float64) bool {
	const factor, noise = 1.1, 4
	return median(thirds[2]) > factor*slices.Max(slices.Concat(thirds[0], thirds[1]))+noise
}

func TestHeapTrend(t *testing.T) {
	for _, c := range []struct {
		name   string
		thirds [3][]float64
		want   bool
	}{
		{"level", [3][]float64{{1, 30, 50}, {50, 51, 50}, {52, 50, 51}}, false},
		{"a late swing", [3][]float64{{1, 30, 50}, {20, 50, 30}, {25, 120, 55}}, false},
		{"a steady leak", [3][]float64{{0, 15, 30}, {30, 45, 60}, {60, 75, 90}}, true},
		{"a late leak", [3][]float64{{20, 50, 30}, {20, 50, 30}, {40, 70, 100}}, true},
	} {
		if got := rises(c.thirds); got != c.want {
			t.Errorf("%s: rises is %v", c.name, got)
		}
	}
}

func (s *server) report(t *testing.T) {
	var thirds [3][]float64
	for i := range s.heap {
		if bytes, third := s.heap[i].Load(), &thirds[3*i/len(s.heap)]; bytes > 0 {
			*third = append(*third, float64(bytes)/mebibyte)
		}
	}
	var medians, peaks [3]float64
	for i, third := range thirds {
		if third != nil {
			medians[i], peaks[i] = median(third), slices.Max(third)
		}
	}
	peak, standstill := slices.Max(peaks[:]), time.Duration(s.standstill.Load()).Round(time.Millisecond)
	t.Logf("%d goroutines, %.1f s, %d M transactions, live heap by thirds: median %.1f MiB, peak %.1f MiB, longest standstill %v (from %.1f s)",
		s.goroutines, s.elapsed.Seconds(), s.transactions.Load()/1e6, medians, peaks, standstill, time.Duration(s.stalledFrom.Load()).Seconds())
	switch err := s.err.Load(); {
	case err != nil:
		t.Error(*err)
	case slices.Contains(peaks[:], 0) || s.allBegun.Load() == 0 || time.Duration(s.allBegun.Load()) > s.length/2:
		t.Error("a third has no sample of the heap, or a worker began late: the workers were stuck, or the run is too short")
	case s.steady && rises(thirds):
		t.Errorf("the live heap rises to a median of %.1f MiB", medians[2])
	}
	if s.steady {
		return
	}
	if peak > serverHeapLimit/mebibyte {
		t.Errorf("the live heap reaches %.1f MiB, want at most %d", peak, serverHeapLimit/mebibyte)
	}
	if standstill > serverStandstillLimit {
		t.Errorf("the horizon stalls for %v, want at most %v", standstill, serverStandstillLimit)
	}
}
