package sample

import (
	"slices"
	"testing"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/variants"
)

// defaultRun has the shape of xbench run on a machine with the given thread counts.
func defaultRun(n int, budget time.Duration, threads ...int) *Config {
	cfg := &Config{
		Variants: slices.Repeat([]variants.Variant{good()}, n), Threads: threads, CPUs: make([]int, slices.Max(threads)), Budget: budget,
		Modes: []Mode{{true, GCOff}, {false, GCOff}, {true, GCBallast}}, Loads: []workload.Load{idle{}},
	}
	for _, l := range workload.All() {
		cfg.Loads = append(cfg.Loads, l)
	}
	return cfg
}

// simulate follows a schedule on a machine whose overhead per sample is slowdown
// times the expected one. It returns the fewest samples of a row of each priority.
func simulate(t *testing.T, cfg *Config, slowdown time.Duration) (samples map[priority]int, expected, took time.Duration) {
	t.Helper()
	var start time.Time
	s := newSchedule(cfg, plan(cfg), start)
	expected = s.left()
	take := func(task *task, k kind) {
		window := s.window(task, k)
		if window < minWindow || window > maxWindow {
			t.Fatalf("a window of %v", window)
		}
		d := time.Duration(len(task.group)) * (window + ramp(window) + slowdown*task.group[0].expectedOverhead())
		took += d
		s.did(task, k, d)
	}
	for round := 0; s.unfinished(); round++ {
		for _, task := range s.tasks {
			if s.due(task, round) {
				take(task, kind{})
			} else if task.taken == 0 {
				t.Errorf("the first round lacks %s", task.group[0].row.Name())
			}
		}
		if s.unfinished() {
			s.plan(start.Add(took))
		}
	}
	samples = map[priority]int{}
	for _, task := range s.tasks {
		for _, k := range task.extras {
			take(task, k)
		}
		if n, ok := samples[task.priority]; !ok || task.taken < n {
			samples[task.priority] = task.taken
		}
	}
	if left := s.left(); left != 0 {
		t.Errorf("%v is left at the end", left)
	}
	return samples, expected, took
}

func TestScheduleOnTopologies(t *testing.T) {
	for _, c := range []struct {
		budget  time.Duration // the default of xbench run with these thread counts
		threads []int
	}{
		{150 * time.Second, []int{1}},
		{150 * time.Second, []int{1, 2}},
		{220 * time.Second, []int{1, 4, 16}},
		{290 * time.Second, []int{1, 2, 4, 8}},
		{500 * time.Second, []int{1, 2, 4, 8, 16, 32, 64}},
		{640 * time.Second, []int{1, 2, 4, 8, 16, 32, 64, 128, 192}},
	} {
		samples, expected, took := simulate(t, defaultRun(9, c.budget, c.threads...), 1)
		t.Logf("threads %v: samples by priority %v in %v", c.threads, samples, took)
		if samples[headline] < 30 || samples[supporting] < 6 || samples[otherMode] < minSlices {
			t.Errorf("threads %v: samples by priority %v", c.threads, samples)
		}
		if took > c.budget || (took-expected).Abs() > took/20 {
			t.Errorf("threads %v: took %v of %v, announced %v", c.threads, took, c.budget, expected)
		}
		// Intervals take precedence over the budget.
		samples, _, _ = simulate(t, defaultRun(10, time.Second, c.threads...), 10)
		if samples[headline] != 6 || samples[supporting] != 6 || samples[otherMode] != minSlices {
			t.Errorf("threads %v, no time: samples by priority %v", c.threads, samples)
		}
	}
}

func TestScheduleKeepsToTheBudget(t *testing.T) {
	for _, budget := range []time.Duration{100 * time.Second, 140 * time.Second, 10 * time.Minute} {
		for _, slowdown := range []time.Duration{0, 1, 5} {
			if _, _, took := simulate(t, defaultRun(5, budget, 1, 2), slowdown); took > budget*21/20 || took < budget*4/5 {
				t.Errorf("overhead times %d: took %v of %v", slowdown, took, budget)
			}
		}
	}
}

func TestSlicesApplyToEveryRow(t *testing.T) {
	cfg := defaultRun(2, time.Second, 1, 2, 4)
	cfg.Slices = 9
	if samples, _, _ := simulate(t, cfg, 100); samples[headline] != 9 || samples[supporting] != 9 || samples[otherMode] != 9 {
		t.Errorf("samples by priority %v, want 9 of each", samples)
	}
}

func TestFullBudget(t *testing.T) {
	cfg := defaultRun(2, time.Second, 1, 2)
	cfg.Budget = FullBudget(*cfg)
	if samples, _, _ := simulate(t, cfg, 1); samples[headline] != maxSlices {
		t.Errorf("%d samples in %v, want %d", samples[headline], cfg.Budget, maxSlices)
	}
}

func TestOversubscribedWindowsSpanTimeSlices(t *testing.T) {
	cfg := defaultRun(5, time.Millisecond, 64)
	cfg.CPUs = cfg.CPUs[:2]
	s := newSchedule(cfg, plan(cfg), time.Time{})
	if window := s.window(s.tasks[1], kind{}); window < 40*time.Millisecond {
		t.Errorf("a window of %v", window)
	}
}

func TestTheHeadlineModeGetsAnIntervalAtEveryThreadCount(t *testing.T) {
	cfg := defaultRun(3, time.Second, 1, 2, 4)
	s := newSchedule(cfg, plan(cfg), time.Time{})
	for _, task := range s.tasks {
		c := task.group[0]
		if n := s.wanted(task); c.manager != nil && (n == 6) != (c.mode == cfg.Headline()) {
			t.Fatalf("%s gets %d samples", c.row.Name(), n)
		}
	}
}
