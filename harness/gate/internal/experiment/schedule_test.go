package experiment

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// With too little time for all, a run still finds the regression, decides the cheap
// benchmarks, finishes one of the others, survives a late crash and starts no block that would overrun.
func TestScarceBudget(t *testing.T) {
	cfg, s := steady(strings.Fields("Cheap Crashes Regressed A B C D E F G H"), nil)
	for _, b := range s.Subjects {
		b.Cost = 4 * time.Second
	}
	s.Subjects[0].Cost, s.Subjects[1].Cost = 200*time.Millisecond, 3*time.Second
	var now time.Time
	cfg.Budget, cfg.Now = 150*time.Second, func() time.Time { return now }
	cfg.Slice = func(_ context.Context, b *Subject, side Side, _ uint64) (Slice, error) {
		now = now.Add(b.Cost / sliceCount)
		switch {
		case b.Bench == "BenchmarkCrashes" && len(b.First) == 1:
			b.Error = "panic"
			return Slice{}, errors.New(b.Error)
		case b.Bench == "BenchmarkRegressed" && side == B:
			return Slice{Nanoseconds: 2}, nil
		}
		return Slice{Nanoseconds: 1}, nil
	}
	if err := Run(t.Context(), cfg, s); err != nil || s.Spent > cfg.Budget {
		t.Fatalf("%v after %v", err, s.Spent)
	}
	got := reports(cfg, s)
	for name, want := range map[string]Verdict{"Cheap": Pass, "Crashes": Error, "Regressed": Fail} {
		if got[name].Verdict != want {
			t.Errorf("%v; want %s", got[name], want)
		}
	}
	var blocks []int
	for _, b := range s.Subjects[3:] {
		blocks = append(blocks, len(b.First))
	}
	if slices.Sort(blocks); !slices.Equal(blocks, []int{1, 1, 1, 1, 1, 1, 3, leastBlocks}) {
		t.Errorf("the others have %v blocks; want one each, and the rest given to one after the other", blocks)
	}
}

// The look leads to a regression among many benchmarks, and only those that get blocks are calibrated.
func TestLargeSuite(t *testing.T) {
	for name, regressed := range map[string]model{"time": slower, "bytes": extraBytes(func(n float64) float64 { return 8 * n })} {
		cfg, s := modelled(1, 0.02, time.Minute, append(slices.Repeat([]model{unchanged}, 300), regressed)...)
		for _, b := range s.Subjects {
			b.Uncalibrated = true
		}
		calibrated := 0
		cfg.calibrate = func(_ context.Context, b *Subject) error { b.Uncalibrated = false; calibrated++; return nil }
		cfg.looked = func(b Benchmark) ([]float64, bool) { return []float64{0}, b == s.Subjects[300].Benchmark }
		got, n := finish(t, cfg, s), map[Verdict]int{}
		for _, r := range got {
			n[r.Verdict]++
		}
		if got[300].Verdict != Fail || got[300].Long.Status != LongAgreed || n[Fail] != 1 || n[Pass] < 50 || calibrated > n[Pass]+2 {
			t.Errorf("%s: %v; verdicts %v, %d calibrated", name, got[300], n, calibrated)
		}
	}
}

func TestAllocationsUnderLoad(t *testing.T) {
	cfg, s := modelled(1, 0, 3*time.Second, func(side Side, _ float64) Slice {
		return Slice{Nanoseconds: 1000, Allocs: float64(side), Disturbed: "others"}
	})
	if r := finish(t, cfg, s)[0]; r.Verdict != Fail || r.Reason != "0 → 1 allocs/op" {
		t.Errorf("%v: %s", r, r.Reason)
	}
}

func TestQueueMovesOn(t *testing.T) {
	for name, after := range map[string]func(b *Subject){
		"a costly calibration": func(b *Subject) { b.Cost *= 10 },
		"a FAIL of allocations": func(b *Subject) {
			base, work := Slice{Nanoseconds: 1}, Slice{Nanoseconds: 2, Allocs: 1}
			b.First = slices.Repeat([]Block{{Slices: []Slice{base, work, work, base}}}, exactBlocks)
		},
	} {
		cfg, s := modelled(1, 0, ample, slower, slower)
		q := newQueue(cfg, s.Subjects)
		at := q.next(ample)
		after(s.Subjects[at])
		if q.update(at); q.next(ample) == at {
			t.Errorf("the benchmark keeps its turn after %s", name)
		}
	}
}

func TestBudgetLeft(t *testing.T) {
	for _, c := range []struct{ spent, building, hanging, left time.Duration }{
		{80, 10, 0, 20},   // calibration counts in full
		{310, 300, 0, 40}, // a cold build leaves half
		{110, 20, 80, 40},
		{200, 0, 200, -50}, // hangs cannot extend it for ever
	} {
		b := &budget{total: 100, now: func() time.Time { return time.Time{}.Add(c.spent) }}
		b.building.Store(int64(c.building))
		b.excuse(timedOut("it", c.hanging))
		if got := b.left(); got != c.left {
			t.Errorf("%+v: %d left", c, got)
		}
	}
}

// Three benchmarks look slower, and all their blocks are dropped. They must leave the others time for short and long
// samples, and then get the rest.
func TestDroppedBlocksLeaveOthersTheirShare(t *testing.T) {
	dropped := func(Side, float64) Slice { return Slice{Nanoseconds: 8000, Disturbed: crowded} }
	cfg, s := modelled(1, 0, 80*time.Second, dropped, dropped, dropped, unchanged, unchanged, unchanged)
	for _, b := range s.Subjects[:3] {
		b.Cost *= 8
	}
	s.Subjects[4].optional, s.Subjects[5].exposure = true, indirect
	cfg.looked = func(b Benchmark) ([]float64, bool) { return []float64{0}, b.Bench < s.Subjects[3].Bench }
	for _, r := range finish(t, cfg, s)[3:] {
		if r.Verdict != Pass || r.Long.N != clearLead {
			t.Errorf("%v, after %d long blocks", r, r.Long.N)
		}
	}
	if s.Spent < cfg.Budget-time.Second {
		t.Errorf("the run ended after %v", s.Spent)
	}
}

func TestWhoIsPostponed(t *testing.T) {
	for _, c := range []struct {
		kept, dropped int
		budget        time.Duration
		want          bool
	}{{0, 14, 1, false}, {0, 15, 1, true}, {3, 20, 1, false}, {3, 21, 83, true}, {3, 21, 84, false}} {
		cfg, s := modelled(1, 0, c.budget*time.Second, unchanged, unchanged)
		b := s.Subjects[0]
		b.Cost, b.First = 4*time.Second, slices.Concat(
			slices.Repeat([]Block{{Slices: slices.Repeat([]Slice{{Nanoseconds: 1}}, sliceCount)}}, c.kept),
			slices.Repeat([]Block{{Slices: []Slice{{Disturbed: crowded}}}}, c.dropped))
		if got := newQueue(cfg, s.Subjects).ranks[0].class >= postponed; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
