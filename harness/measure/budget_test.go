package measure

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/internal/patterns"
	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/hosttest"
	"xidlab/variants"
)

// defaultConfig selects the variants as the command does without -variant.
func defaultConfig(t *testing.T, cpus int, options string, users ...variants.Variant) *Config {
	names := "rwmutex,sharded,epoch" + strings.Repeat(",mine,pipeline", len(users))
	c := configOf(t, hosttest.Machine(cpus, 1), "-variant "+names+" "+options, users...)
	c.OwnVariants, c.Omitted = false, 9
	return c
}

// outline has a line for each stage.
func outline(p *plan) (text string) {
	for _, st := range p.stages {
		text += fmt.Sprintln(st.title+":", len(st.Variants), "variants,", len(st.Loads), "workloads,", st.Threads, st.Modes)
	}
	return text
}

func TestStagesOfADefaultRun(t *testing.T) {
	for cpus, want := range map[int]string{
		2: `workloads: 3 variants, 1 workloads, [1 2] [{true ballast}]
padding: 2 variants, 1 workloads, [1 2] [{true ballast}]
store with added work: 3 variants, 4 workloads, [64] [{false ballast}]
store: 4 variants, 3 workloads, [2 256] [{false ballast}]
`, 128: `workloads: 3 variants, 1 workloads, [1 4 16 64 128] [{true ballast}]
padding: 2 variants, 1 workloads, [1 128] [{true ballast}]
store by workers: 3 variants, 1 workloads, [1 4 16 64 128] [{false ballast}]
store with added work: 3 variants, 4 workloads, [128] [{false ballast}]
store: 4 variants, 3 workloads, [128 256] [{false ballast}]
`} {
		for _, options := range []string{"", "-quick"} {
			if got := outline(mustPlan(t, defaultConfig(t, cpus, options))); got != want {
				t.Errorf("%d CPUs, %q:\n%s", cpus, options, got)
			}
		}
	}
}

func TestDefaultRunTakesUnderAMinute(t *testing.T) {
	mine := variants.Variant{Name: "mine", New: enginetest.Options{}.New}
	for _, cpus := range []int{1, 2, 4, 12, 64, 192, 256} {
		for _, c := range []struct {
			options string
			users   []variants.Variant
			most    time.Duration // on two CPUs; on more, there is a further stage
		}{{"", nil, 53 * time.Second}, {"-quick", nil, 18 * time.Second}, {"", []variants.Variant{mine}, 57 * time.Second}} {
			p := mustPlan(t, defaultConfig(t, cpus, c.options, c.users...))
			if cpus > 2 {
				c.most = 2 * time.Minute
			}
			if d := p.expected(new(measured.Run)); d > c.most || p.store.MinRounds < stats.Need(stats.DefaultConfidence) {
				t.Errorf("%d CPUs, %+v: %v, with at least %d rounds of the store", cpus, c, d, p.store.MinRounds)
			}
			if limit := endure.StallLimit(p.endurance.Goroutines, cpus); cpus > 1 && c.options == "" && limit >= p.endurance.Length {
				t.Errorf("%d CPUs: a run of %v has no verdict with a stall limit of %v", cpus, p.endurance.Length, limit)
			}
		}
	}
}

func TestTheStoreGetsMostOfTheTime(t *testing.T) {
	for options, total := range map[string]time.Duration{"": 35500 * time.Millisecond, "-duration 10m": 10 * time.Minute} {
		p := mustPlan(t, defaultConfig(t, 2, options))
		if (p.sampling()-total).Abs() > time.Millisecond || p.store.Budget < total*3/5 {
			t.Errorf("%q: the store gets %v of %v", options, p.store.Budget, p.sampling())
		}
	}
	if all := planOf(t, "").store; all.MinRounds != 8 || all.Budget < 2*sample.LeastBudget(*all) { // of twelve variants
		t.Errorf("the whole contest gets %v, and at least %d rounds", all.Budget, all.MinRounds)
	}
}

// A display that keeps each remaining time.
type countdown struct {
	transcript
	left []time.Duration
}

func (c *countdown) Left(left time.Duration, _ string) { c.left = append(c.left, left) }

func TestOneCountdownAndALateStore(t *testing.T) {
	c, show, now := defaultConfig(t, 2, ""), new(countdown), time.Time{}
	c.Display, c.Machine.Now = show, func() time.Time { return now }
	s := staged(t, c)
	endures, measures, storeBudget := s.endure, s.measure, time.Duration(0)
	s.endure = func(ctx context.Context, cfg endure.Config) (measured.Endurance, error) {
		cfg.Progress(0.5)
		return endures(ctx, cfg)
	}
	s.measure = func(ctx context.Context, cfg sample.Config, rec *result.Recorder) ([]string, error) {
		cfg.Progress(sample.Progress{Left: cfg.Budget})
		now, storeBudget = now.Add(cfg.Budget+time.Second), cfg.Budget
		return measures(ctx, cfg, rec)
	}
	s.mustEnd(t, t.Context(), nil)
	const checks = 3 * runCheck
	if len(show.left) != 3+4 || show.left[0].Round(time.Millisecond) != defaultRun-checks-endurance/2 ||
		!slices.IsSortedFunc(show.left, func(a, b time.Duration) int { return int(b.Milliseconds() - a.Milliseconds()) }) {
		t.Errorf("the remaining times are %v", show.left)
	}
	if storeBudget != s.plan.store.Budget-3*time.Second {
		t.Errorf("after three late stages, the store gets %v of %v", storeBudget, s.plan.store.Budget)
	}
}

func TestWorkloadsOfAFullRun(t *testing.T) {
	every := workloads.Names(func(e workloads.Entry) bool { return !e.Kind.OnStore() && e.Refusal(workloads.Run) == "" })
	for options, want := range map[string]int{
		"-variant rwmutex,epoch": 1, "-variant rwmutex,bare": 2, "-variant rwmutex,epoch -workload all": len(every),
	} {
		p := planOf(t, options, bare)
		if len(p.workloads.Loads) != want || p.store == nil || p.facts.Named || p.facts.Brief != (want < 3) {
			t.Errorf("%s: %+v\n%s", options, p.facts, outline(p))
		}
	}
}

func TestPlanOfPatterns(t *testing.T) {
	for options, want := range map[string]struct {
		loads int
		mode  sample.Mode
	}{
		"-workload patterns":                             {len(patterns.All()), sample.Mode{GC: sample.GCBallast}},
		"-workload in-progress -quick":                   {2, sample.Mode{GC: sample.GCBallast}},
		"-workload pin/pins=100,1000,unique-key -gc off": {3, sample.Mode{GC: sample.GCOff}},
	} {
		cfg := planOf(t, "-variant rwmutex,epoch "+options).workloads
		if len(cfg.Loads) != want.loads || !slices.Equal(cfg.Modes, []sample.Mode{want.mode}) || !cfg.Untimed {
			t.Errorf("%s: %d workloads in the modes %v, untimed: %v", options, len(cfg.Loads), cfg.Modes, cfg.Untimed)
		}
	}
	for _, l := range patterns.All() {
		if found, err := workloads.Choose(workloads.Run, []string{l.Name()}); err != nil || len(found) != 1 ||
			isPattern(found[0].Load) != isPattern(l) {
			t.Errorf("%s selects %v, %v: give the pattern a name of its own", l.Name(), found, err)
		}
	}
}

func TestStagesThatARunCannotUse(t *testing.T) {
	for options, want := range map[string]string{
		"-variant rwmutex,epoch,bare":                          "workloads padding store with added work store",
		"-variant rwmutex,bare":                                "workloads store",
		"-variant rwmutex,epoch -store -workload txn":          "workloads store with added work store",
		"-variant rwmutex,epoch -store -workload ycsb-a/ops=9": "workloads store",
		"-variant rwmutex,epoch -store=false":                  "workloads padding",
	} {
		var titles []string
		for _, st := range planOf(t, options, bare).stages {
			titles = append(titles, st.title)
		}
		if got := strings.Join(titles, " "); got != want {
			t.Errorf("%s: %s", options, got)
		}
	}
}

func TestCurveOnEveryMachine(t *testing.T) {
	for cpus := 1; cpus <= 1024; cpus++ {
		threads := curveThreads(host.Threads(cpus))
		n := len(threads)
		ok := threads[0] == 1 && threads[n-1] == cpus && (cpus <= 8 || cpus > 256 || n == stats.MinPoints)
		for i := 1; i < n; i++ {
			ok = ok && threads[i] <= 4*threads[i-1]
		}
		if !ok {
			t.Errorf("%d CPUs: threads %v", cpus, threads)
		}
	}
}
