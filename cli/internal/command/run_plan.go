package command

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"

	"xidlab/cli/internal/endure"
	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/harness/workload"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
	"xidlab/variants"
)

const (
	// For each variant.
	runCheck, quickRunCheck   = time.Second, 250 * time.Millisecond
	outsideRunCheck           = 3 * time.Second // go test does not cover a user's variant
	endurance, quickEndurance = 5 * time.Second, 750 * time.Millisecond

	leastEndurance, mostEndurance = 100 * time.Millisecond, 1000 * time.Hour
	mostGoroutines                = 1024 * goroutinesPerCPU
	mostMemoryCap                 = 1 << 20 // MiB

	// With equally many goroutines for each CPU, a preempted one waits equally long on every machine.
	// The stall limit then stays below the length of the run, and the heap cap grows with the CPUs.
	goroutinesPerCPU, leastGoroutines = 32, 64

	// Starting and stopping more threads than this takes so long that a third thread count would
	// not fit in five minutes.
	mostForThreeCounts = 128

	quickRows   = 25_000 // filling the store takes longer than a short sample
	manyWorkers = 256
	// traceWeight: the trace fills a column of the scorecard alone, so no mean reduces its noise.
	traceWeight = 4
)

// stageFlags are the flags of xbench run for the check, the endurance run and the store.
type stageFlags struct {
	check, store                bool
	endure                      time.Duration
	goroutines, memoryCap, rows int
}

func (f *stageFlags) define(fs *flag.FlagSet) {
	fs.BoolVar(&f.check, "check", true, "check each variant briefly first; -check=false skips that")
	fs.BoolVar(&f.store, "store", true, "measure YCSB and TPC-B on an MVCC store; -store=false skips that")
	fs.IntVar(&f.rows, "rows", oltp.DefaultRows, fmt.Sprintf("the store has `N` rows (default: %d; with -quick %d)", oltp.DefaultRows, quickRows))
	fs.Func("endure", fmt.Sprintf("length of each variant's endurance run, a `DURATION` such as 10m;\n\t0 skips it (default: %v; with -quick %v)", endurance, quickEndurance), f.setEndure)
	fs.IntVar(&f.goroutines, "goroutines", 0, fmt.Sprintf("the endurance run has `N` goroutines\n\t(default: %d for each CPU, at least %d)", goroutinesPerCPU, leastGoroutines))
	fs.IntVar(&f.memoryCap, "memory-cap", 0, "stop an endurance run when the live heap has grown by `MIB`\n\t(default: 2 for each goroutine, at least 128)")
}

func (f *stageFlags) setEndure(s string) (err error) {
	if s == "false" { // as for the other stages
		s = "0"
	}
	if f.endure, err = time.ParseDuration(s); err != nil || f.endure != 0 && (f.endure < leastEndurance || f.endure > mostEndurance) {
		return fmt.Errorf("want a duration from %v to %.0fh, or 0 to skip the endurance run", leastEndurance, mostEndurance.Hours())
	}
	return nil
}

// A runPlan is what the stages of a run do.
type runPlan struct {
	variants  []variants.Variant
	check     time.Duration // for each built-in variant; 0 skips the stage
	endurance endure.Config // a Length of 0 skips the stage
	workloads *harness.Config
	store     *harness.Config // or nil
	scorecard bool
}

// planStages completes cfg. A run that selects its workloads gets only the check, unless a flag
// asks for more. The endurance run uses all cpus of the process, whichever -cpus selects.
func planStages(f *runFlags, cfg *harness.Config, chosen []variants.Variant, cpus int) (*runPlan, error) {
	full := f.workload == "" && f.trace == "" && !f.costs && !cfg.Paced
	goroutines := f.goroutines
	if goroutines == 0 && !isSet(f.set, "goroutines") {
		goroutines = min(max(cpus*goroutinesPerCPU, leastGoroutines), mostGoroutines)
	}
	p := &runPlan{variants: chosen, workloads: cfg, check: runCheck}
	p.endurance = endure.Config{Length: endurance, Goroutines: goroutines, Cap: endure.DefaultCap(goroutines)}
	if f.quick {
		p.check, p.endurance.Length = quickRunCheck, quickEndurance
	}
	if !f.check {
		p.check = 0
	}
	if isSet(f.set, "endure") || !full {
		p.endurance.Length = f.endure
	}
	if f.memoryCap > 0 {
		p.endurance.Cap = int64(f.memoryCap) << 20
	}
	store := f.store && (full || isSet(f.set, "store"))
	p.scorecard = full || store || p.endurance.Length > 0
	switch {
	case goroutines < 1 || goroutines > mostGoroutines:
		return nil, fmt.Errorf("-goroutines %d: give a number from 1 to %d", goroutines, mostGoroutines)
	case f.memoryCap < 0 || f.memoryCap > mostMemoryCap:
		return nil, fmt.Errorf("-memory-cap %d: give a number of MiB from 1 to %d", f.memoryCap, mostMemoryCap)
	case f.rows < oltp.MinRows || f.rows > oltp.MaxRows:
		return nil, fmt.Errorf("-rows %d: give a number from %d to %d", f.rows, oltp.MinRows, oltp.MaxRows)
	case p.scorecard && (f.costs || cfg.Paced):
		return nil, errors.New("-costs and -pace have no scorecard: leave out -endure and -store")
	case !p.scorecard && !slices.ContainsFunc(cfg.Loads, needsOnlySessions) && !slices.ContainsFunc(chosen, func(v variants.Variant) bool { return !sessionsOnly(v) }):
		return nil, fmt.Errorf("%s offers only sessions, but every chosen workload makes plain calls: choose session-guarded or ycsb-a with -workload", chosen[0].Name)
	case p.endurance.Length == 0 && (isSet(f.set, "goroutines") || isSet(f.set, "memory-cap")):
		return nil, errors.New("-goroutines and -memory-cap apply to the endurance run, which this run skips: give -endure 5s")
	case !store && isSet(f.set, "rows"):
		return nil, errors.New("-rows applies to the store stage, which this run skips: give -store, or a workload such as tpc-b/rows=5000")
	}
	if full && f.threads == "" {
		cfg.Threads = fewThreads(cfg.Threads, f.begunThreads)
	}
	var only []variants.Variant
	if full {
		only = slices.DeleteFunc(slices.Clone(chosen), func(v variants.Variant) bool { return !sessionsOnly(v) })
		favourScorecard(cfg, only, f.quick)
	}
	if !isSet(f.set, "duration") {
		cfg.Budget = defaultDuration(f, cfg)
		if !f.quick && len(chosen) > len(variants.All) { // the run stays within four minutes on two CPUs
			cfg.Budget -= time.Duration(min(len(only), len(variants.SessionsOnly))) * (runCheck + endurance)
		}
	}
	if store {
		p.store = storeConfig(f, cfg)
		cfg.Budget = max(cfg.Budget-p.store.Budget, 1)
	}
	return p, nil
}

// fewThreads keeps the first, the middle and the last of the ascending thread counts, so that a run
// with every workload takes less than five minutes. It also keeps those that the run has begun.
func fewThreads(threads, begun []int) []int {
	most := threads[len(threads)-1]
	keep := append([]int{threads[0], most}, begun...)
	if most <= mostForThreeCounts {
		keep = append(keep, threads[(len(threads)-1)/2])
	}
	return slices.DeleteFunc(threads, func(n int) bool { return !slices.Contains(keep, n) })
}

const oldRows = "old-rows" // its setup is a million transactions

// scorecardLoads are the workloads that a run has only for its scorecard.
var scorecardLoads = append([]string{oldRows, "txn-horizon/oldest=required", "txn-horizon/oldest=active"}, sessionLoads...)

// sessionLoads are the workloads without a store that also run on a variant with only sessions.
var sessionLoads = []string{"session-txn", "session-guarded", "session-horizon"}

func needsOnlySessions(l workload.Load) bool {
	return onStore(l) || slices.Contains(sessionLoads, l.Name())
}

// sharedSetup marks a workload whose samples can share one manager; see harness.Config.
type sharedSetup struct{ *workload.Mix }

func (sharedSetup) Reusable() {}

// favourScorecard adds the scorecard's further workloads, and gives its cases most of the samples.
// It plans no time for the plain calls of the variants with only sessions.
func favourScorecard(cfg *harness.Config, sessionsOnly []variants.Variant, quick bool) {
	for _, mix := range workload.Operations() {
		if mix.Name() == oldRows {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, sharedSetup{mix})
		} else if slices.Contains(scorecardLoads, mix.Name()) {
			cfg.HeadlineLoads = append(cfg.HeadlineLoads, mix)
		}
	}
	most := slices.Max(cfg.Threads)
	cfg.Weight = func(load string, threads int) int {
		switch {
		case threads < most:
			return 0
		case load == builtinTrace && !quick:
			return traceWeight
		}
		return 1
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		if hasVariant(sessionsOnly, variant) && !slices.Contains(sessionLoads, load) {
			return false
		}
		return load != oldRows || threads == most || !quick && threads == cfg.Threads[0]
	}
	if quick {
		cfg.MinRounds = 2
	}
}

// storeConfig takes two fifths of the budget. The workers are unpinned goroutines, as in a server.
func storeConfig(f *runFlags, main *harness.Config) *harness.Config {
	cfg := &harness.Config{
		Store: true, Untimed: true, Modes: []harness.Mode{{GC: harness.GCBallast}}, CPUs: main.CPUs,
		Threads: slices.Compact(slices.Sorted(slices.Values([]int{slices.Max(main.Threads), manyWorkers}))),
		Budget:  max(main.Budget/5*2, 1), Slices: main.Slices, Seed: main.Seed,
		MinRounds: 3, // with the weights of addLengths, enough to rank 13 variants
	}
	if f.quick {
		cfg.MinRounds = 1
	}
	rows := f.rows
	if f.quick && !isSet(f.set, "rows") {
		rows = quickRows
	}
	loads := oltp.All(rows)
	for _, l := range loads {
		cfg.Loads = append(cfg.Loads, l)
	}
	addLengths(cfg, loads[0], slices.Max(main.Threads), main.Variants) // ycsb-a; more would not fit in the budget
	if f.quick {
		cfg.Weight = nil
	}
	return cfg
}

// addLengths adds the further transaction lengths of l, for one number of workers. With many more
// workers than CPUs, nearly every long transaction would end in a write conflict. These cases only
// make a plot, so they get fewer samples, and epoch stands for its other variants.
func addLengths(cfg *harness.Config, l *oltp.Load, workers int, all []harness.Variant) {
	var added []string
	for _, n := range []int{1, 4, 16, 64} {
		if n != l.Length() {
			other := l.WithLength(n)
			cfg.Loads, added = append(cfg.Loads, other), append(added, other.Name())
		}
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		represented := slices.ContainsFunc(all, func(v harness.Variant) bool { return v.Name != variant && v.Name == format.Design(variant) })
		return threads == workers && !represented || !slices.Contains(added, load)
	}
	cfg.Weight = func(load string, _ int) int {
		if slices.Contains(added, load) {
			return 2
		}
		return 3
	}
}

func (p *runPlan) checkBudget(v variants.Variant) time.Duration {
	if builtIn(v) || v.Fallback != "" {
		return p.check
	}
	return outsideRunCheck
}

// toCheck returns the variants whose check r still lacks.
func (p *runPlan) toCheck(r *result.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.check == 0 || slices.ContainsFunc(r.Checks, func(c result.Check) bool { return c.Variant == v.Name })
	})
}

// toEndure returns the variants without a violation whose endurance run r still lacks.
func (p *runPlan) toEndure(r *result.Run) []variants.Variant {
	return slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
		return p.endurance.Length == 0 || violates(r, v.Name) || slices.ContainsFunc(r.Endurance, func(e result.Endurance) bool { return e.Variant == v.Name })
	})
}

// expected adds up the budgets of the stages.
func (p *runPlan) expected(r *result.Run) time.Duration {
	d := p.workloads.Budget + time.Duration(len(p.toEndure(r)))*p.endurance.Length
	for _, v := range p.toCheck(r) {
		d += p.checkBudget(v)
	}
	if p.store != nil {
		d += p.store.Budget
	}
	return max(d.Round(time.Second), time.Second)
}
