package gate

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// With too little time for all, a run still finds the regression, decides the cheap
// benchmarks, survives a late crash and starts no block that would overrun.
func TestScarceBudget(t *testing.T) {
	cfg, s := steady(strings.Fields("Cheap Crashes Regressed A B C D E F G H"), nil)
	for _, b := range s.Subjects {
		b.Cost = 4 * time.Second
	}
	s.Subjects[0].Cost = 200 * time.Millisecond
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
	for name, want := range map[string]Verdict{"Cheap": Pass, "Crashes": Error, "Regressed": Fail, "A": Inconclusive} {
		if got[name].Verdict != want {
			t.Errorf("%v; want %s", got[name], want)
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
