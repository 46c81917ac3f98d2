package measure

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/exit"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/hosttest"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
)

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
		if p := mustPlan(t, configOf(t, hosttest.Machine(64, 2), args)); !slices.Equal(p.workloads.Threads, want.threads) || p.endurance.Goroutines != want.goroutines {
			t.Errorf("%s: threads %v and %d goroutines, want %v", args, p.workloads.Threads, p.endurance.Goroutines, want)
		}
	}
}

func TestResumeKeepsTheGoroutines(t *testing.T) {
	c := configOf(t, hosttest.Machine(64, 1), "")
	c.Resume = recorderOf(t, measured.Run{})
	c.Resume.Update(func(st *measured.Stages) { st.Endurance = []measured.Endurance{{Variant: "epoch", Goroutines: 64}} })
	if p := mustPlan(t, c); p.endurance.Goroutines != 64 {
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
		p := planOf(t, args)
		if got := (stages{p.check > 0, p.store != nil, p.scorecard, p.endurance.Length}); got != want {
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

func TestThreadsAndModes(t *testing.T) {
	smt := withTopology(pin.Topology{CPUs: []pin.CPU{
		{ID: 0, Core: 0}, {ID: 1, Core: 0}, {ID: 2, Core: 1}, {ID: 3, Core: 1}, {ID: 4, Core: 2}, {ID: 5, Core: 3},
	}})
	unpinnable := withTopology(pin.Topology{CPUs: []pin.CPU{{ID: 900}}}) // there is no such CPU
	unpinnable.TryPins = host.Real().TryPins
	const all = "[1 2 4 6] [0 2 4 5 1 3] "
	for _, c := range []struct {
		machine             host.Machine
		options, want, note string
		rate                bool
	}{
		{smt, "", all + "[{true off} {false off} {true ballast}]", "", false},
		{smt, "-quick", all + "[{true off}]", "", false},
		{smt, "-quick", all + "[{true off} {true ballast}]", "", true},
		{smt, "-pinned=false", all + "[{false off}]", "", false},
		{smt, "-pinned -gc off", all + "[{true off}]", "", true},
		{smt, "-gc off", all + "[{true off} {false off}]", "", false},
		{smt, "-pinned -gc ballast,off,off", all + "[{true ballast} {true off}]", "", false},
		{smt, "-pinned=false -cpus 1-3 -threads 2,5", "[2 5] [2 1 3] [{false off}]", "5 threads share 3 CPUs", false},
		{smt, "-gc off -threads 1,7", "[1 7] [0 2 4 5 1 3] [{false off}]", "7 threads share 6 CPUs, so the figures " +
			"include scheduling delays; everything is measured unpinned", false},
		{unpinnable, "", "[1] [900] [{false off} {false ballast}]", "everything is measured unpinned", false},
	} {
		cfg := configOf(t, c.machine, "-workload txn "+c.options)
		if c.rate {
			cfg.Rates = []float64{1000}
		}
		p := mustPlan(t, cfg)
		got := fmt.Sprint(p.workloads.Threads, p.workloads.CPUs, p.workloads.Modes)
		if got != c.want || len(p.notes) != min(len(c.note), 1) || len(p.workloads.Variants) != len(cfg.Variants) {
			t.Errorf("%q: %s with the notes %q, want %s", c.options, got, p.notes, c.want)
		}
		testtext.Contains(t, strings.Join(p.notes, " "), c.note)
	}
	if _, err := configure(configOf(t, unpinnable, "-pinned")); exit.Code(err) != exit.Environment {
		t.Errorf("a pin that was asked for is refused with %v", err)
	}
}

func TestEachWorkloadOnce(t *testing.T) {
	for options, want := range map[string]int{"-workload txn,txn-snapshot,txn,pgbench-mixed": 6} {
		if loads := planOf(t, "-variant rwmutex,epoch "+options).workloads.Loads; len(loads) != want {
			t.Errorf("%q: %d workloads, want %d", options, len(loads), want)
		}
	}
}

func TestRunFactsByFlags(t *testing.T) {
	const trace = "-trace ../trace/testdata/pgbench-mixed.trace"
	for args, want := range map[string]measured.RunFacts{
		"": {Brief: true}, "-workload txn": {Named: true}, trace: {Named: true}, "-pace 1x": {Paced: true}, "-costs": {Costs: true},
		"-variant epoch": {OwnVariants: true, Brief: true},
	} {
		p := planOf(t, args)
		want.Plan = measured.Plan
		want.Procs, want.MarksLoad, want.CountsLag, want.Duration = 2, true, true, max(p.sampling().Seconds(), 1)
		if p.facts.Builds = nil; !reflect.DeepEqual(p.facts, want) {
			t.Errorf("%q: %+v, want %+v", args, p.facts, want)
		}
	}
}

func TestMemoryCapReachesTheSamples(t *testing.T) {
	plan := planOf(t, "-workload ycsb-a/hold=10s -memory-cap 300 -variant epoch")
	if cfg := plan.workloads; cfg.MemoryCap != 300<<20 || len(cfg.Modes) != 1 || cfg.Modes[0].GC != sample.GCBallast {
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
		engine := variants.Variant{Name: "engine", New: enginetest.Options{Lists: c.lists}.New}
		plan := planOf(t, "-variant rwmutex,engine -workload "+c.workload, engine)
		notes := strings.Join(plan.notes, " ")
		if strings.Contains(notes, "engine does not list") != c.named || strings.Contains(notes, "rwmutex does not") {
			t.Errorf("%+v: %s", c, notes)
		}
	}
}

func TestSlowParametersAreAnnouncedOrRefused(t *testing.T) {
	for _, c := range []struct {
		commit            time.Duration
		options, expected string
		overruns          bool
	}{
		{10 * time.Millisecond, "pipe/flush=1ms,pipe/slots=1 -workload ycsb-a/workers=100", "2m4", true},
		{10 * time.Millisecond, "rwmutex -workload ycsb-a/rows=10M", "2m7s", true},
		{20 * time.Millisecond, "pipe/slots=1 -workload ycsb-a", "1s", false},
		{20 * time.Millisecond, "pipe/flush=1ms -workload ycsb-a", "shorten the wait", false},
	} {
		m, now, open := twoCPUs, time.Time{}, enginetest.Options{}.New
		m.Now = func() time.Time { now = now.Add(c.commit); return now }
		p, err := configure(configOf(t, m, brief+"-slices 10 -check=false -variant "+c.options,
			variants.Variant{Name: "pipe/flush=1ms", New: open}, variants.Variant{Name: "pipe/slots=1", New: open}))
		if exit.Code(err) == exit.Usage {
			testtext.Contains(t, err.Error(), c.expected)
		} else if d := p.expected(new(measured.Run)).Round(time.Second); !strings.HasPrefix(d.String(), c.expected) ||
			strings.Contains(fmt.Sprint(p.notes), "far longer") != c.overruns {
			t.Errorf("%+v: %v, with the notes %q", c, d, p.notes)
		}
	}
}

// These are the mistakes that no command line can make.
func TestConfigIsChecked(t *testing.T) {
	for want, spoil := range map[string]func(*Config){
		"no variants":     func(c *Config) { c.Variants = nil },
		"at least 1":      func(c *Config) { c.Threads = []int{0} },
		"rates of [0]":    func(c *Config) { c.Rates = []float64{0} },
		"rates of [+Inf]": func(c *Config) { c.Rates = []float64{math.Inf(1)} },
	} {
		c := configOf(t, twoCPUs, "")
		spoil(c)
		if _, err := configure(c); exit.Code(err) != exit.Usage || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
