package runcmd

//ci:skip-package race

import (
	"cmp"
	"fmt"
	"io"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/endure"
	"xidlab/core"
	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/harness/workload"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
)

// machineOf has the given number of CPUs, and that many siblings on each core.
func machineOf(cpus, siblings int) (top pin.Topology) {
	for id := range cpus {
		top.CPUs = append(top.CPUs, pin.CPU{ID: id, Core: id % (cpus / siblings)})
	}
	return top
}

func planOn(t *testing.T, top pin.Topology, f *runFlags) *runPlan {
	t.Helper()
	return planAfter(t, top, f, new(measured.Run))
}

func planAfter(t *testing.T, top pin.Topology, f *runFlags, begun *measured.Run) *runPlan {
	t.Helper()
	inv := commandtest.Invocation(io.Discard, io.Discard)
	inv.Variants = slices.Concat(variants.All[:9], variants.SessionsOnly[:3]) // the expected times are for twelve
	plan, err := configure(inv, f, top, begun)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// scheduled returns how long the harness expects cfg to take before its first sample. That
// exceeds the budget if the fewest samples do not fit in it.
func scheduled(t *testing.T, cfg harness.Config) (left time.Duration) {
	t.Helper()
	rec, err := result.Create(t.TempDir(), measured.Run{})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Clock = new(commandtest.StepClock)
	cfg.Progress = func(at harness.Progress) {
		left = at.Left
		runtime.Goexit() // this machine may lack the CPUs for the sample
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		_, err := harness.Measure(t.Context(), cfg, rec)
		t.Errorf("no sample was begun: %v", err)
	})
	wg.Wait()
	return left
}

// Each built-in variant adds a check and an endurance run.
func TestDefaultRunHasRoomForAllVariants(t *testing.T) {
	inv := commandtest.Invocation(io.Discard, io.Discard)
	inv.Variants = base.OwnVariants
	for _, cpus := range []int{2, 64} {
		f, _ := newRunFlags()
		plan, err := configure(inv, f, machineOf(cpus, 1), new(measured.Run))
		if err != nil {
			t.Fatal(err)
		}
		if d := plan.expected(new(measured.Run)); d > 5*time.Minute || plan.onStore[workStage] == nil {
			t.Errorf("%d CPUs: %d variants take %v, or lose the curve over work: shorten a stage in budget.go",
				cpus, len(plan.variants), d)
		}
	}
}

// The budgets are those with which package harness tests its schedule, less the stages of the variants with only sessions.
func TestDefaultRunOnTopologies(t *testing.T) {
	for _, c := range []struct {
		cpus, siblings, goroutines int
		threads                    []int
		budget                     time.Duration
	}{
		{1, 1, 64, []int{1}, 150500 * time.Millisecond},
		{2, 1, 64, []int{1, 2}, 150500 * time.Millisecond},
		{4, 2, 128, []int{1, 2, 3, 4}, 209500 * time.Millisecond},
		{8, 1, 256, []int{1, 2, 4, 8}, 209500 * time.Millisecond},
		{16, 1, 512, []int{1, 2, 4, 8, 16}, 209500 * time.Millisecond},
		{16, 2, 512, []int{1, 2, 4, 8, 16}, 209500 * time.Millisecond},
		{12, 2, 384, []int{1, 2, 4, 8, 12}, 209500 * time.Millisecond},
		{64, 2, 2048, []int{1, 2, 4, 16, 64}, 209500 * time.Millisecond},
		{128, 2, 4096, []int{1, 4, 16, 64, 128}, 209500 * time.Millisecond},
		{192, 1, 6144, []int{1, 4, 16, 64, 192}, 209500 * time.Millisecond},
		{255, 1, 8160, []int{1, 4, 16, 64, 255}, 209500 * time.Millisecond}, // the store has two large counts
		{256, 2, 8192, []int{1, 4, 16, 64, 256}, 209500 * time.Millisecond},
	} {
		t.Run(fmt.Sprintf("cpus=%d/siblings=%d", c.cpus, c.siblings), func(t *testing.T) {
			top := machineOf(c.cpus, c.siblings)
			f, _ := newRunFlags()
			plan := planOn(t, top, f)
			cfg, samples := *plan.workloads, plan.reserved
			rounds := cmp.Or(map[int]int{192: 20, 255: 14}[c.cpus], 21) // there, 256 workers nearly repeat each case
			if need := plan.finalTime(rounds); plan.reserved < need {
				t.Errorf("the final has %v, and needs %v for %d rounds of five variants", plan.reserved, need, rounds)
			}
			work := *plan.onStore[workStage]
			work.Variants = work.Variants[:usualFinalists]
			samples += max(scheduled(t, work), work.Budget)
			for _, stage := range []harness.Config{cfg, *plan.onStore[storeStage], *plan.onStore[clientsStage]} {
				stage.Variants = cfg.Variants
				samples += max(scheduled(t, stage), stage.Budget)
			}
			if fewer := cfg.MinRounds > 0 && cfg.MinRounds < 6; fewer && c.cpus <= 64 || !cfg.Strict {
				t.Errorf("the headline mode gets %d samples (at every thread count: %v)", cfg.MinRounds, cfg.Strict)
			}
			announced := plan.expected(&measured.Run{})
			total := samples + time.Duration(len(plan.variants))*(runCheck+endurance)
			if total >= 280*time.Second || total.Round(time.Second) != announced {
				t.Errorf("the run takes %v and announces %v; want five minutes with the plots", total, announced)
			}

			cfg.Budget = plan.sampling()
			modes := []harness.Mode{{Pinned: true, GC: harness.GCOff}, {GC: harness.GCOff}, {Pinned: true, GC: harness.GCBallast}}
			if cfg.Budget > c.budget || cfg.Budget < min(c.budget, harness.FullBudget(cfg)) || !slices.Equal(cfg.Threads, c.threads) || !slices.Equal(cfg.Modes, modes) {
				t.Errorf("budget %v, threads %v, modes %v", cfg.Budget, cfg.Threads, cfg.Modes)
			}

			e := plan.endurance
			if e.Goroutines != c.goroutines || e.Cap != int64(c.goroutines)*(2<<20) {
				t.Errorf("the endurance run has %d goroutines and a cap of %d MiB", e.Goroutines, e.Cap>>20)
			}
			if limit := endure.StallLimit(e.Goroutines, c.cpus); c.cpus > 1 && limit >= e.Length {
				t.Errorf("a run of %v has no verdict with a stall limit of %v", e.Length, limit)
			}

			// The logs of the check are preallocated for each worker.
			check, _, err := checkcmd.Configure(commandtest.Invocation(io.Discard, io.Discard), &checkcmd.Settings{Duration: plan.check, Clock: "counter", Pressure: "both"}, top)
			if err != nil {
				t.Fatal(err)
			}
			if len(check.Workers) > 2 || slices.Max(check.Workers) > 64 {
				t.Errorf("the check has the workers %v, want at most two numbers up to 64", check.Workers)
			}
		})
	}
}

func TestFlagsOnABigMachine(t *testing.T) {
	for args, want := range map[string]struct {
		threads    []int
		goroutines int
	}{
		"-threads 1,2,3,64 -goroutines 5": {[]int{1, 2, 3, 64}, 5},
		"-workload txn":                   {[]int{1, 2, 4, 8, 16, 32, 64}, 2048},
		"-cpus 0-15":                      {[]int{1, 2, 4, 8, 16}, 512},
		"-quick":                          {[]int{1, 2, 4, 16, 64}, 2048},
	} {
		f, fs := newRunFlags()
		if err := fs.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		if p := planOn(t, machineOf(64, 2), f); !slices.Equal(p.workloads.Threads, want.threads) || p.endurance.Goroutines != want.goroutines {
			t.Errorf("%s: threads %v and %d goroutines, want %v", args, p.workloads.Threads, p.endurance.Goroutines, want)
		}
	}
}

func TestResumeKeepsTheGoroutines(t *testing.T) {
	rec, err := result.Create(t.TempDir(), measured.Run{Command: []string{"xbench", "run"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Put(measured.Row{Workload: "txn", Variant: "epoch", Threads: 16}); err != nil {
		t.Fatal(err)
	}
	rec.Update(func(st *measured.Stages) {
		st.Endurance = []measured.Endurance{{Variant: "epoch", Goroutines: 64, Planned: 5}}
	})
	if err := rec.Save(); err != nil {
		t.Fatal(err)
	}
	f, _ := newRunFlags()
	f.resume = rec.JSONPath()
	if rec, f, err = resumed(f); err != nil {
		t.Fatal(err)
	}
	p := planAfter(t, machineOf(64, 1), f, rec.Run())
	if p.endurance.Goroutines != 64 {
		t.Errorf("%d goroutines", p.endurance.Goroutines)
	}
}

func TestStagesByFlags(t *testing.T) {
	type stages struct {
		check, store, scorecard bool
		endure                  time.Duration
	}
	for args, want := range map[string]stages{
		"":                         {true, true, true, endurance},
		"-quick":                   {true, true, true, quickEndurance},
		"-check=false -endure 2h":  {false, true, true, 2 * time.Hour},
		"-store=false -endure 0":   {true, false, true, 0},
		"-workload tpc-b":          {check: true},
		"-costs":                   {check: true},
		"-pace 1x":                 {check: true},
		"-workload txn -endure 1m": {true, false, true, time.Minute},
	} {
		f, fs := newRunFlags()
		if err := fs.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		inv := commandtest.Invocation(io.Discard, io.Discard)
		p, err := configure(inv, f, inv.Topology(), new(measured.Run))
		if err != nil {
			t.Fatal(err)
		}
		if got := (stages{p.check > 0, p.onStore[storeStage] != nil, p.scorecard, p.endurance.Length}); got != want {
			t.Errorf("%q: %+v, want %+v", args, got, want)
		}
	}
}

func TestWithholdsCSNs(t *testing.T) {
	embeds := struct{ *epoch.Manager }{epoch.New()}
	if !withholdsCSNs(embeds) || withholdsCSNs(embeds.Manager) || withholdsCSNs(rwmutex.New()) {
		t.Error("only a type that embeds a Sequencer needs the note")
	}
}

func TestConfigure(t *testing.T) {
	top := pin.Topology{CPUs: []pin.CPU{
		{ID: 0, Core: 0}, {ID: 1, Core: 0}, {ID: 2, Core: 1}, {ID: 3, Core: 1}, {ID: 4, Core: 2}, {ID: 5, Core: 3},
	}}
	f := func(change func(*runFlags)) *runFlags {
		f, _ := newRunFlags()
		f.gc, f.pinned, f.workload = "off", flagset.PinnedFalse, "txn"
		change(f)
		return f
	}
	inv := commandtest.Invocation(nil, io.Discard)
	configured := func(f *runFlags, top pin.Topology) (*harness.Config, []string, error) {
		plan, err := configure(inv, f, top, new(measured.Run))
		if err != nil {
			return nil, nil, err
		}
		return plan.workloads, plan.notes, nil
	}
	cfg, _, err := configured(f(func(*runFlags) {}), top)
	if err != nil || len(cfg.Variants) != len(variants.All) {
		t.Fatalf("%v, %d variants", err, len(cfg.Variants))
	}
	if want := []int{1, 2, 4, 6}; !slices.Equal(cfg.Threads, want) {
		t.Errorf("threads %v, want %v", cfg.Threads, want)
	}
	cfg, notes, err := configured(f(func(f *runFlags) { f.cpus, f.threads = "1-3", "5,2,2" }), top)
	if err != nil || !slices.Equal(cfg.CPUs, []int{2, 1, 3}) || !slices.Equal(cfg.Threads, []int{2, 5}) {
		t.Errorf("%v: CPUs %v, threads %v; want other cores first, and numbers in order, once", err, cfg.CPUs, cfg.Threads)
	}
	if len(notes) != 1 || !strings.Contains(notes[0], "5 threads share 3 CPUs") {
		t.Errorf("notes %q do not say that threads share CPUs", notes)
	}
	// More threads than CPUs are goroutines, unless pins are asked for.
	cfg, notes, err = configured(f(func(f *runFlags) { f.pinned, f.threads = flagset.PinnedAuto, "1,7" }), top)
	if err != nil || len(cfg.Modes) != 1 || cfg.Modes[0].Pinned || len(notes) != 1 || !strings.Contains(notes[0], "7 threads share 6 CPUs") || !strings.Contains(notes[0], "measured unpinned") {
		t.Errorf("%v: modes %v, notes %q; want unpinned, and a note", err, cfg, notes)
	}
	cfg, _, err = configured(f(func(f *runFlags) { f.workload = "txn,txn-snapshot,txn, pgbench-mixed"; f.gc = "off,ballast,off" }), top)
	if err != nil || len(cfg.Loads) != 6 || len(cfg.Modes) != 2 {
		t.Errorf("%v: %d workloads, %d modes", err, len(cfg.Loads), len(cfg.Modes))
	}
	cfg, _, err = configured(f(func(f *runFlags) { f.workload = "" }), top)
	if err != nil || len(cfg.Loads) != len(workload.All())+1 {
		t.Errorf("%v: %d workloads; want all, and the built-in trace", err, len(cfg.Loads))
	}
	off, ballast := harness.Mode{GC: harness.GCOff}, harness.Mode{GC: harness.GCBallast}
	pinnedOff, pinnedBallast := off, ballast
	pinnedOff.Pinned, pinnedBallast.Pinned = true, true
	for _, c := range []struct {
		flags  runFlags
		pinned flagset.Pinned
		want   []harness.Mode
	}{
		{runFlags{}, flagset.PinnedBoth, []harness.Mode{pinnedOff, off, pinnedBallast}},
		{runFlags{quick: true}, flagset.PinnedTrue, []harness.Mode{pinnedOff}},
		{runFlags{pinned: flagset.PinnedFalse}, flagset.PinnedFalse, []harness.Mode{off}},
		{runFlags{}, flagset.PinnedFalse, []harness.Mode{off, ballast}}, // pinning failed
		{runFlags{quick: true, rate: "1k"}, flagset.PinnedTrue, []harness.Mode{pinnedOff, pinnedBallast}},
		{runFlags{gc: "off", rate: "1k"}, flagset.PinnedTrue, []harness.Mode{pinnedOff}},
		{runFlags{gc: "off"}, flagset.PinnedBoth, []harness.Mode{pinnedOff, off}},
		{runFlags{gc: "ballast, off,off"}, flagset.PinnedTrue, []harness.Mode{pinnedBallast, pinnedOff}},
	} {
		if got, err := chosenModes(&c.flags, c.pinned, c.flags.rate != ""); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("-gc %q, -quick %v, pinned %s: modes %v, %v; want %v", c.flags.gc, c.flags.quick, c.pinned, got, err, c.want)
		}
	}
	// A system that does not permit pinning: there are no such CPUs.
	inv.System = base.RealSystem()
	far := pin.Topology{CPUs: []pin.CPU{{ID: 900}}}
	cfg, notes, err = configured(f(func(f *runFlags) { f.pinned = flagset.PinnedAuto }), far)
	if err != nil || len(cfg.Modes) != 1 || cfg.Modes[0].Pinned || len(notes) != 1 || !strings.Contains(notes[0], "everything is measured unpinned") {
		t.Errorf("%v: modes %v, notes %q; want unpinned, and a note", err, cfg, notes)
	}
	if _, err = configure(inv, f(func(f *runFlags) { f.pinned = flagset.PinnedTrue }), far, new(measured.Run)); exit.Code(err) != exit.Environment {
		t.Errorf("a pin that was asked for is refused with %v", err)
	}
}

func TestParseRates(t *testing.T) {
	for list, want := range map[string][]float64{"": nil, "50000": {50_000}, "1.5M,200k, 200k": {200_000, 1_500_000}, "1": {1}} {
		if got, err := parseRates(list); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v; want %v", list, got, err, want)
		}
	}
	for _, list := range []string{"x", "0", "-1k", "1G", "NaN", "Inf", "1k,,2k", "0.1", "1e11"} {
		if got, err := parseRates(list); err == nil || !strings.Contains(err.Error(), "want ops per second, such as") {
			t.Errorf("%q: %v, %v", list, got, err)
		}
	}
}

func TestOwnMixHasNoFinal(t *testing.T) {
	for name, want := range map[string]bool{"txn": true, "ycsb-a/reads=99": false, "ssi": false} {
		f, fs := newRunFlags()
		if err := fs.Parse([]string{"-store", "-workload", name}); err != nil {
			t.Fatal(err)
		}
		if got := planOn(t, machineOf(2, 1), f).onStore[finalStage] != nil; got != want {
			t.Errorf("%s: a final is planned: %v", name, got)
		}
	}
}

func TestRunFactsByFlags(t *testing.T) {
	const trace = "-trace ../../../../harness/trace/testdata/pgbench-mixed.trace"
	for args, want := range map[string]measured.RunFacts{
		"": {}, "-workload txn": {Named: true}, trace: {Named: true}, "-pace 1x": {Paced: true}, "-costs": {Costs: true},
		"-variant epoch": {OwnVariants: true},
	} {
		p := planOf(t, args, new(measured.Run))
		want.Procs, want.MarksLoad, want.CountsLag, want.Duration = 2, true, true, max(p.sampling().Seconds(), 1)
		if p.facts.Builds = nil; !reflect.DeepEqual(p.facts, want) {
			t.Errorf("%q: %+v, want %+v", args, p.facts, want)
		}
	}
}

func TestADesignWithoutGuardsLeavesTheFinal(t *testing.T) {
	mine := variants.Variant{Name: "mine", New: func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }}
	for _, c := range []struct {
		others int
		final  bool
	}{{2, true}, {1, false}} {
		inv := commandtest.Invocation(io.Discard, io.Discard)
		inv.Variants = append(slices.Clone(variants.All[:c.others]), mine)
		f, _ := newRunFlags()
		plan, err := configure(inv, f, machineOf(2, 1), new(measured.Run))
		if err != nil {
			t.Fatal(err)
		}
		if (plan.final != nil) != c.final || (plan.onStore[workStage] != nil) != c.final {
			t.Errorf("%+v: the stages are %v", c, plan.onStore)
		}
	}
}

func TestMemoryCapReachesTheSamples(t *testing.T) {
	f, fs := newRunFlags()
	if err := fs.Parse([]string{"-workload", "ycsb-a/hold=10s", "-memory-cap", "300", "-variant", "epoch"}); err != nil {
		t.Fatal(err)
	}
	plan := planOn(t, machineOf(2, 1), f)
	if cfg := plan.workloads; cfg.MemoryCap != 300<<20 || len(cfg.Modes) != 1 || cfg.Modes[0].GC != harness.GCBallast {
		t.Errorf("a cap of %d bytes in the modes %v", cfg.MemoryCap, cfg.Modes)
	}
	if d := plan.expected(new(measured.Run)); d < 2*time.Minute {
		t.Errorf("six samples of 10 s at two thread counts are announced as %v", d)
	}
}

func TestHoldNamesADesignWithoutAList(t *testing.T) {
	for _, c := range []struct {
		workload     string
		lists, named bool
	}{{"ycsb-a/hold=1s", false, true}, {"ycsb-a/hold=1s", true, false}, {"ycsb-a", false, false}} {
		inv := commandtest.Invocation(io.Discard, io.Discard)
		inv.Variants = []variants.Variant{variants.All[0], {Name: "engine", New: enginetest.Options{Lists: c.lists}.New}}
		f, fs := newRunFlags()
		if err := fs.Parse([]string{"-workload", c.workload}); err != nil {
			t.Fatal(err)
		}
		plan, err := configure(inv, f, machineOf(2, 1), new(measured.Run))
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(plan.notes, " ")
		if strings.Contains(notes, "engine does not list") != c.named || strings.Contains(notes, "rwmutex does not") {
			t.Errorf("%+v: %s", c, notes)
		}
	}
}
