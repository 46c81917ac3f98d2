package oltp

import (
	"math"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/varianttest"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func small(t *testing.T, name string) *Load {
	t.Helper()
	l, err := Find(name + "/rows=1000")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// attempt lets one worker try n transactions, and waits for each vacuum.
func attempt(t *testing.T, name string, n int64) (*run, *worker) {
	t.Helper()
	started, err := small(t, name).Start(rwmutex.New(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	r := started.(*run)
	for r.workers[0].attempts < n {
		r.workers[0].batch()
		r.vacuuming.Lock()
		err := r.vacuumErr
		if r.vacuuming.Unlock(); err != nil {
			t.Fatal(err)
		}
	}
	return r, r.workers[0]
}

func TestReadsAndSkew(t *testing.T) {
	for name, want := range map[string]struct{ reads, hottest float64 }{
		"ycsb-a": {0.5, 0.13}, "ycsb-a/reads=80/skew=0": {0.8, 0}, "ycsb-b/reads=0/skew=2": {0, 0.61},
		"tpc-b": {0, 0}, "tpc-b/reads=100/skew=0.99": {1, 0.13},
	} {
		ops, reads, shares := small(t, name).operations(), 0.0, make([]float64, MinRows)
		for _, op := range ops {
			if shares[op.row] += 1 / float64(len(ops)); op.delta == 0 {
				reads += 1 / float64(len(ops))
			}
		}
		if math.Abs(reads-want.reads) > 0.02 || math.Abs(slices.Max(shares)-want.hottest) > 0.02 {
			t.Errorf("%s: %.2f are reads, and %.2f are on one row; want %v", name, reads, slices.Max(shares), want)
		}
	}
}

func TestOnlyCommitsOfWritersWait(t *testing.T) {
	for name, flushes := range map[string]int64{"tpc-b": 140, "tpc-b/reads=100": 0} {
		r, w := attempt(t, name+"/aborts=30/flush=5us", 200)
		_, err := r.Finish()
		if err != nil || w.commits != 140 || w.conflicts != 0 || w.flushes != flushes ||
			w.waited.Microseconds() < 5*flushes {
			t.Errorf("%s: %d commits, %d conflicts, %d flushes in %v, %v",
				name, w.commits, w.conflicts, w.flushes, w.waited, err)
		}
	}
}

func TestLongReadersHoldTheVacuumBack(t *testing.T) {
	const life = readerPeriods * vacuumSteps * stepTransactions
	if r, _ := attempt(t, "ycsb-b/readers=2", life/2); r.removed != 0 {
		t.Errorf("%d versions were removed under the first snapshots", r.removed)
	}
	r, _ := attempt(t, "ycsb-b/readers=2", life)
	if r.removed == 0 {
		t.Error("the readers never took new snapshots")
	}
	r.readers[0].sum++
	if _, err := r.Finish(); err == nil || !strings.Contains(err.Error(), "in the same snapshot") {
		t.Errorf("a read that does not repeat: %v", err)
	}
}

func TestMixRunsOnEveryVariant(t *testing.T) {
	for _, v := range varianttest.With[varianttest.Guarded](t, variants.All, variants.SessionsOnly) {
		for _, name := range []string{"ycsb-a/aborts=20/readers=8", "tpc-b/reads=50/skew=1/flush=1us",
			"ycsb-a/aborts=20/hints=false"} {
			if _, err := drive(small(t, name), v.New(), 8); err != nil {
				t.Errorf("%s on %s: %v", name, v.Name, err)
			}
		}
	}
}

func TestStepHasTheReadsBeforeItsFlush(t *testing.T) {
	_, w := attempt(t, "tpc-b/flush=1us", 0)
	w.ops, w.at = []operation{{delta: 1}, {}, {}}, 0
	if commits := w.Step(nil); commits != 3 || w.flushes != 1 {
		t.Errorf("%d commits and %d flushes, want 3 and 1", commits, w.flushes)
	}
}
