package measure

import (
	"cmp"
	"time"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// These estimates serve only the announced duration.
const (
	rowSetup, activeSetup = 1080 * time.Nanosecond, 700 * time.Nanosecond // in each sample

	// The commits that no budget limits: in the check, around an endurance run, and in each sample for each worker.
	checkCommits, enduranceCommits, sampleCommits = 6_000, 30_000, 16
)

// unbudgeted returns how long the fewest samples of cfg take beyond [sample.LeastBudget], because of a large setup or
// of commits that wait. It assumes that such commits do not overlap.
func (p *plan) unbudgeted(cfg *sample.Config) (d time.Duration) {
	rounds := cmp.Or(cfg.Slices, cfg.MinRounds, stats.Need(stats.DefaultConfidence))
	samples := time.Duration(rounds + min(rounds, 3)*(len(cfg.Modes)-1))
	for _, l := range cfg.Loads {
		threads := cfg.Threads
		if store, ok := l.(*oltp.Load); ok && store.FixedWorkers() > 0 {
			threads = []int{store.FixedWorkers()}
		}
		for _, v := range cfg.Variants {
			for _, n := range threads {
				if cfg.Wanted == nil || cfg.Wanted(v.Name, l.Name(), n) {
					d += samples * (largeSetup(l) + time.Duration(n)*sampleCommits*p.waits[v.Name])
				}
			}
		}
	}
	return d
}

// largeSetup returns what the parameters of l add to the setup of the default workloads.
func largeSetup(l workload.Load) time.Duration {
	const mostActive = 4096
	beyond := func(key string, usual float64) time.Duration {
		_, text := parameter.Cut(l.Name(), key)
		n, _ := parameter.Number(text)
		return time.Duration(max(n-usual, 0))
	}
	return beyond("rows", oltp.DefaultRows)*rowSetup + beyond("active", mostActive)*activeSetup
}

// overrunNotes warns if the parameters make the samples take far longer than their budget.
func (p *plan) overrunNotes() []string {
	var extra time.Duration
	for _, st := range p.stages {
		extra += p.unbudgeted(st.Config)
	}
	if extra < max(2*p.sampling(), 10*time.Second) {
		return nil
	}
	return []string{"a large setup or slow commits make the samples take far longer than -duration: " +
		"lower the parameters, or take fewer samples with -slices, -threads or -variant"}
}
