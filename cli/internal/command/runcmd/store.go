package runcmd

import (
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/core"
	"xidlab/harness"
	"xidlab/harness/measure/oltp"
	"xidlab/harness/verdict"
	"xidlab/harness/workload"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stats"
	"xidlab/variants"
)

// The load of the response times. It is the same on every machine, and every built-in variant keeps up with it.
const clients, clientRate = 64, 100_000

// The names of result.StoreStages.
const storeStage, curveStage, clientsStage, workStage, finalStage = "store", "curve", "clients", "work", "final"

// planStore adds the stages on the store, and takes their time from the workloads.
func (p *runPlan) planStore(f *runFlags) {
	main, total := p.workloads, p.workloads.Budget
	store := storeConfig(f, main, p.variants)
	p.store, p.onStore = store, map[string]*harness.Config{storeStage: store}
	p.clients = clientsConfig(*store, main.Rates, total/25)
	p.onStore[clientsStage] = p.clients
	if main.Rates != nil {
		p.clients.ResponseSamples = responseSamples
	}
	if !f.quick && main.Slices == 0 && p.storeDecides() {
		store.Budget, store.Weight, store.MinRounds = max(total/4, 1), nil, 0
		final := *store
		final.Loads, final.Budget = store.Loads[:len(oltp.Families())], max(total/3, 1)
		p.final, p.onStore[finalStage] = &final, &final
	}
	main.Budget = max(total-(p.sampling()-main.Budget), 1)
}

// storeDecides reports whether the store stage decides the ranking. Several variants must be able to run it, and the
// user must have named no workload of the store.
func (p *runPlan) storeDecides() bool {
	lacks := func(m core.Manager) bool { return oltp.Supports(m, slices.Max(p.store.Threads)) != nil }
	unable := func(v variants.Variant) bool { return lifecycle.Ask(v.New, lacks) }
	able := len(slices.DeleteFunc(slices.Clone(p.variants), unable))
	return able > 1 && !slices.ContainsFunc(p.workloads.Loads, onStore)
}

// withholdsCSNs reports whether m has the methods of a Sequencer, for example by embedding, but does not count as one.
func withholdsCSNs(m core.Manager) bool {
	_, has := m.(core.Sequencer)
	if only, ok := core.AsSessionsOnly(m); ok {
		_, has = only.Design.(core.Sequencer)
	}
	return has && core.SequencerOf(m) == nil
}

func listsGuards(v variants.Variant) bool {
	return lifecycle.Ask(v.New, func(m core.Manager) bool { return core.GuardListerOf(m) != nil })
}

func clientsConfig(cfg harness.Config, rates []float64, budget time.Duration) *harness.Config {
	cfg.Loads, cfg.Threads = []workload.Load{cfg.Loads[0].(*oltp.Load).OneByOne()}, []int{clients}
	cfg.Untimed, cfg.Slices, cfg.Weight, cfg.Budget = false, 1, nil, max(budget, 1)
	if cfg.Rates = rates; rates == nil {
		cfg.Rates = []float64{clientRate}
	}
	return &cfg
}

// planFinal gives cfg the time that the other samples have left, but at least its reserve.
// It returns the finalists.
func (s *stagedRun) planFinal(cfg *harness.Config, left time.Duration) []variants.Variant {
	cfg.Budget = min(max(left, s.plan.reserved, 1), cfg.Budget*3/2)
	return s.finalists(cfg)
}

// finalists also gives cfg enough rounds to rank them.
func (s *stagedRun) finalists(cfg *harness.Config) []variants.Variant {
	finalists := verdict.Finalists(s.rec.Run())
	cfg.MinRounds = stats.Need(verdict.Confidence(len(finalists)))
	out := func(v variants.Variant) bool { return !slices.Contains(finalists, v.Name) }
	return slices.DeleteFunc(slices.Clone(s.plan.variants), out)
}

// storeConfig takes two fifths of the budget. The workers are unpinned goroutines, as in a server.
func storeConfig(f *runFlags, main *harness.Config, chosen []variants.Variant) *harness.Config {
	cfg := &harness.Config{
		Store: true, Untimed: true, Modes: []harness.Mode{{GC: harness.GCBallast}}, CPUs: main.CPUs, Facts: main.Facts,
		Threads: slices.Compact(slices.Sorted(slices.Values([]int{slices.Max(main.Threads), manyWorkers}))),
		Budget:  max(main.Budget/5*2, 1), Slices: main.Slices, Seed: main.Seed, Variants: main.Variants,
		MinRounds: 3, // with the weights of addLengths, enough to rank 13 variants
	}
	if f.quick {
		cfg.MinRounds = 1
	}
	rows := f.rows
	if f.quick && !flagset.IsSet(f.set, "rows") {
		rows = quickRows
	}
	loads := oltp.All(rows)
	for _, l := range loads {
		cfg.Loads = append(cfg.Loads, l)
	}
	addLengths(cfg, loads[0], slices.Max(main.Threads), chosen) // ycsb-a; more would not fit in the budget
	if f.quick {
		cfg.Weight = nil
	}
	return cfg
}

// addLengths adds the further transaction lengths of l, for one number of workers. With many more
// workers than CPUs, nearly every long transaction would end in a write conflict. These cases only
// make a plot, so they get fewer samples, and epoch stands for its other variants.
func addLengths(cfg *harness.Config, l *oltp.Load, workers int, all []variants.Variant) {
	var added []string
	for _, n := range []int{1, 4, 16, 64} {
		if n != l.Length() {
			other := l.WithLength(n)
			cfg.Loads, added = append(cfg.Loads, other), append(added, other.Name())
		}
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		represented := slices.ContainsFunc(all, func(v variants.Variant) bool {
			return v.Name == variant && base.HasVariant(all, v.Family)
		})
		return threads == workers && !represented || !slices.Contains(added, load)
	}
	cfg.Weight = func(load string, _ int) int {
		if slices.Contains(added, load) {
			return 2
		}
		return 3
	}
}
