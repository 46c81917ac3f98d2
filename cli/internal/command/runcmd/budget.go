package runcmd

import (
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/variants"
)

// The final is planned for so many variants and rounds.
const usualFinalists, finalRounds = 5, 24

// budgetWorkloads weighs the workloads, and gives them the time of all samples. full says that the user has not
// selected any.
func (p *runPlan) budgetWorkloads(f *runFlags, full bool) {
	cfg := p.workloads
	var only []variants.Variant
	if full {
		if f.threads == "" {
			planCurve(cfg)
		}
		only = slices.DeleteFunc(slices.Clone(p.variants), func(v variants.Variant) bool {
			return !base.SessionsOnly(v)
		})
		favourScorecard(cfg, only, f.quick)
	}
	if flagset.IsSet(f.set, "duration") {
		return
	}
	cfg.Budget = defaultDuration(f, cfg)
	if !f.quick && len(p.variants) > len(variants.All) { // the run stays within five minutes
		further := min(len(only), len(variants.SessionsOnly))
		if len(cfg.CPUs) <= 2 { // such a run has room for two of them
			further = max(further-2, 0)
		}
		cfg.Budget -= time.Duration(further) * (runCheck + endurance)
	}
}

// budgetStore moves time from the workloads to the stages on the store.
func (p *runPlan) budgetStore(f *runFlags) {
	p.planStore(f)
	p.addStoreCurve(f.quick)
	if p.final != nil {
		p.planWork()
	}
}

// defaultDuration is the budget of a run without -duration. It grows with the
// number of thread counts, and shrinks when few rows are chosen.
func defaultDuration(f *runFlags, cfg *harness.Config) time.Duration {
	switch {
	case f.quick && f.costs:
		return quickCostsDuration
	case f.costs:
		return costsDuration
	case f.quick && cfg.Weight != nil:
		return quickFullDuration
	case f.quick:
		return quickDuration
	case cfg.Paced:
		return pacedDuration
	}
	further := max(len(cfg.Threads)-2, 0)
	if cfg.Weight != nil && f.threads == "" { // the counts of planCurve share the time of three
		further = min(further, 1)
	}
	return min(usualDuration+time.Duration(further)*threadCountDuration, harness.FullBudget(*cfg)*5/4)
}

// fitBudgets divides the time of a default run in the order of importance. The final gets its time first, and then
// the store gets what its fewest samples need. The workloads get as many rounds as fit in the rest. The final gives up
// to an eighth of its time if that makes six of them, and up to half if not even one fits.
func (p *runPlan) fitBudgets() {
	main, total := p.workloads, p.sampling()+time.Duration(len(p.variants))*fewerThreadsDuration
	if p.final != nil {
		p.final.Budget = min(p.final.Budget, p.finalTime(finalRounds))
		p.reserved, main.Strict = p.final.Budget, true
	}
	if work := p.onStore[workStage]; work != nil && harness.LeastBudget(*main) > main.Budget {
		work.Budget = leastForFinalists(*work)
	}
	if p.store != nil {
		p.store.Budget = max(p.store.Budget, harness.LeastBudget(*p.store))
	}
	main.Budget = max(total-(p.sampling()-main.Budget), 1)
	lack := func() time.Duration { return harness.LeastBudget(*main) - main.Budget }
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
func (p *runPlan) finalTime(rounds int) time.Duration {
	cfg := *p.final
	cfg.MinRounds = rounds
	return leastForFinalists(cfg)
}

// leastForFinalists is [harness.LeastBudget] for a stage whose variants are not known yet.
func leastForFinalists(cfg harness.Config) time.Duration {
	cfg.Variants = cfg.Variants[:min(len(cfg.Variants), usualFinalists)]
	return harness.LeastBudget(cfg)
}

// sampling adds up the budgets of the stages that take samples.
func (p *runPlan) sampling() (d time.Duration) {
	for _, cfg := range p.onStore {
		d += cfg.Budget
	}
	return d + p.workloads.Budget
}

// expected adds up the times of the stages. A stage exceeds its budget if its fewest samples take longer.
func (p *runPlan) expected(r *measured.Run) time.Duration {
	d := max(p.workloads.Budget, harness.LeastBudget(*p.workloads)+p.unbudgeted(p.workloads))
	for _, cfg := range p.onStore {
		if cfg == p.final {
			final := *cfg
			final.Variants = final.Variants[:min(len(final.Variants), usualFinalists)]
			d += max(p.reserved, p.finalTime(stats.Need(stats.DefaultConfidence))+p.unbudgeted(&final))
		} else if cfg == p.onStore[workStage] { // its budget is that of the finalists
			d += cfg.Budget
		} else {
			d += max(cfg.Budget, harness.LeastBudget(*cfg)+p.unbudgeted(cfg))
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
