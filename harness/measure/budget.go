package measure

import (
	"math"
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/measured"
	"xidlab/variants"
)

const (
	// defaultRun is the time for all stages of a default run. The rest of a minute is for the slides, and for a machine
	// that is slower than planned.
	defaultRun = 52 * time.Second

	// The rounds of a full run, if there is time. With 20 in the store, its ratios repeat within about 5 %.
	storeRounds, otherRounds, quickRounds = 20, 10, 7
	aloneRounds                           = 40 // of a microbenchmark for a slide, whose samples are short
)

// budget gives each stage its time. A stage gets what its fewest samples need, and the rest in proportion to what more
// it could use.
func (p *plan) budget(c *Config) {
	var least, wanted, total time.Duration
	spare := make([]time.Duration, len(p.stages))
	for i, st := range p.stages {
		want := p.wanted(c, st)
		st.Budget = sample.LeastBudget(*st.Config)
		spare[i] = max(want-st.Budget, 1)
		least, wanted, total = least+st.Budget, wanted+st.Budget+spare[i], total+want
	}
	if c.brief() && c.Omitted > 0 && !c.Quick {
		total = min(total, defaultRun-p.beforeSamples(p.variants, p.variants, runCheck, endurance))
	}
	total = or(c.Duration, total)
	for i, st := range p.stages {
		extra := float64(total-least) * float64(spare[i]) / float64(wanted-least)
		if total < least { // each stage will exceed its share
			extra = float64(total-least) * float64(st.Budget) / float64(least)
		}
		st.Budget = max(st.Budget+time.Duration(math.Round(extra)), 1)
	}
}

// wanted returns the time of a stage in a run without -duration.
func (p *plan) wanted(c *Config, st stage) time.Duration {
	cfg, rounds := *st.Config, otherRounds
	switch {
	case c.Quick && c.Costs:
		return quickCostsDuration
	case c.Costs:
		return costsDuration
	case st.Config == p.workloads && !c.full():
		return selectedDuration(c, cfg)
	case st.Config == p.store && c.Quick:
		rounds = quickRounds
	case c.Quick:
		rounds = 0
	case st.Config == p.store:
		rounds = storeRounds
	case c.brief() && !onStore(cfg.Loads[0]):
		rounds = aloneRounds
	}
	cfg.MinRounds = max(cfg.MinRounds, rounds)
	return sample.LeastBudget(cfg)
}

// selectedDuration grows with the number of thread counts, and shrinks when few cases are chosen.
func selectedDuration(c *Config, cfg sample.Config) time.Duration {
	switch {
	case c.Quick:
		return quickDuration
	case cfg.Paced:
		return pacedDuration
	}
	further := max(len(cfg.Threads)-2, 0)
	return min(usualDuration+time.Duration(further)*threadCountDuration, sample.FullBudget(cfg)*5/4)
}

// beforeSamples returns the time for checking some variants, and for the endurance runs of some.
func (p *plan) beforeSamples(checked, endured []variants.Variant, check, endurance time.Duration) (d time.Duration) {
	for _, v := range checked {
		d += checkBudget(v, check) + checkCommits*p.waits[v.Name]
	}
	for _, v := range endured {
		d += endurance + enduranceCommits*p.waits[v.Name]
	}
	return d
}

// sampling adds up the budgets of the stages.
func (p *plan) sampling() (d time.Duration) {
	for _, st := range p.stages {
		d += st.Budget
	}
	return d
}

// takes adds up the times of some stages. A stage exceeds its budget if its fewest samples take longer.
func (p *plan) takes(stages []stage) (d time.Duration) {
	for _, st := range stages {
		d += max(st.Budget, sample.LeastBudget(*st.Config)+p.unbudgeted(st.Config))
	}
	return d
}

// expected returns the time of all that r lacks.
func (p *plan) expected(r *measured.Run) time.Duration {
	return p.beforeSamples(p.toCheck(r), p.toEndure(r), p.check, p.endurance.Length) + p.takes(p.stages)
}
