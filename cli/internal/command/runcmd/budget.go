package runcmd

import (
	"time"

	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/harness/stats"
)

// The final is planned for so many variants and rounds.
const usualFinalists, finalRounds = 5, 24

// fitBudgets divides the time of a default run in the order of importance. The final gets its time first, and then
// the store gets what its fewest samples need. The workloads get as many rounds as fit in the rest. If not even one
// does, the final gives up to half of its time.
func (p *runPlan) fitBudgets() {
	main, total := p.workloads, p.sampling()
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
	for n := stats.Need(stats.DefaultConfidence); n > 0 && harness.LeastBudget(*main) > main.Budget; n-- {
		main.MinRounds = n
	}
	if lack := harness.LeastBudget(*main) - main.Budget; lack > 0 && p.final != nil { // only on the largest machines
		lack = min(lack, p.reserved/2)
		p.reserved, p.final.Budget, main.Budget = p.reserved-lack, p.reserved-lack, main.Budget+lack
	}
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
func (p *runPlan) expected(r *result.Run) time.Duration {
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
