package gate

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/build"
	"xidlab/internal/inspect"
)

func TestEveryDesignRunsTheSessionLoads(t *testing.T) {
	with := func(d build.Design) Config { return *config(64).like(Config{Designs: []build.Design{d}}) }
	var defaults []string
	for _, v := range inspect.Own {
		if v.Name != "pipeline" { // a base commit may lack it
			defaults = append(defaults, v.Name)
		}
	}
	for _, c := range []struct {
		config   Config
		variants string
	}{
		{config(64), "=(" + strings.Join(defaults, "|") + ")$"}, {config(64, "osic"), "=(osic)$"},
		{with(build.Design{}), "/^variant="}, {with(build.Design{SessionsOnly: true}), "/^variant="},
	} {
		targets, err := c.config.targets()
		for _, load := range []string{"session-guarded", "session-horizon", "session-rollback", "ycsb-a"} {
			var threads []int
			for _, target := range targets {
				if strings.Contains(target.Bench, load) && strings.HasSuffix(target.Bench, c.variants) {
					threads = append(threads, target.CPUs)
				}
			}
			if !slices.Equal(threads, []int{1, 2}) {
				t.Errorf("%s runs on %v threads in %v, %v", load, threads, targets, err)
			}
		}
	}
}

func TestGateOfSessionsOnly(t *testing.T) {
	for _, c := range []struct {
		config *Config
		want   int // targets with osic
	}{
		{new(config(1)), len(sessionLoads)}, {config(1).like(Config{Quick: true}), 0},
		{config(1).like(Config{selfTest: true, Workloads: []string{"tpc-b"}}), 0},
		{config(1, "osic").like(Config{Quick: true}), 3},
		{config(1).like(Config{Workloads: []string{"txn", "tpc-b/workers=256"}}), 1},
		{config(1, "osic").like(Config{Workloads: []string{"txn"}}), 1},
	} {
		targets, err := c.config.targets()
		targets = slices.DeleteFunc(targets, func(x experiment.Target) bool { return !strings.Contains(x.Bench, "osic") })
		if err != nil || len(targets) != c.want {
			t.Errorf("%+v: %v, %v", c.config, targets, err)
		}
	}
}

func TestOptionalDefaults(t *testing.T) {
	c := config(2)
	o := mustPlan(t, &c)
	c.Designs = []build.Design{{Variant: "engine", SessionsOnly: true}}
	for name, want := range map[string][2]bool{ // on one and two threads
		"txn/variant=epoch": {false, false}, "session-guarded/variant=epoch": {true, true},
		"session-guarded/variant=engine": {false, true}, "session-horizon/variant=osic": {false, true},
		"ycsb-a/rows=10000/variant=engine": {true, true},
	} {
		for i := range want {
			b := experiment.Benchmark{Bench: "BenchmarkWorkload/" + name, CPUs: i + 1}
			for threads, want := range map[*[]int]bool{new([]int): want[i], {1, 2}: want[0]} { // a named count is like the first
				if c.Threads = *threads; o.Optional(b) != want {
					t.Errorf("%v with the threads %v: want optional to be %v", b, c.Threads, want)
				}
			}
		}
	}
	if mustPlan(t, config(2).like(Config{Workloads: []string{"session-guarded"}})).Optional != nil {
		t.Error("a named workload is optional")
	}
}

// A workload fails only if the manager does, so it has a remedy other than skipping.
func TestOnlyBuiltInBenchmarksDeclareWhatTheyUse(t *testing.T) {
	o := mustPlan(t, config(2).like(ownBenchmarks))
	if !o.Reach || o.ReadsNoFiles || o.Uncalled != nil || o.Optional != nil || o.Remedy != "" {
		t.Errorf("%+v", o)
	}
	if o = mustPlan(t, new(config(2))); !o.ReadsNoFiles || o.Remedy != "mend it" {
		t.Fatalf("%+v", o)
	}
	for variant, want := range map[string]string{
		"epoch-tsc": "rwmutex sharded procarray readview commitcache osic hekaton",
		"hekaton":   "rwmutex sharded epoch procarray readview commitcache osic",
		"unknown":   "",
	} {
		b := experiment.Benchmark{Bench: "BenchmarkWorkload/txn/variant=" + variant}
		got := strings.Fields(strings.ReplaceAll(strings.Join(o.Uncalled(b), " "), "xidlab/variants/", ""))
		known := slices.DeleteFunc(slices.Compact(got), func(name string) bool { // a contributor may add variants
			return !strings.Contains("rwmutex sharded epoch procarray readview commitcache osic hekaton", name)
		})
		if strings.Join(known, " ") != want {
			t.Errorf("%s never calls %v", variant, known)
		}
	}
}

// By default a gate knows every variant, and if some are named, the others are not run.
func TestTargets(t *testing.T) {
	oneThread := len(gateLoads) + len(rankedLoads)
	for i, c := range []struct {
		config *Config
		match  []string // each a part of the patterns
		count  int
	}{
		{new(config(4)), []string{`^BenchmarkWorkload$/^txn$`, `^txn-snapshot$/^active=256$`}, oneThread + len(twoThreadLoads) + len(sessionLoads) + 1},
		{new(config(1)), []string{`^BenchmarkWorkload$/^txn$`, `^stalled-vacuum$/^variant=(epoch)$`}, oneThread + 1},
		{config(4).like(Config{Quick: true}), []string{`^txn$`}, len(quickGateLoads)},
		{new(config(1, "epoch", "rwmutex")), []string{`/^variant=(rwmutex|epoch)$`}, oneThread + 1},
		{new(config(1, "rwmutex")), nil, oneThread},
		{config(4).like(Config{selfTest: true}), nil, len(gateLoads) + len(twoThreadLoads) + 1},
		{config(2).like(Config{Workloads: []string{"txn-snapshot", "pgbench-mixed"}, Threads: []int{1, 2}}), []string{`^active=0$`, `^pgbench-mixed$`}, 10},
		{config(2).like(Config{Packages: []string{"./a", "./b"}, Bench: "X"}), []string{"X"}, 1},
		{config(2).like(Config{Packages: []string{"./..."}, Threads: []int{2}}), []string{"."}, 1},
	} {
		targets, err := c.config.targets()
		for _, want := range c.match {
			if !slices.ContainsFunc(targets, func(x experiment.Target) bool { return strings.Contains(x.Bench, want) }) {
				t.Errorf("case %d: no %s in %v", i, want, targets)
			}
		}
		if len(targets) != c.count {
			t.Errorf("case %d: %d targets, want %d; %v", i, len(targets), c.count, err)
		}
	}
}

// An engine with generated code shows its interface only after the setup.
func TestSetupCompletesTheDesigns(t *testing.T) {
	design := func(sessionsOnly bool) *Config {
		return config(2).like(Config{Quick: true, Designs: []build.Design{{Variant: "x", Dir: "x", SessionsOnly: sessionsOnly}}})
	}
	want, c := mustPlan(t, design(true)), design(false)
	c.Verify = func(context.Context) error { c.Designs[0].SessionsOnly = true; return nil }
	got := mustPlan(t, c)
	if reflect.DeepEqual(got.Targets, want.Targets) {
		t.Fatal("the interface does not change the targets")
	}
	if err := got.AfterSetup(got); err != nil || !reflect.DeepEqual(got.Targets, want.Targets) || !reflect.DeepEqual(got.Tests, want.Tests) {
		t.Errorf("%v: the targets are %v, want %v; the tests are %s, want %s", err, got.Targets, want.Targets, got.Tests, want.Tests)
	}
	c.Verify = func(context.Context) error { return build.ErrEnvironment }
	if err := got.AfterSetup(got); err != build.ErrEnvironment {
		t.Errorf("a failed verification gives %v", err)
	}
}
