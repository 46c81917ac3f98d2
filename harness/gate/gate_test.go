package gate

//ci:skip-package race

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// config compares the named variants, or all, with HEAD.
func config(cpus int, named ...string) Config {
	c := Defaults()
	c.Base, c.CPUs, c.Named, c.Remedy = "HEAD", cpus, named != nil, "mend it"
	c.Variants = slices.DeleteFunc(slices.Clone(inspect.Own), func(v variants.Variant) bool {
		return c.Named && !slices.Contains(named, v.Name)
	})
	return c
}

// like returns c with the choices of another config.
func (c Config) like(other Config) *Config {
	c.Packages, c.Bench, c.Workloads, c.Threads = other.Packages, other.Bench, other.Workloads, other.Threads
	c.Designs, c.Quick, c.selfTest = other.Designs, other.Quick, other.selfTest
	return &c
}

var ownBenchmarks = Config{Packages: []string{"."}}

func mustPlan(t *testing.T, c *Config) *experiment.Options {
	t.Helper()
	o, _, err := c.options(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestContentionNeedsASecondCPU(t *testing.T) {
	for _, c := range []struct {
		threads    []int
		cpus, want int
		lacks      bool
	}{{nil, 8, 2, false}, {nil, 1, 1, true}, {[]int{1}, 8, 1, false}, {[]int{1}, 1, 1, false}} {
		own := mustPlan(t, config(c.cpus).like(Config{Packages: []string{"."}, Threads: c.threads}))
		all, log := config(c.cpus).like(Config{Threads: c.threads}), new(strings.Builder)
		all.Log, all.Pin = log, func(threads int) ([]int, []string, error) { return []int{threads}, nil, nil }
		if o := mustPlan(t, all); own.ContentionCPUs != c.want || own.LacksCPU != c.lacks || o.LacksCPU != c.lacks || o.CPUs[0] != c.want ||
			strings.Contains(log.String(), "only one CPU is available") != c.lacks {
			t.Errorf("%+v: %+v\n%s", c, own, log)
		}
		// A quick gate never runs its workloads on two CPUs, and needs as many link orders for its error rates.
		if o := mustPlan(t, config(c.cpus).like(Config{Quick: true, Threads: c.threads})); o.LacksCPU || o.Layouts != 4 {
			t.Errorf("%+v: %+v", c, o)
		}
	}
}

func TestSettingsReachTheExperiment(t *testing.T) {
	c := config(2).like(ownBenchmarks)
	c.AllowRemoved, c.Skip, c.Tags, c.Setup, c.Accept, c.TestArgs = true, "X", "a,b", "make", []string{"X"}, []string{"-x"}
	c.HigherIsBetter = map[string]bool{"q": false, "MB/s": true}
	o := mustPlan(t, c)
	if !o.AllowRemoved || o.Skip != "X" || o.Tags != "a,b" || o.Setup != "make" || o.AllocTolerance != 0.01 ||
		o.Timeout != 30*time.Second || !o.Identity || o.Long != time.Second || len(o.Accept) != 1 || len(o.TestArgs) != 1 ||
		o.Better["MB/s"] != experiment.Higher || o.Better["q"] != experiment.Lower {
		t.Errorf("%+v", o)
	}
}

// An interrupted run goes on with its own seed, unless another one is asked for.
func TestSeedOfAnInterruptedRun(t *testing.T) {
	c := config(2).like(ownBenchmarks)
	c.Dir = t.TempDir()
	repotest.Git(t, c.Dir, "init", "-q")
	testfile.Write(t, filepath.Join(c.Dir, ".git/xbench-gate/state.json"), `{"schema": 1, "seed": 5, "benchmarks": [{}]}`)
	for want, seed := range map[uint64]*uint64{5: nil, 9: new(uint64(9))} {
		c.Seed = seed
		o := mustPlan(t, c)
		if s, err := c.resumable(t.Context(), o); err != nil || s == nil || o.Seed != want {
			t.Errorf("%+v, %v; want seed %d", o, err, want)
		}
	}
}

// A gate on the built-in benchmarks stops after the block in which the budget ends, and what is undecided by then is
// inconclusive.
func TestDefaultBudget(t *testing.T) {
	testsize.Compiles(t)
	c := config(2).like(Config{selfTest: true})
	c.Base, c.Disturbed, c.Slice, c.Layouts, c.Seed = "", true, time.Millisecond, 1, new(uint64(1))
	c.Now, c.Pace = func() time.Time { return time.Time{} }, func() time.Duration { return time.Minute }
	o := mustPlan(t, c)
	o.Budget = c.Budget
	e, err := experiment.Open(t.Context(), *o)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close(false)
	fellBack := 0 // skipped on a machine whose counter fails its check
	for _, s := range e.Skipped {
		if strings.Contains(s.Reason, "not the hardware clock") {
			fellBack++
		}
	}
	if len(e.Benchmarks)+fellBack < len(gateLoads)*len(variants.All) {
		t.Fatalf("%d benchmarks; want every variant in %d workloads", len(e.Benchmarks), len(gateLoads))
	}
	e.Benchmarks = e.Benchmarks[:testsize.Pick(3, len(e.Benchmarks))] // to calibrate
	s, err := e.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := c.measure(t.Context(), e, s, false); err != nil || s.Spent != 8*time.Minute {
		t.Fatalf("a budget of %v took %v (%v); want two blocks of four minutes", c.Budget, s.Spent, err)
	}
	for _, b := range e.Result(s).Benchmarks {
		if b.Verdict != experiment.Inconclusive || !strings.HasPrefix(b.Reason, "out of time after ") {
			t.Errorf("%v (%s); want it inconclusive for lack of time", b, b.Reason)
		}
	}
}

func TestVerdictError(t *testing.T) {
	for v, want := range map[experiment.Verdict]int{experiment.Pass: exit.OK, experiment.Fail: exit.Failed, experiment.Inconclusive: exit.Inconclusive} {
		if got := exit.Code(verdictError(v, "x")); got != want {
			t.Errorf("%s: exit code %d, want %d", v, got, want)
		}
	}
}
