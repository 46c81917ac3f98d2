package command

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/host"
	"xidlab/internal/test/hosttest"
)

// limitedServer has 16 CPUs, a quota of 4 and 768 MiB. Its checks only record in seen what the process may use.
func limitedServer(seen map[string]bool) *invocation {
	inv, confined := testInvocation(nil, nil), []int(nil)
	see := func(stage string) {
		seen[fmt.Sprint(stage, " ", confined, runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1)>>20)] = true
	}
	inv.Machine = hosttest.Machine(16, 1)
	inv.Limits = func() host.Limits { return host.Limits{CPUs: 4, Memory: 768 << 20} }
	inv.Confine = func(cpus []int) (func(), error) { confined = cpus; return func() { seen["undo"] = true }, nil }
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		see(fmt.Sprint("check/", cfg.Workers[0]))
		return finds(evidence.Checked{}, check.Outcome{})(ctx, cfg)
	}
	inv.Survey = func(context.Context, survey.Config) (*survey.Report, error) {
		see("isolation")
		return new(survey.Report), nil
	}
	return inv
}

func TestEveryCheckKeepsTheLimits(t *testing.T) {
	t.Chdir(t.TempDir())
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 40)) // whatever GOMEMLIMIT says
	const run, check = oneSample + "-plots=false -workload txn -check", "check -workload txn -clock counter"
	for args, want := range map[string]string{
		run:                          "check/4 [] 4 512",
		run + " -cpus 9":             "check/2 [9] 1 512; undo",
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

func TestEnvNamesTheLimits(t *testing.T) {
	limitedServer(nil).says(t, "env", exit.OK, "memory limit 768 MiB", "GOMAXPROCS 4")
}

func TestLowerMemoryLimitOfTheUserStays(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(400 << 20))
	for _, inv := range []*invocation{limitedServer(nil), testInvocation(nil, nil)} {
		_, leave := inv.Enter(inv.Topology(), inv.Topology().Order(), 1, inv.Note)
		if got := debug.SetMemoryLimit(-1); got != 400<<20 {
			t.Errorf("within %+v, GOMEMLIMIT is %d MiB", inv.Limits(), got>>20)
		}
		leave()
	}
}
