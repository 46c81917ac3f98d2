package endure

import (
	"cmp"
	"flag"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants"
)

var length = flag.Duration("length", 0, "length of the runs in real time; 0 skips those tests")

func inRealTime(t *testing.T) {
	if *length <= 0 {
		t.Skip("depends on time and load: enable it with -length 60s")
	}
}

// The run uses what a manager offers. These types offer a part of one, and no sessions.
type (
	commitsOnly struct{ core.Manager }
	withGuards  struct {
		commitsOnly
		core.Retainer
	}
	withRollbacks struct {
		core.Manager
		core.Pruner
	}
	withBoth struct {
		withRollbacks
		core.Retainer
	}
)

func (m commitsOnly) Rollback(x core.Xid) error { return m.Commit(x) }

func restricted(m core.Manager, mix string) core.Manager {
	switch mix {
	case "commits", "crowd":
		return commitsOnly{m}
	case "guards":
		return withGuards{commitsOnly{m}, m.(core.Retainer)}
	case "rollbacks":
		return withRollbacks{m, m.(core.Pruner)}
	case "both":
		return withBoth{withRollbacks{m, m.(core.Pruner)}, m.(core.Retainer)}
	}
	return m
}

const cpus = 2 // the limits depend on the goroutines for each CPU

// TestEpochIsSteady uses the limits of xbench run. The mixes of plain calls have a stricter limit on the heap.
func TestEpochIsSteady(t *testing.T) { testSteady(t, "epoch") }

func TestShardedIsSteady(t *testing.T) { testSteady(t, "sharded") }

func testSteady(t *testing.T, family string) {
	inRealTime(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cpus))
	for _, v := range variants.All {
		if cmp.Or(v.Family, v.Name) != family {
			continue
		}
		for _, mix := range []string{"sessions", "commits", "guards", "rollbacks", "both", "crowd"} {
			t.Run(v.Resolve(variants.CheckHardwareClock).Name+"/"+mix, func(t *testing.T) {
				cfg := Config{
					New:    func() core.Manager { return restricted(v.New(), mix) },
					Length: *length, Goroutines: 64, Cap: DefaultCap(64), StallLimit: StallLimit(64, cpus),
					Patience: time.Minute, Clock: pin.NewClock(), Heap: lifecycle.LiveHeap, Progress: func(float64) {},
					CPUTime: ReadCPUTime,
				}
				var e measured.Endurance
				switch mix {
				case "sessions":
					e = mustRun(t, cfg)
				case "crowd": // a scheduler round takes seconds, and the heap needs three to level off
					cfg.Length, cfg.Goroutines = max(2*cfg.Length, time.Minute), 1000
					cfg.Cap, cfg.StallLimit = 512<<20, StallLimit(cfg.Goroutines, cpus)
					e = mustRun(t, cfg)
					e.Grows = e.Grows || rises(e.Intervals)
				default:
					e = mustRun(t, cfg)
					e.Grows = e.Grows || e.PeakHeap > 64<<20
				}
				t.Logf("Grows:%v Stalls:%v Short:%v after %.1f s, peak heap %d MiB, longest stall %.1f s",
					e.Grows, e.Stalls, e.Short, e.Seconds, e.PeakHeap>>20, e.LongestStall)
				if e.Grows || e.Stalls || e.Short || e.Violation != "" {
					t.Errorf("not steady; the longest transaction was open for %.1f s %s",
						e.Latency.Max/float64(time.Second), e.Violation)
				}
			})
		}
	}
}

func TestPipelineIsSteady(t *testing.T) {
	inRealTime(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cpus))
	v, err := variants.Find("pipeline")
	if err != nil {
		t.Fatal(err)
	}
	for _, goroutines := range []int{64, 1000} {
		e := mustRun(t, Config{
			New: v.New, Length: *length, Goroutines: goroutines, Cap: 16 << 20, StallLimit: StallLimit(64, cpus),
			Patience: time.Minute, Clock: pin.NewClock(), Heap: lifecycle.LiveHeap, Progress: func(float64) {},
			CPUTime: ReadCPUTime,
		})
		t.Logf("%d goroutines: peak heap %d KiB, longest stall %.1f s", goroutines, e.PeakHeap>>10, e.LongestStall)
		if e.Grows || e.Stalls || e.Short || e.Violation != "" {
			t.Errorf("not steady: Grows:%v Stalls:%v Short:%v %s", e.Grows, e.Stalls, e.Short, e.Violation)
		}
	}
}

// rises finds an upward trend of the heap far below the cap. A level heap swings widely, so the whole last
// quarter must exceed the first two thirds, with a margin. A steady leak exceeds them by a fifth.
func rises(intervals []measured.Interval) bool {
	var heap []int64
	for _, i := range intervals {
		heap = append(heap, i.Heap)
	}
	n := len(heap)
	return n > 1 && slices.Min(heap[n*3/4:]) > slices.Max(heap[:n*2/3])*11/10+4<<20
}

func TestHeapTrend(t *testing.T) {
	for name, mebibytes := range map[string][]int64{
		"level":         {1, 30, 50, 50, 51, 50, 52, 50, 51, 50},
		"a late swing":  {1, 30, 50, 20, 50, 30, 25, 120, 55, 30},
		"a steady leak": {10, 20, 30, 40, 50, 60, 70, 80, 90, 100},
		"a late leak":   {20, 50, 30, 20, 50, 30, 40, 70, 100, 130},
	} {
		var intervals []measured.Interval
		for _, n := range mebibytes {
			intervals = append(intervals, measured.Interval{Heap: n << 20})
		}
		if got := rises(intervals); got != strings.HasSuffix(name, "leak") {
			t.Errorf("%s: rises is %v", name, got)
		}
	}
}

// Both mutants are linearizable. They fail only when a goroutine is preempted inside the manager.
// A short run may have no such preemption, so these go on until the mutant reaches the memory cap.
// In these mixes that takes seconds. Without rollbacks, collect-tries-turn can stay below the cap for minutes.
func TestEpochMutantsAreCaught(t *testing.T) {
	inRealTime(t)
	const dir = "../../../../variants/"
	binary := mutationtest.Mutate(t, dir+"epoch", dir+"internal/mutants/edits/epoch-starvation.mutants").Build(t, ".")
	for _, c := range []struct{ mutant, mix, want string }{
		{"epoch/collect-tries-turn", "sessions", "Grows:true"},
		{"epoch/collect-tries-turn", "rollbacks", "Grows:true"},
		{"epoch/claim-protects-all", "sessions", "Stalls:true"},
		{"epoch/claim-protects-all", "both", "Stalls:true"},
	} {
		out := binary.Run(t, c.mutant, "^TestEpochIsSteady$/^epoch$/^"+c.mix+"$", "-length", "2m")
		if t.Log(c.mutant, out); !strings.Contains(out, c.want) {
			t.Errorf("%s on %s: want %s", c.mutant, c.mix, c.want)
		}
	}
}
