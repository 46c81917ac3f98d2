//go:build !sim && !race

package predict

//ci:skip-package race

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"xidlab/harness/measure/workloads"
	"xidlab/harness/predict/internal/study"
	"xidlab/harness/predict/profile"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/inspect"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// buildSimulator chooses the managers in these folders of testdata, and the built-in ones except pipeline.
func buildSimulator(t testing.TB, folders ...string) *Simulator {
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	for i := range folders {
		folders[i] = "xidlab/harness/predict/testdata/" + folders[i]
	}
	requests, dir, err := build.ParseRequests(build.SourceDir(), folders)
	check(err)
	m, err := build.Open(t.Context(), dir, build.SimulatorTag)
	check(err)
	t.Cleanup(func() { m.Close() })
	var designs []build.Design
	var names []string
	for _, r := range requests {
		d, err := m.Find(t.Context(), r)
		check(err)
		check(m.Verify(t.Context(), &d))
		designs, names = append(designs, d), append(names, d.Variant)
	}
	s, _, err := Build(t.Context(), m, designs, 2, func(float64, string) {})
	check(err)
	for _, v := range inspect.Own {
		if v.Name != "pipeline" {
			s.Variants = append(s.Variants, v.Name)
		}
	}
	s.Variants = append(s.Variants, names...)
	return s
}

// TestSimulator builds the simulator once, with managers of a user. The simulator is a
// program of its own, so other build tags would test the same.
func TestSimulator(t *testing.T) {
	testsize.Compiles(t)
	sim := buildSimulator(t, "simulated/packed", "simulated/padded", "simulated/faulty", "simulated/library")
	chip, err := profile.Load(profile.Default)
	if err != nil {
		t.Fatal(err)
	}
	chip.Validated = evidence.Validity{Cores: chip.Cores(), BusyLocks: chip.Cores()} // every simulation is looked at
	sweep := func(variants, workloads string, cores ...int) *evidence.Prediction {
		chosen, err := choose(strings.Split(workloads, ","), "")
		if err != nil {
			t.Fatal(err)
		}
		p, err := study.Sweep(t.Context(), sim.Run, study.Settings{Machine: chip, Seed: 1, Seeds: 1, Length: 0.2}, strings.Split(variants, ","), chosen, cores)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}

	t.Run("every variant has a limiting line", func(t *testing.T) {
		p := sweep(strings.Join(sim.Variants, ","), "txn-snapshot/active=0", 1, 8)
		limits := map[string]string{}
		for _, c := range p.Curves {
			limits[c.Variant], _, _ = c.Last().LimitCells()
		}
		for variant, want := range map[string]string{"rwmutex": "rwmutex.Manager.mu", "epoch": "epoch.Manager.clock.logical.word", "sharded": "sharded.shard.mu"} {
			if limits[variant] != want {
				t.Errorf("%s is limited by %q, want %s", variant, limits[variant], want)
			}
		}
		if len(p.Curves)+len(p.Skipped) != len(sim.Variants) || len(p.Skipped) != 2 {
			t.Errorf("%+v", p.Failures)
		}
	})
	t.Run("the clock limits the variants with only sessions", func(t *testing.T) {
		p := sweep("osic,hekaton", workloads.Guarded, 1, 8)
		for i, want := range []string{"osic.Manager.clock", "hekaton.Manager.clock"} {
			if limit, _, _ := p.Curves[i].Last().LimitCells(); limit != want {
				t.Errorf("the limit is %q, want %s", limit, want)
			}
		}
	})
	t.Run("with work, only the lock stops scaling", func(t *testing.T) {
		p := sweep("rwmutex,epoch,pipeline", workloads.Guarded+"/work=5us/active=16", 1, 32)
		for i, scales := range []bool{false, true, true} {
			alone, all := p.Curves[i].Points[0].Rate, p.Curves[i].Last().Rate
			if alone < 170e3 || alone > 210e3 || (all > 24*alone) != scales {
				t.Errorf("%+v", p.Curves[i])
			}
		}
	})
	t.Run("padding and group clears get only credible figures", func(t *testing.T) {
		on := func(name, variants, load string, cores ...int) []evidence.Curve {
			usual := chip
			defer func() { chip = usual }()
			if chip, err = profile.Load(name); err != nil {
				t.Fatal(err)
			}
			return sweep(variants, load, cores...).Curves
		}
		const measured = 2.1 // the gain of padding in docs/report.md
		for _, name := range profile.Names() {
			curves := on(name, "epoch,epoch/padding=false", "autocommit", 1, 2)
			gain, withheld := curves[0].Last().Rate/curves[1].Last().Rate, curves[1].Last().Cores == 1
			if withheld == (name == "graviton2") || !withheld && (gain < measured/1.5 || gain > measured*1.5) {
				t.Errorf("%s: %+v", name, curves)
			}
		}
		curves := on("graviton2", "rwmutex,procarray", workloads.Guarded+"/work=20us", 16, 32)
		if curves[0].Last().Cores != 32 || curves[1].Last().Cores != 16 {
			t.Errorf("%+v", curves)
		}
	})
	t.Run("two threads that scan after each commit take turns", func(t *testing.T) {
		slow, err := profile.Load("graviton2")
		if err != nil {
			t.Fatal(err)
		}
		s := study.Settings{Machine: slow, Seed: 1, Seeds: 1, Length: 1}
		loads := []study.Workload{{Name: "txn-horizon/oldest=active"}, {Name: "session-horizon"}}
		p, err := study.Sweep(t.Context(), sim.Run, s, []string{"epoch"}, loads, []int{1, 2})
		if err != nil || len(p.Curves) != len(loads) {
			t.Fatal(p, err)
		}
		for _, c := range p.Curves {
			if c.Last().Cores != 2 || c.Last().Rate < 0.8*c.Points[0].Rate {
				t.Errorf("%+v", c)
			}
		}
	})
	t.Run("more threads share the state of the turns", func(t *testing.T) {
		limits := machine.Limits{Time: 1e6, Events: 1e6, Memory: 1 << 30}
		j := job.Job{Variant: "epoch", Workload: "txn-horizon/oldest=required", Cores: 4, Machine: chip, Limits: limits}
		outcomes, err := sim.Run(t.Context(), []job.Job{j})
		if err != nil || len(outcomes[0].Stalls) == 0 {
			t.Fatal(outcomes, err)
		}
		for _, s := range outcomes[0].Stalls {
			if s.Field == "epoch.Manager.turns.state" && s.Transfers > outcomes[0].Units/50 {
				t.Errorf("%+v in %.0f transactions", s, outcomes[0].Units)
			}
		}
	})
	t.Run("the hardware clock scales", func(t *testing.T) {
		// About one seed in six is much slower at 64 cores, so take a median.
		s := study.Settings{Machine: chip, Seed: 1, Seeds: 5, Length: 0.2}
		loads := []study.Workload{{Name: "txn-snapshot/active=0"}}
		p, err := study.Sweep(t.Context(), sim.Run, s, []string{"epoch", "epoch-tsc"}, loads, []int{1, 64})
		if err != nil {
			t.Fatal(err)
		}
		logical, hardware := p.Curves[0], p.Curves[1]
		if rate := hardware.Last().Rate; rate < 32*hardware.Points[0].Rate || rate < 6*logical.Last().Rate {
			t.Errorf("epoch %+v, epoch-tsc %+v", logical.Points, hardware.Points)
		}
	})
	t.Run("false sharing", func(t *testing.T) {
		const cores = 8
		perWrite := func(variant string) float64 {
			limits := machine.Limits{Time: 1e6, Events: 1e6, Memory: 1 << 30}
			outcomes, err := sim.Run(t.Context(), []job.Job{{Variant: variant, Workload: "read-mostly", Cores: cores, Machine: chip, Limits: limits}})
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range outcomes[0].Stalls {
				if s.Field == variant+".Manager.begun" {
					return s.Transfers / (outcomes[0].Units / 16)
				}
			}
			return 0
		}
		// After each write, every other core reads the line again.
		if packed, padded := perWrite("packed"), perWrite("padded"); packed < cores/2 || padded < 0.5 || padded > 1.1 {
			t.Errorf("transfers per write: packed %.2f, padded %.2f", packed, padded)
		}
	})
	t.Run("copying costs", func(t *testing.T) {
		p := sweep("rwmutex,epoch", "txn-snapshot/active=0,txn-snapshot/active=4096", 1)
		slowdown := func(i int) float64 { return p.Curves[i].Last().Rate / p.Curves[i+2].Last().Rate }
		if slowdown(0) < 20 || slowdown(1) > 1.2 {
			t.Errorf("4096 open transactions slow rwmutex %.1f× and epoch %.1f×", slowdown(0), slowdown(1))
		}
	})
	t.Run("the standard library costs", func(t *testing.T) {
		p := sweep("library", "txn,txn-snapshot/active=0", 1, 8)
		writes, copies := p.Curves[0], p.Curves[1]
		if alone := writes.Points[0].Rate; writes.Last().Rate > 1.2*alone || copies.Points[0].Rate > alone/10 {
			t.Errorf("%+v", p.Curves)
		}
	})
	t.Run("mutexes settle", func(t *testing.T) {
		rate := func(length float64) float64 {
			s := study.Settings{Machine: chip, Seed: 1, Seeds: 3, Length: length}
			p, err := study.Sweep(t.Context(), sim.Run, s, []string{"rwmutex"}, []study.Workload{{Name: "txn-snapshot/active=0"}}, []int{128})
			if err != nil {
				t.Fatal(err)
			}
			return p.Curves[0].Last().Rate
		}
		if usual, long := rate(1), rate(4); usual > 2*long {
			t.Errorf("%.0f per second, but %.0f in a longer simulation", usual, long)
		}
	})
	t.Run("repeats after other simulations", func(t *testing.T) {
		first := sweep("faulty,sharded,epoch", "txn,read-mostly,"+workloads.BuiltinTrace, 3, 16)
		run := sim.Run
		defer func() { sim.Run = run }()
		sim.Run = func(ctx context.Context, jobs []job.Job) (all []job.Outcome, _ error) { // one process at a time
			for _, j := range jobs {
				one, err := run(ctx, []job.Job{j})
				if all = append(all, one...); err != nil {
					return nil, err
				}
			}
			return all, nil
		}
		again := sweep("faulty,sharded,epoch", "txn,read-mostly,"+workloads.BuiltinTrace, 3, 16)
		if !reflect.DeepEqual(first, again) || len(first.Curves) != 7 {
			a, _ := json.Marshal(first)
			b, _ := json.Marshal(again)
			t.Errorf("%s\n%s", a, b)
		}
	})
	t.Run("failures", func(t *testing.T) {
		p := sweep("faulty", "autocommit,read-mostly,retain,txn", 2)
		if len(p.Failures) != 2 || len(p.Skipped) != 1 || len(p.Curves) != 1 {
			t.Fatalf("%+v", p)
		}
		text := p.Failures[0].Error + p.Failures[1].Error + p.Skipped[0].Lacks
		testtext.Contains(t, text, "deadlock: every thread waits for a lock (faulty.go:", "rollback (faulty.go:", "core.Retainer")
	})
}
