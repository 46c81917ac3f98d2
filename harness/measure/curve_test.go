package measure

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/test/hosttest"
)

func TestCurveOnEveryMachine(t *testing.T) {
	for cpus := 1; cpus <= 1024; cpus++ {
		cfg := &sample.Config{Threads: host.Threads(cpus)}
		planCurve(cfg)
		n := len(cfg.Threads)
		ok := cfg.Threads[0] == 1 && cfg.Threads[n-1] == cpus && len(cfg.Curve) == max(n-2, 0) &&
			(cpus <= 8 || cpus > 256 || n == stats.MinPoints)
		for i := 1; i < n; i++ {
			ok = ok && cfg.Threads[i] <= 4*cfg.Threads[i-1]
		}
		if !ok {
			t.Errorf("%d CPUs: threads %v, curve %v", cpus, cfg.Threads, cfg.Curve)
		}
	}
}

func TestWhatHasACurve(t *testing.T) {
	wanted := func(cfg *sample.Config, threads int) (names []string) {
		for _, l := range slices.Concat(cfg.Loads, cfg.HeadlineLoads) {
			if cfg.Wanted("epoch", l.Name(), threads) {
				names = append(names, l.Name())
			}
		}
		return names
	}
	p := planWithin(t, hosttest.Machine(64, 2), host.Limits{}, "")
	main := p.workloads
	if got := fmt.Sprint(wanted(main, 16)); got != "[txn mixed session-guarded]" || main.Weight("txn", 1) != 1 {
		t.Errorf("at 16 threads: %s", got)
	}
	if all := len(main.Loads) + len(main.HeadlineLoads); len(wanted(main, 1)) != all || len(wanted(main, 64)) != all {
		t.Errorf("at the ends: %v and %v", wanted(main, 1), wanted(main, 64))
	}
	if got := fmt.Sprint(p.final.Threads, p.final.Curve, p.clients.Curve); got != "[64 256] [] []" {
		t.Errorf("the later stages have %s; %+v", got, p.facts)
	}
	for args, want := range map[string]string{
		"":                             "[1 2 4 16] [1 2 4 16 64 256] 3",
		"-quick":                       "[1 2 4 16] [1 2 4 16 64 256] 1",
		"-threads 1,8,128,512":         "[1 8] [1 8 256 512] 3",
		"-threads 1,65,66":             "[] [66 256] 3",
		"-threads 1,8":                 "[] [8 256] 3",
		"-threads 1,8,32 -duration 1s": "[] [32 256] 3",
	} {
		p := planWithin(t, hosttest.Machine(64, 2), host.Limits{}, args)
		if strings.Contains(fmt.Sprint(p.notes), "no scaling curve") != strings.Contains(args, "-duration") {
			t.Errorf("%q: notes %q", args, p.notes)
		}
		s := p.store
		if got := fmt.Sprint(s.Curve, s.Threads, len(wanted(s, 1))); got != want {
			t.Errorf("%q: the store has %s, want %s", args, got, want)
		}
	}
}

func TestLateFinalKeepsItsReserve(t *testing.T) {
	rec := recorderOf(t, measured.Run{})
	for args, reserves := range map[string]bool{"": true, "-duration 1m": false} {
		s := &stagedRun{plan: planWithin(t, hosttest.Machine(12, 1), host.Limits{}, args), rec: rec}
		if s.plan.workloads.Strict != reserves {
			t.Errorf("%q: the workloads keep their budget: %v", args, !reserves)
		}
		cfg := *s.plan.final
		if s.planFinal(&cfg, -time.Minute); (cfg.Budget == s.plan.final.Budget) != reserves {
			t.Errorf("%q: the final gets %v of %v", args, cfg.Budget, s.plan.final.Budget)
		}
	}
}
