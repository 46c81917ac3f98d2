package measure

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"xidlab/harness/check"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/variants"
)

const (
	// What the samples of selected workloads may take. The check, the endurance runs and the plots come on top.
	usualDuration       = 150 * time.Second
	threadCountDuration = 70 * time.Second // for each beyond two
	pacedDuration       = 100 * time.Second
	quickDuration       = 8 * time.Second

	// For each variant.
	runCheck, quickRunCheck   = time.Second, 250 * time.Millisecond
	outsideRunCheck           = 3 * time.Second // go test does not cover a user's variant
	endurance, quickEndurance = 4500 * time.Millisecond, 750 * time.Millisecond

	mostGoroutines = 1024 * goroutinesPerCPU
	mostMemoryCap  = 1 << 20 // MiB

	// With equally many goroutines for each CPU, a preempted one waits equally long on every machine.
	// The stall limit then stays below the length of the run, and the heap cap grows with the CPUs.
	goroutinesPerCPU, leastGoroutines = 32, 64

	quickRows   = 25_000 // filling the store takes longer than a short sample
	manyWorkers = check.StoreWorkers

	responseSamples = 9 // their interval leaves out the lowest and the highest
)

// configure makes the plan for c.
func configure(c *Config) (p *plan, err error) {
	begun, pace := new(measured.Run), cmp.Or(c.Pace, workloads.PaceMax)
	if c.Resume != nil {
		begun = c.Resume.Run()
	}
	cfg := &sample.Config{
		Variants: c.Variants, Budget: or(c.Duration, usualDuration), Slices: c.Slices, Seed: c.Seed,
		Paced: pace != workloads.PaceMax, Explained: c.Explain, Rates: c.Rates, MemoryCap: int64(or(c.MemoryCap, 0)) << 20,
	}
	names := c.Workloads
	switch {
	case len(c.Variants) == 0:
		err = errors.New("no variants to measure")
	case slices.ContainsFunc(c.Threads, func(n int) bool { return n < 1 }):
		err = fmt.Errorf("threads %v: there must be at least 1", c.Threads)
	case slices.ContainsFunc(c.Rates, func(rate float64) bool { return !(rate > 0) || math.IsInf(rate, 0) }):
		err = fmt.Errorf("rates of %v per second: give positive ones", c.Rates)
	case cfg.Budget <= 0:
		err = fmt.Errorf("-duration %v measures nothing: give a positive one, such as -duration 30s", cfg.Budget)
	case c.Slices < 0:
		err = fmt.Errorf("-slices %d: give a positive number", c.Slices)
	case c.Rates != nil && cfg.Paced:
		err = errors.New("-rate and -pace both set the request rate: leave one of them out")
	case c.Costs:
		names = costs.Workloads()
	case c.Rates != nil && (c.named() || !or(c.Store, true)):
		cfg.ResponseSamples = responseSamples // otherwise the store has the response times of the verdict
	}
	if c.brief() {
		names, cfg.Untimed = briefLoads(c.Variants), cfg.ResponseSamples == 0
	}
	if err == nil {
		cfg.Loads, err = workloads.Loads(workloads.Run, names, c.Trace, pace)
	}
	if err != nil {
		return nil, exit.UsageError(err)
	}
	shareSetups(cfg)
	var caveats []string
	if reduced := addReducedTraces(cfg, c.Variants); c.named() { // or else no trace decides
		caveats = reduced
	}
	m := chooseMachine(c, cfg)
	pinned, notes, err := choosePinning(c, cfg)
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	gc := c.GC
	if slices.ContainsFunc(cfg.Loads, isPattern) { // they time no calls, and their garbage is part of their cost
		if c.Rates != nil {
			return nil, exit.UsageError(errors.New("the workers of a usage pattern serve no requests: leave out -rate"))
		}
		if cfg.Untimed = true; gc == nil {
			gc = []string{string(sample.GCBallast)}
		}
	}
	if cfg.Modes, err = chosenModes(c, gc, pinned, cfg.ResponseSamples > 0); err != nil {
		return nil, exit.UsageError(err)
	}
	if c.GC == nil && slices.ContainsFunc(cfg.Loads, holdsReader) { // such samples are too long to go without the Go GC
		cfg.Modes = []sample.Mode{{Pinned: pinned[0], GC: sample.GCBallast}}
	}
	cfg.CheckPinning, cfg.MayUnpin = !c.Costs && !cfg.Paced && !c.Machine.Counted, c.asks(false) || !c.asks(true)
	if p, err = planStages(c, cfg, m, begun); err != nil {
		return nil, exit.UsageError(err)
	}
	if cfg.Paced {
		notes = append(notes, "in a paced replay, ns/op is mostly waiting: read the latencies instead; "+
			"-duration determines how much of the trace a sample covers")
	}
	limited := m.caveats(c, p)
	p.caveats, notes = slices.Concat(limited, caveats), append(notes, limited...)
	if p.facts = runFacts(c, p, begun); len(p.facts.Builds) > 1 {
		mixed := "Another build of xbench took some samples; start a new run."
		p.caveats, notes = slices.Insert(p.caveats, 0, mixed), append(notes, mixed)
	}
	p.facts.Baseline, p.notes = c.Baseline, append(notes, p.notes...)
	hasXids := func(v variants.Variant) bool { return !inspect.BuiltIn(v) && inspect.EngineOf(v).HasXids() }
	if i := slices.IndexFunc(c.Variants, hasXids); i >= 0 && c.Baseline == "" && !c.Costs {
		p.facts.Baseline = c.Variants[i].Name // its author asks what another design would gain
	}
	if err := p.considerUsers(c.Machine.Now); err != nil {
		return nil, exit.UsageError(err)
	}
	if err := p.fitTables(); err != nil {
		return nil, exit.EnvironmentError(err)
	}
	if slices.ContainsFunc(cfg.Loads, flushes) {
		p.caveats = append(p.caveats, "The flush waits before Commit, outside the manager's locks, "+
			"which flatters an engine that syncs its log under a lock.")
	}
	p.notes = append(p.notes, p.overrunNotes()...)
	return p, nil
}

// planStages completes cfg. A run that selects its workloads gets only the check, unless an option
// asks for more.
func planStages(c *Config, cfg *sample.Config, m machine, begun *measured.Run) (*plan, error) {
	full := c.full()
	p := &plan{variants: c.Variants, workloads: cfg, check: runCheck, machine: m, endurance: m.endurance(c, begun)}
	if c.Quick {
		p.check, p.endurance.Length = quickRunCheck, quickEndurance
	}
	if c.Recording == nil {
		p.check = 0
	}
	if c.Endure != nil || !full {
		p.endurance.Length = or(c.Endure, 0)
	}
	store := or(c.Store, full)
	p.scorecard = full || store || p.endurance.Length > 0
	if err := cmp.Or(checkRanges(c, p.endurance.Goroutines), p.checkStages(c, store)); err != nil {
		return nil, err
	}
	if full && c.Threads == nil {
		cfg.Threads = curveThreads(cfg.Threads)
	}
	p.stages = []stage{{"workloads", cfg}}
	if full {
		p.planPadding()
	}
	if store {
		p.planStore(c)
	}
	p.budget(c)
	return p, nil
}
