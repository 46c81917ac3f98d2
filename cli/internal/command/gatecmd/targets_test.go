package gatecmd

import (
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/gate"
	"xidlab/internal/build"
)

func TestEveryDesignRunsTheSessionLoads(t *testing.T) {
	inv := commandtest.Invocation(nil, nil)
	inv.Variants = base.OwnVariants
	with := func(d build.Design) gateFlags { return gateFlags{with: base.WithFlag{"."}, designs: []build.Design{d}} }
	var defaults []string
	for _, v := range base.OwnVariants {
		if v.Name != "pipeline" { // a base commit may lack it
			defaults = append(defaults, v.Name)
		}
	}
	for _, c := range []struct {
		flags    gateFlags
		variants string
	}{
		{gateFlags{}, "=(" + strings.Join(defaults, "|") + ")$"}, {gateFlags{variant: "osic"}, "=(osic)$"},
		{with(build.Design{}), "/^variant="}, {with(build.Design{SessionsOnly: true}), "/^variant="},
	} {
		targets, err := c.flags.targets(inv, 64)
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
	inv := commandtest.Invocation(nil, nil)
	inv.Variants = base.OwnVariants
	for _, c := range []struct {
		flags gateFlags
		want  int // targets with osic
	}{
		{gateFlags{}, len(sessionLoads)}, {gateFlags{quick: true}, 0}, {gateFlags{selfTest: true, workload: "tpc-b"}, 0},
		{gateFlags{quick: true, variant: "osic"}, 3}, {gateFlags{workload: "txn,tpc-b/workers=256"}, 1},
		{gateFlags{variant: "osic", workload: "txn"}, 1},
	} {
		targets, err := c.flags.targets(inv, 1)
		targets = slices.DeleteFunc(targets, func(x gate.Target) bool { return !strings.Contains(x.Bench, "osic") })
		if err != nil || len(targets) != c.want {
			t.Errorf("%+v: %v, %v", c.flags, targets, err)
		}
	}
}

func TestOptionalDefaults(t *testing.T) {
	f, o, _, err := parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD")
	if err != nil {
		t.Fatal(err)
	}
	f.designs = []build.Design{{Variant: "engine", SessionsOnly: true}}
	for name, want := range map[string][2]bool{ // on one and two threads
		"txn/variant=epoch": {false, false}, "session-guarded/variant=epoch": {true, true},
		"session-guarded/variant=engine": {false, true}, "session-horizon/variant=osic": {false, true},
		"ycsb-a/rows=10000/variant=engine": {true, true},
	} {
		for i := range want {
			b := gate.Benchmark{Bench: "BenchmarkWorkload/" + name, CPUs: i + 1}
			for cpu, want := range map[string]bool{"": want[i], "1,2": want[0]} { // a named count is like the first
				if f.cpu = cpu; o.Optional(b) != want {
					t.Errorf("%v with -cpu %q: want optional to be %v", b, cpu, want)
				}
			}
		}
	}
	_, o, _, err = parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD -workload session-guarded")
	if err != nil || o.Optional != nil {
		t.Errorf("a named workload is optional, or %v", err)
	}
}

func TestOnlyBuiltInBenchmarksDeclareWhatTheyUse(t *testing.T) {
	_, o, _, err := parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD -pkg .")
	if err != nil || !o.Reach || o.ReadsNoFiles || o.Uncalled != nil || o.Optional != nil {
		t.Errorf("%+v, %v", o, err)
	}
	if _, o, _, err = parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD"); err != nil || !o.ReadsNoFiles {
		t.Fatalf("%+v, %v", o, err)
	}
	for variant, want := range map[string]string{
		"epoch-tsc": "rwmutex sharded procarray readview commitcache osic hekaton",
		"hekaton":   "rwmutex sharded epoch procarray readview commitcache osic",
		"unknown":   "",
	} {
		b := gate.Benchmark{Bench: "BenchmarkWorkload/txn/variant=" + variant}
		got := strings.Fields(strings.ReplaceAll(strings.Join(o.Uncalled(b), " "), "xidlab/variants/", ""))
		known := slices.DeleteFunc(slices.Compact(got), func(name string) bool { // a contributor may add variants
			return !strings.Contains("rwmutex sharded epoch procarray readview commitcache osic hekaton", name)
		})
		if strings.Join(known, " ") != want {
			t.Errorf("%s never calls %v", variant, known)
		}
	}
}
