package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/check"
	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/test/hosttest"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

const brief = "-threads 1 -slices 1 -duration 1ms -pinned=false "

// staged returns a run whose stages pass at once, with one sample of txn for each variant.
func staged(t *testing.T, c *Config) *stagedRun {
	c.Check = func(_ context.Context, cfg check.Config) (*check.Report, error) {
		subjects := []evidence.Checked{{Subject: cfg.Variants[0].Name, Operations: 1}}
		return &check.Report{Outcomes: make([]check.Outcome, 1), Evidence: &evidence.Check{Subjects: subjects}}, nil
	}
	s := &stagedRun{Config: c, plan: mustPlan(t, c), rec: c.Resume}
	s.endure = func(_ context.Context, cfg endure.Config) (measured.Endurance, error) {
		return measured.Endurance{Variant: cfg.Name, Goroutines: 1, Planned: 1}, nil
	}
	s.measure = func(_ context.Context, cfg sample.Config, rec *result.Recorder) (_ []string, err error) {
		for _, v := range cfg.Variants {
			samples := []measured.Slice{{Ops: 1, Seconds: 1, WorkerOps: []int64{1}}}
			err = cmp.Or(err, rec.Put(measured.Row{Workload: "txn", Variant: v.Name, Threads: 1, GC: "off", Slices: samples}))
		}
		return nil, err
	}
	return s
}

// watchSamples calls see before each stage of samples.
func (s *stagedRun) watchSamples(see func(*sample.Config)) {
	measure := s.measure
	s.measure = func(ctx context.Context, cfg sample.Config, rec *result.Recorder) ([]string, error) {
		see(&cfg)
		return measure(ctx, cfg, rec)
	}
}

func (s *stagedRun) mustEnd(t *testing.T, ctx context.Context, want error) *measured.Run {
	t.Helper()
	r, err := s.run(ctx)
	if r == nil || !errors.Is(err, want) {
		t.Fatalf("got %v, want %v\n%s", err, want, s.Display)
	}
	saved, err := result.Load(r.File.JSONPath())
	if err != nil {
		t.Fatal(err)
	}
	return saved
}

// resumed returns the run that continues s.
func (s *stagedRun) resumed(t *testing.T) *stagedRun {
	c, err := *s.Config, error(nil)
	if c.Resume, err = result.Resume(s.rec.JSONPath()); err != nil {
		t.Fatal(err)
	}
	return staged(t, &c)
}

func TestEveryStageKeepsTheLimits(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 40)) // whatever GOMEMLIMIT says
	for options, want := range map[string]string{
		"":        "check [] 4 512; endure/2.4s/true [] 4 512; measure [] 4 512",
		"-cpus 9": "check [9] 1 512; endure/6.4s/true [9] 1 512; measure [9] 1 512; undo",
	} {
		m, confined := limited(hosttest.Machine(16, 1), host.Limits{CPUs: 4, Memory: 768 << 20}), []int(nil)
		seen, procs := map[string]bool{}, runtime.GOMAXPROCS(0)
		see := func(stage string) {
			seen[fmt.Sprint(stage, " ", confined, runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1)>>20)] = true
		}
		m.Confine = func(cpus []int) (func(), error) { confined = cpus; return func() { seen["undo"] = true }, nil }
		m.Counted = false
		s := staged(t, configOf(t, m, "-variant epoch -workload txn -store -endure 5s "+options))
		checks, endures := s.Check, s.endure
		s.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
			see("check")
			return checks(ctx, cfg)
		}
		s.endure = func(ctx context.Context, cfg endure.Config) (measured.Endurance, error) {
			see(fmt.Sprint("endure/", cfg.StallLimit, "/", cfg.CPUTime != nil && cfg.WatchLoad != nil))
			return endures(ctx, cfg)
		}
		s.watchSamples(func(*sample.Config) { see("measure") })
		s.mustEnd(t, t.Context(), nil)
		got := strings.Join(slices.Sorted(maps.Keys(seen)), "; ")
		if got != want || strings.Contains(fmt.Sprint(s.Display), "quota of 4") == seen["undo"] {
			t.Errorf("%q: got %s, want %s\n%s", options, got, want, s.Display)
		}
		if runtime.GOMAXPROCS(0) != procs || debug.SetMemoryLimit(-1) != 1<<40 {
			t.Errorf("%q: the settings of the runtime are not restored", options)
		}
	}
}

func TestLimitsInTheResult(t *testing.T) {
	m := limited(hosttest.Machine(16, 1), host.Limits{CPUs: 4, Memory: 768 << 20})
	m.Confine = func([]int) (func(), error) { return nil, errors.ErrUnsupported }
	s := staged(t, configOf(t, m, "-variant epoch -workload txn -endure 5s -check=false -cpus 0-7"))
	s.endure = func(_ context.Context, cfg endure.Config) (measured.Endurance, error) {
		return measured.Endurance{Variant: cfg.Name, Goroutines: 1, Planned: 1, Short: true, Limited: true}, nil
	}
	r := s.mustEnd(t, t.Context(), nil)
	testtext.Contains(t, fmt.Sprint(s.Display), "-cpus limits only")
	testtext.Contains(t, s.rec.JSONPath(), host.ReadEnv(m.Topology(), m.Clock()).Fingerprint())
	testtext.Contains(t, verdictOf(r), "uses 4 of 8 CPUs", "beyond 4 CPUs", "leaves epoch undecided")
	if r.Env.GOMAXPROCS != 16 || r.Procs() != 4 {
		t.Errorf("GOMAXPROCS is %d for the fingerprint, and %d for the run", r.Env.GOMAXPROCS, r.Procs())
	}
}

func verdictOf(r *measured.Run) string {
	return strings.Join(strings.Fields(scorecard.Text(verdict.Decide(r), true, format.PageWidth)), " ")
}

func TestResumeKeepsFinishedStages(t *testing.T) {
	s := staged(t, configOf(t, twoCPUs, brief+"-variant rwmutex,epoch -workload txn -endure 1s -store -rows 1000"))
	endures := s.endure
	s.endure = func(ctx context.Context, cfg endure.Config) (measured.Endurance, error) {
		if cfg.Name == "epoch" {
			return measured.Endurance{}, context.Canceled
		}
		return endures(ctx, cfg)
	}
	before := s.mustEnd(t, t.Context(), context.Canceled)
	s = s.resumed(t)
	s.Check = nil
	s.takeSamples()
	s.endure = func(_ context.Context, cfg endure.Config) (measured.Endurance, error) {
		return measured.Endurance{Variant: cfg.Name, Goroutines: 1, Planned: 1, Grows: true, BytesPerTxn: 16}, nil
	}
	after := s.mustEnd(t, t.Context(), nil)
	if after.Partial || len(after.Endurance) != 2 || len(after.Store) != 3*2*3 || len(after.Work) != 4*2 ||
		len(after.Measured()) != 2 || len(before.Checks) != 2 ||
		!reflect.DeepEqual(after.Checks, before.Checks) || !reflect.DeepEqual(after.Endurance[:1], before.Endurance) {
		t.Fatalf("stages %+v", after.Stages)
	}
	testtext.Contains(t, verdictOf(after), "Not recommended: epoch grows by 16 bytes", "Only rwmutex is left")
}

func TestResumeInTheStore(t *testing.T) {
	c := configOf(t, twoCPUs, brief+"-slices 0 -check=false -workload txn -store -rows 1000 -variant rwmutex,epoch")
	c.Rates = []float64{2000}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	interruptible := func(s *stagedRun) *stagedRun {
		s.takeSamples()
		s.watchSamples(func(cfg *sample.Config) {
			if cfg.Threads = []int{1}; cfg.Rates == nil && len(cfg.Loads) > 3 { // this keeps the test short
				cfg.Loads, cfg.MinRounds = cfg.Loads[:1], 2
			}
			cfg.Progress = func(sample.Progress) {
				if len(s.rec.Run().Store) > 0 {
					cancel()
				}
			}
		})
		return s
	}
	s := interruptible(staged(t, c))
	before := s.mustEnd(t, ctx, context.Canceled)
	after := interruptible(s.resumed(t)).mustEnd(t, t.Context(), nil)
	if len(after.Store) != 3*3 || !reflect.DeepEqual(after.Work, before.Work) {
		t.Fatalf("%d cases in the store, and the work was\n%+v\n%+v", len(after.Store), before.Work[0], after.Work[0])
	}
	for i, row := range after.Store {
		if len(row.Slices) != 6 || !reflect.DeepEqual(row.Slices[0], before.Store[i].Slices[0]) {
			t.Errorf("%s has %d samples, or has lost its first", row.Name(), len(row.Slices))
		}
	}
	for _, row := range after.Clients {
		if len(row.Responses) != 1 || row.Responses[0].Ops() != 1 {
			t.Errorf("%s: want single commits at one rate, got %+v", row.Name(), row.Responses)
		}
	}
	testtext.Contains(t, scorecard.Matrices(after), "THE STORE", "THE STORE WITH ADDED WORK")
	text := verdictOf(after)
	testtext.Contains(t, text, "speed-up over rwmutex", "1 client, 2000 commits/s")
	if !regexp.MustCompile(` epoch \??[\d.]+±\d+% `).MatchString(text) || strings.Contains(text, "A ranking needs") {
		t.Errorf("the verdict has no interval:\n%s", text)
	}
}

// takeSamples makes the samples real ones. Quick tests use one P, until the run restores the setting. Each sample
// forces collections, and with two Ps runtime.GC spins whenever the kernel has descheduled the sweeper.
func (s *stagedRun) takeSamples() {
	s.measure = sample.Measure
	s.watchSamples(func(*sample.Config) { runtime.GOMAXPROCS(testsize.Pick(1, 2)) })
}

func TestFailedVariantIsMeasuredLast(t *testing.T) {
	s := staged(t, configOf(t, twoCPUs, brief+"-workload txn -variant rwmutex,epoch"))
	checks, stages := s.Check, []string(nil)
	s.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		r, err := checks(ctx, cfg)
		if cfg.Variants[0].Name == "rwmutex" {
			r.Outcomes[0].Violation = "wrong"
		}
		return r, err
	}
	s.watchSamples(func(cfg *sample.Config) {
		stages = append(stages, fmt.Sprint(cfg.Variants[0].Name, " ", cfg.Budget, " ", len(cfg.Variants)))
	})
	r := s.mustEnd(t, t.Context(), exit.ErrBroken)
	if want := []string{"epoch 500µs 1", "rwmutex 500µs 1"}; !slices.Equal(stages, want) || len(r.Variants()) != 2 {
		t.Errorf("got the samples %q, want %q; the file has %v", stages, want, r.Variants())
	}
}

func TestResumeByAnotherBuild(t *testing.T) {
	for _, first := range []string{build.ID(), "another"} {
		s := staged(t, configOf(t, twoCPUs, brief+"-workload txn -variant epoch"))
		s.plan.facts.Builds = []string{first}
		measure := s.measure
		s.measure = func(ctx context.Context, cfg sample.Config, rec *result.Recorder) ([]string, error) {
			_, err := measure(ctx, cfg, rec)
			return nil, cmp.Or(err, rec.Save(), context.Canceled)
		}
		s.mustEnd(t, t.Context(), context.Canceled)
		r, mixed := s.resumed(t).mustEnd(t, t.Context(), nil), first != build.ID()
		if !slices.Equal(r.Facts.Builds, slices.Compact([]string{first, build.ID()})) || (len(r.Caveats) > 0) != mixed ||
			strings.Contains(fmt.Sprint(s.Display), "Another build") != mixed {
			t.Errorf("the builds are %q, the caveats %q, and the log is\n%s", r.Facts.Builds, r.Caveats, s.Display)
		}
	}
}
