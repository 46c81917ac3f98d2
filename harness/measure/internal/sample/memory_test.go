package sample

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/variants"
)

func TestMemoryLimits(t *testing.T) {
	const mib, unset = 1 << 20, math.MaxInt64
	none := func() (uint64, error) { return 0, memlimit.ErrNoLimit }
	for name, c := range map[string]struct {
		got           memoryLimits
		always, gcOff int64
		tight         bool
	}{
		"large machine":   {newMemoryLimits(none, 30000*mib, unset, 0), 20000, 512, false},
		"large trace":     {newMemoryLimits(none, 30000*mib, unset, 1000*mib), 20000, 4512, false},
		"container":       {newMemoryLimits(memlimit.Limit(600*mib), 30000*mib, unset, 0), 400, 400, false},
		"small container": {newMemoryLimits(memlimit.Limit(240*mib), 30000*mib, unset, 0), 160, 160, true},
		"little is free":  {newMemoryLimits(memlimit.Limit(6000*mib), 300*mib, unset, 0), 200, 200, false},
		"GOMEMLIMIT":      {newMemoryLimits(none, 30000*mib, 300*mib, 0), 300, 300, false},
	} {
		if want := (memoryLimits{c.always * mib, c.gcOff * mib, ballastBytes}); c.got != want || c.got.tight() != c.tight {
			t.Errorf("%s: %+v, tight %v; want %+v, %v", name, c.got, c.got.tight(), want, c.tight)
		}
	}
}

func TestEveryGCModeHasALimit(t *testing.T) {
	before, limits := debug.SetMemoryLimit(-1), memoryLimits{2 << 30, 1 << 30, ballastBytes}
	for gc, want := range map[GC]int64{GCOff: limits.gcOff, GCBallast: limits.always, "5000": limits.always} {
		undo := gc.apply(limits)
		during := debug.SetMemoryLimit(-1)
		undo()
		if after := debug.SetMemoryLimit(-1); during != want || after != before {
			t.Errorf("gc %s: the limit is %d and then %d, want %d and %d", gc, during, after, want, before)
		}
	}
}

// A forced collection before a short sample would keep the GC from ever running in it.
func TestBallastSamplesForceNoCollection(t *testing.T) {
	recorded, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	load, err := replay.NewLoad("trace", recorded, 0)
	if err != nil {
		t.Fatal(err)
	}
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Loads, cfg.Threads, cfg.Modes = append(cfg.Loads, load), []int{1}, []Mode{{GC: GCBallast}}
	var forced []uint32
	cfg.Progress = func(Progress) {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		forced = append(forced, m.NumForcedGC)
	}
	r := mustMeasure(t, cfg)
	if n := forced[len(forced)-1] - forced[len(r.Rows)]; n != 0 {
		t.Errorf("%d collections were forced after the first round", n)
	}
	for _, metric := range []string{retainedMetric, "heap-growth-B"} {
		if _, ok := rowOf(r, "trace", "rwmutex", 1).Metric(metric); !ok {
			t.Errorf("no metric %s", metric)
		}
	}
}
