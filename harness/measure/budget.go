package measure

import (
	"slices"
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/variants"
)

// The final is planned for so many variants and rounds.
const usualFinalists, finalRounds = 5, 24

// budgetWorkloads weighs the workloads, and gives them the time of all samples. full says that the user has not
// selected any.
func (p *plan) budgetWorkloads(c *Config, full bool) {
	cfg := p.workloads
	var only []variants.Variant
	if full {
		if c.Threads == nil {
			planCurve(cfg)
		}
		only = slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
			return !inspect.SessionsOnly(v)
		})
		favourScorecard(cfg, only, c.Quick)
	}
	if c.Duration != nil {
		return
	}
	cfg.Budget = defaultDuration(c, cfg)
	if !c.Quick && len(p.variants) > len(variants.All) { // the run stays within five minutes
		further := min(len(only), len(variants.SessionsOnly))
		if len(cfg.CPUs) <= 2 { // such a run has room for two of them
			further = max(further-2, 0)
		}
		cfg.Budget -= time.Duration(further) * (runCheck + endurance)
	}
}

// budgetStore moves time from the workloads to the stages on the store.
func (p *plan) budgetStore(c *Config) {
	p.planStore(c)
	p.addStoreCurve(c.Quick)
	if p.final != nil {
		p.planWork()
	}
}

// defaultDuration is the budget of a run without -duration. It grows with the
// number of thread counts, and shrinks when few rows are chosen.
func defaultDuration(c *Config, cfg *sample.Config) time.Duration {
	switch {
	case c.Quick && c.Costs:
		return quickCostsDuration
	case c.Costs:
		return costsDuration
	case c.Quick && cfg.Weight != nil:
		return quickFullDuration
	case c.Quick:
		return quickDuration
	case cfg.Paced:
		return pacedDuration
	}
	further := max(len(cfg.Threads)-2, 0)
	if cfg.Weight != nil && c.Threads == nil { // the counts of planCurve share the time of three
		further = min(further, 1)
	}
	return min(usualDuration+time.Duration(further)*threadCountDuration, sample.FullBudget(*cfg)*5/4)
}

// fitBudgets divides the time of a default run in the order of importance. The final gets its time first, and then
// the store gets what its fewest samples need. The workloads get as many rounds as fit in the rest. The final gives up
// to an eighth of its time if that makes six of them, and up to half if not even one fits.
func (p *plan) fitBudgets() {
	main, total := p.workloads, p.sampling()+time.Duration(len(p.variants))*fewerThreadsDuration
	if p.final != nil {
		p.final.Budget = min(p.final.Budget, p.finalTime(finalRounds))
		p.reserved, main.Strict = p.final.Budget, true
	}
	if work := p.onStore[workStage]; work != nil && sample.LeastBudget(*main) > main.Budget {
		work.Budget = leastForFinalists(*work)
	}
	if p.store != nil {
		p.store.Budget = max(p.store.Budget, sample.LeastBudget(*p.store))
	}
	main.Budget = max(total-(p.sampling()-main.Budget), 1)
	lack := func() time.Duration { return sample.LeastBudget(*main) - main.Budget }
	takeFromFinal := func(d time.Duration) { // if there is none, d is 0
		if d > 0 {
			p.reserved, p.final.Budget, main.Budget = p.reserved-d, p.reserved-d, main.Budget+d
		}
	}
	for n := stats.Need(stats.DefaultConfidence); n > 0 && lack() > 0; n-- {
		if main.MinRounds = n; n == stats.Need(stats.DefaultConfidence) && lack() <= p.reserved/8 {
			takeFromFinal(lack())
		}
	}
	takeFromFinal(min(lack(), p.reserved/2)) // only on the largest machines
}

// finalTime returns how long so many rounds of the final are expected to take.
func (p *plan) finalTime(rounds int) time.Duration {
	cfg := *p.final
	cfg.MinRounds = rounds
	return leastForFinalists(cfg)
}

// leastForFinalists is [sample.LeastBudget] for a stage whose variants are not known yet.
func leastForFinalists(cfg sample.Config) time.Duration {
	cfg.Variants = cfg.Variants[:min(len(cfg.Variants), usualFinalists)]
	return sample.LeastBudget(cfg)
}

// sampling adds up the budgets of the stages that take samples.
func (p *plan) sampling() (d time.Duration) {
	for _, cfg := range p.onStore {
		d += cfg.Budget
	}
	return d + p.workloads.Budget
}

// expected adds up the times of the stages. A stage exceeds its budget if its fewest samples take longer.
func (p *plan) expected(r *measured.Run) time.Duration {
	d := max(p.workloads.Budget, sample.LeastBudget(*p.workloads)+p.unbudgeted(p.workloads))
	for _, cfg := range p.onStore {
		if cfg == p.final {
			final := *cfg
			final.Variants = final.Variants[:min(len(final.Variants), usualFinalists)]
			d += max(p.reserved, p.finalTime(stats.Need(stats.DefaultConfidence))+p.unbudgeted(&final))
		} else if cfg == p.onStore[workStage] { // its budget is that of the finalists
			d += cfg.Budget
		} else {
			d += max(cfg.Budget, sample.LeastBudget(*cfg)+p.unbudgeted(cfg))
		}
	}
	d = max(d, p.sampling())
	for _, v := range p.toEndure(r) {
		d += p.endurance.Length + enduranceCommits*p.waits[v.Name]
	}
	for _, v := range p.toCheck(r) {
		d += p.checkBudget(v) + checkCommits*p.waits[v.Name]
	}
	return max(d.Round(time.Second), time.Second)
}
