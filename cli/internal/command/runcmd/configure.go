package runcmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

const (
	// What the samples may take. The check, the endurance runs and the plots come on top.
	usualDuration       = 150 * time.Second
	threadCountDuration = 70 * time.Second // for each beyond two
	pacedDuration       = 100 * time.Second
	quickDuration       = 8 * time.Second
	quickFullDuration   = 18 * time.Second

	// For each variant.
	runCheck, quickRunCheck   = time.Second, 250 * time.Millisecond
	outsideRunCheck           = 3 * time.Second // go test does not cover a user's variant
	endurance, quickEndurance = 4500 * time.Millisecond, 750 * time.Millisecond
	fewerThreadsDuration      = 500 * time.Millisecond // in a default run, for six samples at every thread count

	leastEndurance, mostEndurance = 100 * time.Millisecond, 1000 * time.Hour
	mostGoroutines                = 1024 * goroutinesPerCPU
	mostMemoryCap                 = 1 << 20 // MiB

	// With equally many goroutines for each CPU, a preempted one waits equally long on every machine.
	// The stall limit then stays below the length of the run, and the heap cap grows with the CPUs.
	goroutinesPerCPU, leastGoroutines = 32, 64

	quickRows   = 25_000 // filling the store takes longer than a short sample
	manyWorkers = check.StoreWorkers
	// traceWeight: the trace fills a column of the scorecard alone, so no mean reduces its noise.
	traceWeight   = 3
	sessionWeight = 2 // likewise, with two workloads

	responseSamples = 9 // their interval leaves out the lowest and the highest
)

// configure resolves the flags into a plan. begun is the interrupted run to continue, or an empty one.
func configure(inv *base.Invocation, f *runFlags, top pin.Topology, begun *measured.Run) (plan *runPlan, err error) {
	var notes []string
	if f.duration <= 0 {
		return nil, exit.UsageError(fmt.Errorf("-duration %v measures nothing: give a positive one, such as -duration 30s", f.duration))
	}
	if f.slices < 0 {
		return nil, exit.UsageError(fmt.Errorf("-slices %d: give a positive number", f.slices))
	}
	cfg := &harness.Config{Budget: f.duration, Slices: f.slices, Seed: f.seed, Paced: f.pace != workloads.PaceMax, Explained: f.explain}
	if cfg.Rates, err = parseRates(f.rate); err != nil {
		return nil, exit.UsageError(err)
	}
	if cfg.Rates != nil && cfg.Paced {
		return nil, exit.UsageError(errors.New("-rate and -pace both set the request rate: leave one of them out"))
	}
	if cfg.Rates != nil && (f.workload != "" || f.trace != "" || !f.store) && !f.costs {
		cfg.ResponseSamples = responseSamples // otherwise the store has the response times of the verdict
	}
	variant := inv.WithBaseline(f.variant, f.baseline)
	if f.costs {
		if err := costsAlone(f); err != nil {
			return nil, exit.UsageError(err)
		}
		variant = costVariants(inv, f)
	}
	chosen, err := inv.ChosenVariants(variant)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	chosen = inv.Resolved(chosen)
	cfg.Variants = base.Measured(chosen)
	baseline, err := base.BaselineAmong(f.baseline, chosen)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	hasXids := func(v variants.Variant) bool { return !base.BuiltIn(v) && base.EngineOf(v).HasXids() }
	if i := slices.IndexFunc(chosen, hasXids); i >= 0 && baseline == "" && !f.costs {
		baseline = chosen[i].Name // its author asks what another design would gain
	}
	if f.costs {
		if cfg.Loads, err = workloads.Loads(workloads.Run, costs.Workloads(), "", workloads.PaceMax); err != nil {
			return nil, err
		}
	} else if cfg.Loads, err = workloads.Loads(workloads.Run, flagset.Split(f.workload), f.trace, f.pace); err != nil {
		return nil, exit.UsageError(err)
	}
	var caveats []string
	if reduced := addReducedTraces(cfg, chosen); f.workload != "" || f.trace != "" { // or else no trace decides
		caveats = reduced
	}
	m, err := chooseMachine(f, cfg, top, inv.Limits())
	if err != nil {
		return nil, exit.UsageError(err)
	}
	pinned := f.pinned
	if pinned == flagset.PinnedAuto {
		pinned = flagset.PinnedBoth
		if f.quick || f.costs {
			pinned = flagset.PinnedTrue
		}
	}
	if most := slices.Max(cfg.Threads); most > len(cfg.CPUs) {
		note := fmt.Sprintf("%d threads share %s, so the figures include scheduling delays",
			most, format.Plural(len(cfg.CPUs), "CPU"))
		if f.pinned == flagset.PinnedAuto {
			// Pinned to one CPU, threads wait for a turn of the kernel's, of which a
			// program that serves many clients as goroutines knows nothing.
			pinned = flagset.PinnedFalse
			note += "; everything is measured unpinned unless you give -pinned=true"
		}
		notes = append(notes, note)
	}
	if f.pinned == flagset.PinnedAuto && pinned != flagset.PinnedFalse && slices.ContainsFunc(cfg.Loads, yields) {
		pinned = flagset.PinnedFalse
		notes = append(notes, "the store's workers yield, which is slow on pinned threads; everything is measured unpinned unless you give -pinned=true")
	}
	if pinned != flagset.PinnedFalse {
		if err := inv.TryPins(cfg.CPUs); err != nil {
			if f.pinned != flagset.PinnedAuto {
				return nil, exit.EnvironmentError(fmt.Errorf("%w; use -pinned=false to run unpinned", err))
			}
			notes = append(notes, fmt.Sprintf("%v: everything is measured unpinned, and marked as such", err))
			pinned = flagset.PinnedFalse
		}
	}
	if cfg.Modes, err = chosenModes(f, pinned, cfg.ResponseSamples > 0); err != nil {
		return nil, exit.UsageError(err)
	}
	if f.gc == "" && slices.ContainsFunc(cfg.Loads, holdsReader) { // such samples are too long to go without the Go GC
		cfg.Modes = []harness.Mode{{Pinned: pinned != flagset.PinnedFalse, GC: harness.GCBallast}}
	}
	cfg.MemoryCap = int64(f.memoryCap) << 20
	cfg.CheckPinning, cfg.MayUnpin = !f.costs && !cfg.Paced, f.pinned != flagset.PinnedTrue
	if plan, err = planStages(f, cfg, chosen, m, begun); err != nil {
		return nil, exit.UsageError(err)
	}
	if cfg.Paced {
		notes = append(notes, "in a paced replay, ns/op is mostly waiting: read the latencies instead; -duration determines how much of the trace a sample covers")
	}
	settings := &checkcmd.Settings{Duration: plan.check, Seed: f.seed, CPUs: f.cpus, Clock: "both", Pressure: "both"}
	if f.pinned == flagset.PinnedFalse {
		settings.Pinned = flagset.PinnedFalse
	}
	plan.recording = func(top pin.Topology) (check.Config, error) {
		cfg, _, err := checkcmd.Configure(inv, settings, top) // its notes name fallbacks that leave the check sound
		return cfg, err
	}
	limited := m.caveats(f, plan)
	plan.caveats, notes = slices.Concat(limited, caveats), append(notes, limited...)
	if plan.facts = runFacts(f, plan, begun); len(plan.facts.Builds) > 1 {
		mixed := "Another build of xbench took some samples; start a new run."
		plan.caveats, notes = slices.Insert(plan.caveats, 0, mixed), append(notes, mixed)
	}
	plan.facts.Baseline, plan.notes = baseline, append(notes, plan.notes...)
	if err := plan.considerUsers(inv); err != nil {
		return nil, exit.UsageError(err)
	}
	if err := plan.fitTables(); err != nil {
		return nil, exit.EnvironmentError(err)
	}
	if slices.ContainsFunc(cfg.Loads, flushes) {
		plan.caveats = append(plan.caveats, "The flush waits before Commit, outside the manager's locks, "+
			"which flatters an engine that syncs its log under a lock.")
	}
	plan.notes = append(plan.notes, plan.overrunNotes()...)
	plan.output = runOutput{dir: f.out, json: f.json, details: f.details, explain: f.explain, plots: f.plots}
	if f.costs {
		plan.output.costs, plan.output.models = judgedVariants(inv, f, cfg), variant
	}
	return plan, nil
}

// chosenModes returns each mode once. By default the first has the Go GC off, because
// result files have their reference rows in that mode; the headline mode comes last.
// responses says that the verdict needs response times from that mode, which then has the Go GC on.
func chosenModes(f *runFlags, pinned flagset.Pinned, responses bool) (modes []harness.Mode, err error) {
	add := func(pinned bool, gc harness.GC) {
		if m := (harness.Mode{Pinned: pinned, GC: gc}); !slices.Contains(modes, m) {
			modes = append(modes, m)
		}
	}
	list := flagset.Split(f.gc)
	if f.gc == "" {
		list = []string{string(harness.GCOff)}
	}
	for _, s := range list {
		gc, err := harness.ParseGC(s)
		if err != nil {
			return nil, fmt.Errorf("-gc: %w", err)
		}
		if pinned != flagset.PinnedFalse {
			add(true, gc)
		}
		if pinned != flagset.PinnedTrue {
			add(false, gc)
		}
	}
	if f.gc == "" && (responses || !f.quick && !f.costs && f.pinned != flagset.PinnedFalse) {
		add(pinned != flagset.PinnedFalse, harness.GCBallast)
	}
	return modes, nil
}

// planStages completes cfg. A run that selects its workloads gets only the check, unless a flag
// asks for more.
func planStages(f *runFlags, cfg *harness.Config, chosen []variants.Variant, m machine, begun *measured.Run) (*runPlan, error) {
	full := f.workload == "" && f.trace == "" && !f.costs && !cfg.Paced
	p := &runPlan{variants: chosen, workloads: cfg, check: runCheck, machine: m, endurance: m.endurance(f, begun)}
	if f.quick {
		p.check, p.endurance.Length = quickRunCheck, quickEndurance
	}
	if !f.check {
		p.check = 0
	}
	if flagset.IsSet(f.set, "endure") || !full {
		p.endurance.Length = f.endure
	}
	store := f.store && (full || flagset.IsSet(f.set, "store"))
	p.scorecard = full || store || p.endurance.Length > 0
	if err := cmp.Or(checkRanges(f, p.endurance.Goroutines), p.checkStages(f, store)); err != nil {
		return nil, err
	}
	p.budgetWorkloads(f, full)
	if store {
		p.budgetStore(f)
	}
	if full && !f.quick && f.threads == "" && f.slices == 0 && !flagset.IsSet(f.set, "duration") {
		p.fitBudgets()
	}
	return p, nil
}
