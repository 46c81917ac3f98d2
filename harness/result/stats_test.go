package result

import (
	"math"
	"testing"
	"time"

	"xidlab/internal/measured"
)

// row makes a row whose slices have those nanoseconds per op.
func row(workload, variant string, threads int, ns ...float64) measured.Row {
	r := measured.Row{Workload: workload, Variant: variant, Threads: threads, Pinned: true, GC: "off"}
	for _, x := range ns {
		const each = 1_000_000
		s := measured.Slice{Seconds: x * each / 1e9, Ops: int64(threads * each), Contamination: measured.Contamination{CoRun: 1}}
		for range threads {
			s.WorkerOps = append(s.WorkerOps, each)
		}
		r.Slices = append(r.Slices, s)
	}
	return r
}

func near(a, b float64) bool { return math.Abs(a-b) <= 1e-9*math.Abs(b) }

func TestFigures(t *testing.T) {
	r := &measured.Run{Rows: []measured.Row{
		row(measured.FetchAddPadded, measured.Reference, 1, 5, 5, 5),
		row(measured.FetchAddPadded, measured.Reference, 2, 50, 40, 60),
		row("w", measured.Baseline, 2, 100, 200, 400), // the machine slows down …
		row("w", "fast", 2, 50, 100, 200),             // … for both
		row("w", "fewer", 2, 100),
		row("w", "alone", 4, 10),
	}}
	f := r.Index().Figures(&r.Rows[3])
	if !near(f.NsPerOp.Median, 100) || !near(f.Rate.Median, 2e7) {
		t.Errorf("%+v: want 100 ns per op of a worker, 20 million ops per second of both", f)
	}
	if !near(f.Multiple, 2) {
		t.Errorf("multiple %v, want 2 of the reference row of 2 threads", f.Multiple)
	}
	if f.Ratio.N != 3 || !near(f.Ratio.Lo, 0.5) || !near(f.Ratio.Hi, 0.5) {
		t.Errorf("ratio %+v: pairs should cancel the drift", f.Ratio)
	}
	if f := r.Index().Figures(&r.Rows[4]); !near(f.Ratio.Median, 1) || f.Ratio.N != 1 {
		t.Errorf("unequal numbers of slices: ratio %+v, want that of the one pair", f.Ratio)
	}
	if f := r.Index().Figures(&r.Rows[5]); f.Multiple != 0 || f.Ratio.N != 0 {
		t.Errorf("nothing to compare with: %+v", f)
	}
	// An unpinned row is measured by the pinned reference if there is no other.
	r.Rows[5].Threads, r.Rows[5].Pinned = 1, false
	r.Rows[5].Slices[0].WorkerOps = r.Rows[5].Slices[0].WorkerOps[:1]
	if f := r.Index().Figures(&r.Rows[5]); f.Multiple == 0 {
		t.Error("no multiple for an unpinned row")
	}
}

func TestContaminated(t *testing.T) {
	clean := measured.Contamination{CoRun: 0.99, RunDelay: time.Millisecond}
	for _, c := range []struct {
		name        string
		change      func(*measured.Contamination)
		bad, aparts bool
	}{
		{"clean", func(*measured.Contamination) {}, false, false},
		{"context switches alone", func(c *measured.Contamination) { c.Involuntary = 100 }, false, false},
		{"waited for a CPU", func(c *measured.Contamination) { c.CoRun, c.RunDelay = 0.9, 20*time.Millisecond }, true, false},
		{"waited for the program's own threads", func(c *measured.Contamination) {
			c.CoRun, c.RunDelay, c.Own = 0.9, 20*time.Millisecond, 16*time.Millisecond
		}, false, false},
		{"waited for these and for others", func(c *measured.Contamination) {
			c.CoRun, c.RunDelay, c.Own = 0.9, 20*time.Millisecond, 14*time.Millisecond
		}, true, false},
		{"had less than half", func(c *measured.Contamination) { c.CoRun, c.RunDelay = 0.5, time.Second }, true, true},
		{"blocked, perhaps", func(c *measured.Contamination) { c.CoRun, c.RunDelay = 0.9, measured.NotMeasured }, false, false},
		{"one tick of steal, perhaps from before", func(c *measured.Contamination) { c.Steal = 10 * time.Millisecond }, false, false},
		{"stolen", func(c *measured.Contamination) { c.Steal = 50 * time.Millisecond }, true, false},
		{"moved", func(c *measured.Contamination) { c.Moved = true }, true, false},
		{"nothing is known", func(c *measured.Contamination) {
			const none = measured.NotMeasured
			*c = measured.Contamination{RunDelay: none, Voluntary: none, Involuntary: none, Faults: none, Steal: none,
				Pressure: none, CoRun: none}
		}, false, false},
	} {
		s := measured.Slice{Seconds: 0.1, Ops: 20, WorkerOps: []int64{10, 10}, Contamination: clean}
		c.change(&s.Contamination)
		if got := s.Contaminated(); (got != "") != c.bad {
			t.Errorf("%s: contaminated: %q", c.name, got)
		}
		if got := s.Apart(); got != c.aparts {
			t.Errorf("%s: apart: %v", c.name, got)
		}
	}
}

func TestSaturatedWithNothingUnserved(t *testing.T) {
	for rate, want := range map[float64]bool{0: false, 100: false, 200: true} {
		r := measured.Response{Rate: rate, Slices: []measured.Slice{{Ops: 99, Seconds: 1}, {Ops: 10, Seconds: 1}}}
		if r.Saturated() != want {
			t.Errorf("rate %v: saturated is %v", rate, !want)
		}
	}
}
