package sample

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/variants"
)

func TestCurveGetsFewSamplesInOneMode(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Store, cfg.Slices, cfg.Threads, cfg.Curve = true, 0, []int{1, 4, 16}, []int{1}
	cfg.Modes = []Mode{{GC: GCOff}, {GC: GCBallast}}
	s := newSchedule(&cfg, plan(&cfg), time.Time{})
	_, least := s.left()
	if cfg.Budget = time.Hour; LeastBudget(cfg) != least {
		t.Errorf("the least budget is %v, want %v", LeastBudget(cfg), least)
	}
	s.rounds = 11
	var got []string
	for _, task := range s.tasks {
		row := task.group[0].row
		got = append(got, fmt.Sprintf("%s/%d: %d+%d", row.GC, row.Threads, s.wanted(task), len(task.extras)))
	}
	want := []string{"off/4: 3+1", "off/16: 3+1", "ballast/1: 6+0", "ballast/4: 11+1", "ballast/16: 11+1"}
	if !slices.Equal(got, want) {
		t.Errorf("samples %q, want %q", got, want)
	}
}

func TestStoreKeepsItsCurveApart(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Store, cfg.Untimed, cfg.Slices, cfg.Curve = true, true, 1, []int{1}
	rec, samples := newRecorder(t, t.TempDir(), cfg), 0
	cfg.Progress = func(Progress) { samples++ }
	for range 2 { // the second call resumes, and has nothing left to do
		if _, err := Measure(t.Context(), cfg, rec); err != nil {
			t.Fatal(err)
		}
		r, err := result.Load(rec.JSONPath())
		if err != nil || samples != 2 || len(r.Curve) != 1 || r.Curve[0].Threads != 1 || len(r.Store) != 1 {
			t.Fatalf("%v: %d samples, %+v", err, samples, r)
		}
	}
}
