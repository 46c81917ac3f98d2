package measure

import (
	"slices"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/verdict"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stats"
	"xidlab/variants"
)

// The load of the response times. It is the same on every machine, and every built-in variant keeps up with it.
const clients, clientRate = 64, 100_000

// The names of measured.StoreStages.
const storeStage, curveStage, clientsStage, workStage, finalStage = "store", "curve", "clients", "work", "final"

// planStore adds the stages on the store, and takes their time from the workloads.
func (p *plan) planStore(c *Config) {
	main, total := p.workloads, p.workloads.Budget
	store := storeConfig(c, main, p.variants)
	p.store, p.onStore = store, map[string]*sample.Config{storeStage: store}
	p.clients = clientsConfig(*store, main.Rates, total/25)
	p.onStore[clientsStage] = p.clients
	if main.Rates != nil {
		p.clients.ResponseSamples = responseSamples
	}
	if !c.Quick && main.Slices == 0 && p.storeDecides() {
		store.Budget, store.Weight, store.MinRounds = max(total/4, 1), nil, 0
		final := *store
		final.Loads, final.Budget = store.Loads[:len(oltp.Families())], max(total/3, 1)
		p.final, p.onStore[finalStage] = &final, &final
	}
	main.Budget = max(total-(p.sampling()-main.Budget), 1)
}

// storeDecides reports whether the store stage decides the ranking. Several variants must be able to run it, and the
// user must have named no workload of the store.
func (p *plan) storeDecides() bool {
	lacks := func(m core.Manager) bool { return oltp.Supports(m, slices.Max(p.store.Threads)) != nil }
	unable := func(v variants.Variant) bool { return lifecycle.Ask(v.New, lacks) }
	able := len(slices.DeleteFunc(slices.Clone(p.variants), unable))
	return able > 1 && !slices.ContainsFunc(p.workloads.Loads, onStore)
}

func clientsConfig(cfg sample.Config, rates []float64, budget time.Duration) *sample.Config {
	cfg.Loads, cfg.Threads = []workload.Load{cfg.Loads[0].(*oltp.Load).OneByOne()}, []int{clients}
	cfg.Untimed, cfg.Slices, cfg.Weight, cfg.Budget = false, 1, nil, max(budget, 1)
	if cfg.Rates = rates; rates == nil {
		cfg.Rates = []float64{clientRate}
	}
	return &cfg
}

// planFinal gives cfg the time that the other samples have left, but at least its reserve.
// It returns the finalists.
func (s *stagedRun) planFinal(cfg *sample.Config, left time.Duration) []variants.Variant {
	cfg.Budget = min(max(left, s.plan.reserved, 1), cfg.Budget*3/2)
	return s.finalists(cfg)
}

// finalists also gives cfg enough rounds to rank them.
func (s *stagedRun) finalists(cfg *sample.Config) []variants.Variant {
	finalists := verdict.Finalists(s.rec.Run())
	cfg.MinRounds = stats.Need(verdict.Confidence(len(finalists)))
	out := func(v variants.Variant) bool { return !slices.Contains(finalists, v.Name) }
	return slices.DeleteFunc(slices.Clone(s.plan.variants), out)
}

// storeConfig takes two fifths of the budget. The workers are unpinned goroutines, as in a server.
func storeConfig(c *Config, main *sample.Config, chosen []variants.Variant) *sample.Config {
	cfg := &sample.Config{
		Store: true, Untimed: true, Modes: []sample.Mode{{GC: sample.GCBallast}}, CPUs: main.CPUs, Facts: main.Facts,
		Threads: slices.Compact(slices.Sorted(slices.Values([]int{slices.Max(main.Threads), manyWorkers}))),
		Budget:  max(main.Budget/5*2, 1), Slices: main.Slices, Seed: main.Seed, Variants: main.Variants,
		MinRounds: 3, // with the weights of addLengths, enough to rank 13 variants
	}
	rows := oltp.DefaultRows
	if c.Quick {
		cfg.MinRounds, rows = 1, quickRows
	}
	loads := oltp.All(or(c.Rows, rows))
	for _, l := range loads {
		cfg.Loads = append(cfg.Loads, l)
	}
	addLengths(cfg, loads[0], slices.Max(main.Threads), chosen) // ycsb-a; more would not fit in the budget
	if c.Quick {
		cfg.Weight = nil
	}
	return cfg
}

// addLengths adds the further transaction lengths of l, for one number of workers. With many more
// workers than CPUs, nearly every long transaction would end in a write conflict. These cases only
// make a plot, so they get fewer samples, and epoch stands for its other variants.
func addLengths(cfg *sample.Config, l *oltp.Load, workers int, all []variants.Variant) {
	var added []string
	for _, n := range []int{1, 4, 16, 64} {
		if n != l.Length() {
			other := l.WithLength(n)
			cfg.Loads, added = append(cfg.Loads, other), append(added, other.Name())
		}
	}
	cfg.Wanted = func(variant, load string, threads int) bool {
		represented := slices.ContainsFunc(all, func(v variants.Variant) bool {
			return v.Name == variant && has(all, v.Family)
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
