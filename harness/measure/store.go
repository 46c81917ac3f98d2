package measure

import (
	"slices"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/oltp/floor"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/verdict"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/variants"
)

// curveWork has the points of the curve over work. A transaction of Badger in memory takes 20 to 100 µs.
var curveWork = []time.Duration{0, 5 * time.Microsecond, verdict.TypicalWork, 100 * time.Microsecond}

// clients take the response times. The curve over work has time for only one number of workers, and takes this one,
// which lies between the two of the store stage.
const clients = 64

// add plans a stage whose cases go into a list of the result.
func (p *plan) add(title string, cfg sample.Config, into func(*measured.Stages) *[]measured.Row) *sample.Config {
	cfg.Into = into
	p.stages = append(p.stages, stage{title, &cfg})
	return &cfg
}

// planPadding adds the autocommit writes of epoch with and without padding, if the run has epoch.
func (p *plan) planPadding() {
	i := slices.IndexFunc(p.variants, func(v variants.Variant) bool { return v.Name == "epoch" && inspect.BuiltIn(v) })
	if i < 0 {
		return
	}
	main := p.workloads
	unpadded, _ := variants.Find("epoch/padding=false") // a test plans this stage
	loads, _ := workloads.Loads(workloads.Run, []string{"autocommit"}, "", workloads.PaceMax)
	p.unranked = []variants.Variant{unpadded}
	p.add("padding", sample.Config{
		Variants: []variants.Variant{p.variants[i], unpadded}, Loads: loads, CPUs: main.CPUs, Facts: main.Facts,
		Threads: slices.Compact([]int{main.Threads[0], slices.Max(main.Threads)}), Modes: []sample.Mode{main.Headline()},
		Untimed: true, Slices: main.Slices, Seed: main.Seed,
	}, func(s *measured.Stages) *[]measured.Row { return &s.Padding })
}

// planStore adds the stages on the store. Their workers are unpinned goroutines, as in a server. The stage that ranks
// comes last, and so gets the time that the others leave.
func (p *plan) planStore(c *Config) {
	main, most := p.workloads, slices.Max(p.workloads.Threads)
	rows := oltp.DefaultRows
	if c.Quick {
		rows = quickRows
	}
	loads := oltp.All(or(c.Rows, rows))
	first := loads[0] // ycsb-a
	cfg := sample.Config{
		Variants: p.variants, Loads: []workload.Load{first}, CPUs: main.CPUs, Facts: main.Facts, Untimed: true,
		Threads: slices.Compact(slices.Sorted(slices.Values([]int{most, manyWorkers}))),
		Modes:   []sample.Mode{{GC: sample.GCBallast}}, Slices: main.Slices, Seed: main.Seed,
	}
	if main.Rates != nil {
		timed := cfg
		timed.Loads, timed.Threads, timed.Slices = []workload.Load{first.OneByOne()}, []int{clients}, 1
		timed.Untimed, timed.Rates, timed.ResponseSamples = false, main.Rates, responseSamples
		p.add("response times", timed, func(s *measured.Stages) *[]measured.Row { return &s.Clients })
	}
	curve := cfg
	curve.Threads = slices.DeleteFunc(slices.Clone(main.Threads), func(n int) bool { return n > len(main.CPUs) })
	if len(main.Threads) > 2 && len(curve.Threads) > 1 {
		p.add("store by workers", curve, func(s *measured.Stages) *[]measured.Row { return &s.Curve })
	}
	cfg.MinRounds = stats.Need(verdict.Confidence(len(p.variants)))
	if p.storeDecides(slices.Max(cfg.Threads)) {
		work := cfg
		work.Loads, work.Threads = nil, []int{max(most, clients)}
		for _, d := range curveWork {
			work.Loads = append(work.Loads, first.WithWork(d))
		}
		p.add("store with added work", work, func(s *measured.Stages) *[]measured.Row { return &s.Work })
	}
	for _, l := range loads[1:] {
		cfg.Loads = append(slices.Clip(cfg.Loads), l)
	}
	cfg.Variants = append(slices.Clip(p.variants), variants.Variant{Name: measured.Reference, New: floor.New})
	p.store = p.add("store", cfg, func(s *measured.Stages) *[]measured.Row { return &s.Store })
}

// storeDecides reports whether the store stage decides the ranking. Several variants must be able to run it, and the
// user must have named no workload of the store.
func (p *plan) storeDecides(workers int) bool {
	able := slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool { return !runsStore(v, workers) })
	return len(able) > 1 && !slices.ContainsFunc(p.workloads.Loads, onStore)
}

func runsStore(v variants.Variant, workers int) bool {
	return lifecycle.Ask(v.New, func(m core.Manager) bool { return oltp.Supports(m, workers) == nil })
}
