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
	_, expected = s.left()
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
		for _, task := range s.turns(kind{}) {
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
	if n, left := s.left(); n != 0 || left != 0 {
		t.Errorf("%d samples and %v are left at the end", n, left)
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

func TestWeightsChooseTheSamples(t *testing.T) {
	cfg := defaultRun(9, 110*time.Second, 1, 2)
	cfg.Weight = func(_ string, threads int) int { return 2 * (threads - 1) }
	samples, _, took := simulate(t, cfg, 1)
	if samples[headline] < 6*samples[supporting] || samples[supporting] < 6 || samples[otherMode] != minSlices || took > cfg.Budget {
		t.Errorf("samples by priority %v in %v", samples, took)
	}
	cfg.Budget, cfg.MinRounds = time.Second, 2
	if samples, _, _ = simulate(t, cfg, 1); samples[headline] != 4 || samples[supporting] != 1 || samples[otherMode] != 1 {
		t.Errorf("no time: samples by priority %v", samples)
	}
}

func TestStrictBudgetSparesTheOtherModes(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Store, cfg.Slices, cfg.Threads, cfg.Modes = true, 0, []int{2}, []Mode{{GC: GCOff}, {GC: GCBallast}}
	cfg.Budget = LeastBudget(cfg)
	s := newSchedule(&cfg, plan(&cfg), time.Time{})
	for _, c := range []struct {
		strict bool
		late   time.Duration
		want   int
	}{{false, time.Hour, 3}, {true, time.Hour, 1}, {true, time.Millisecond, 2}, {true, 0, 3}} {
		cfg.Strict = c.strict
		s.plan(time.Time{}.Add(c.late))
		if other, main := s.wanted(s.tasks[0]), s.wanted(s.tasks[1]); other != c.want || main != 6 {
			t.Errorf("%+v: %d samples, and %d in the headline mode", c, other, main)
		}
	}
}

func TestTheHeadlineModeGetsAnIntervalAtEveryThreadCount(t *testing.T) {
	for _, strict := range []bool{false, true} {
		cfg := defaultRun(3, time.Second, 1, 2, 4)
		cfg.Curve, cfg.Weight = []int{2}, func(_ string, threads int) int { return threads / 4 }
		if cfg.Strict = strict; strict {
			cfg.MinRounds = 6
		}
		s := newSchedule(cfg, plan(cfg), time.Time{})
		for _, task := range s.tasks {
			c := task.group[0]
			if n := s.wanted(task); c.manager != nil && (n == 6) != (c.mode == cfg.headline()) {
				t.Fatalf("strict: %v; %s gets %d samples", strict, c.row.Name(), n)
			}
		}
	}
}
