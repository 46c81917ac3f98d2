package command

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/endure"
	"xidlab/cli/internal/limits"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

// limitedServer has 16 CPUs, a quota of 4 and 768 MiB. Its stages only record in seen what the process may use.
func limitedServer(seen map[string]bool) *invocation {
	inv, confined := testInvocation(nil, nil), []int(nil)
	see := func(stage string) {
		seen[fmt.Sprint(stage, " ", confined, runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1)>>20)] = true
	}
	inv.Topology = func() (top pin.Topology) {
		for id := range 16 {
			top.CPUs = append(top.CPUs, pin.CPU{ID: id, Core: id})
		}
		return top
	}
	inv.Limits = func() limits.Limits { return limits.Limits{CPUs: 4, Memory: 768 << 20} }
	inv.Confine = func(cpus []int) (func(), error) { confined = cpus; return func() { seen["undo"] = true }, nil }
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		see(fmt.Sprint("check/", cfg.Workers[0]))
		return finds(evidence.Checked{}, check.Outcome{})(ctx, cfg)
	}
	inv.Survey = func(context.Context, survey.Config) (*survey.Report, error) {
		see("isolation")
		return new(survey.Report), nil
	}
	inv.Endure = func(_ context.Context, cfg endure.Config) (measured.Endurance, error) {
		see(fmt.Sprint("endure/", cfg.StallLimit, "/", cfg.CPUTime != nil))
		return measured.Endurance{Variant: cfg.Name, Goroutines: 1, Planned: 1, Short: true, Limited: true}, nil
	}
	inv.Measure = func(_ context.Context, cfg harness.Config, rec *result.Recorder) ([]string, error) {
		see("measure")
		samples := []measured.Slice{{Ops: 1, Seconds: 1, WorkerOps: []int64{1}}}
		return nil, rec.Put(measured.Row{Workload: "txn", Variant: "epoch", Threads: 1, GC: "off", Slices: samples})
	}
	return inv
}

func TestEveryStageKeepsTheLimits(t *testing.T) {
	t.Chdir(t.TempDir())
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 40)) // whatever GOMEMLIMIT says
	const run, check = "run -workload txn -store -endure 5s -plots=false", "check -workload txn -clock counter"
	for args, want := range map[string]string{
		run:                          "check/4 [] 4 512; endure/2.4s/true [] 4 512; measure [] 4 512",
		run + " -cpus 9":             "check/2 [9] 1 512; endure/6.4s/true [9] 1 512; measure [9] 1 512; undo",
		check:                        "check/4 [] 4 512",
		check + " -cpus 9":           "check/2 [9] 2 512; undo",
		"check -isolation -cpus 7-9": "isolation [7 8 9] 3 512; undo",
	} {
		seen, procs, memory := map[string]bool{}, runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1)
		_, _, log := limitedServer(seen).capture(t.Context(), strings.Fields(args+" -variant epoch")...)
		got := strings.Join(slices.Sorted(maps.Keys(seen)), "; ")
		if got != want || strings.Contains(log, "quota of 4") == seen["undo"] {
			t.Errorf("%s: got %s, want %s\n%s", args, got, want, log)
		}
		if runtime.GOMAXPROCS(0) != procs || debug.SetMemoryLimit(-1) != memory {
			t.Errorf("%s: the settings of the runtime are not restored", args)
		}
	}
}

func TestLimitsInTheOutput(t *testing.T) {
	dir, inv := t.TempDir(), limitedServer(map[string]bool{})
	inv.Confine = func([]int) (func(), error) { return nil, errors.ErrUnsupported }
	args := strings.Fields("run -variant epoch -workload txn -endure 5s -check=false -plots=false -details -cpus 0-7 -o")
	code, out, log := inv.capture(t.Context(), append(args, dir)...)
	files, _ := filepath.Glob(filepath.Join(dir, inv.ThisMachine().Fingerprint(), "*.json"))
	if code != exit.OK || len(files) != 1 {
		t.Fatalf("exit code %d, files %q\n%s", code, files, log)
	}
	contains(t, log, "-cpus limits only")
	_, env, _ := inv.capture(t.Context(), "env")
	contains(t, strings.Join(strings.Fields(env), " "), "memory limit 768 MiB", "GOMAXPROCS 4")
	contains(t, strings.Join(strings.Fields(out), " "), "uses 4 of 8 CPUs", "beyond 4 CPUs", "leaves epoch undecided")
	if r := loadRun(t, files[0]); r.Env.GOMAXPROCS != 16 || r.Procs() != 4 {
		t.Errorf("GOMAXPROCS is %d for the fingerprint, and %d for the run", r.Env.GOMAXPROCS, r.Procs())
	}
}

func TestLowerMemoryLimitOfTheUserStays(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(400 << 20))
	for _, inv := range []*invocation{limitedServer(nil), testInvocation(nil, nil)} {
		_, leave := inv.Enter(inv.Topology(), inv.Topology().Order(), 1)
		if got := debug.SetMemoryLimit(-1); got != 400<<20 {
			t.Errorf("within %+v, GOMEMLIMIT is %d MiB", inv.Limits(), got>>20)
		}
		leave()
	}
}

func TestBlankListOfCPUs(t *testing.T) {
	for _, name := range []string{"run", "check"} {
		refuses(t, exit.Usage, "names no CPU", name, "-cpus", " ")
	}
}
