package summary

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/stats"
)

const clearGap = 0.25

// confidence returns that of one comparison in a single case, and in a geometric
// mean. Each of the two families gets half of the error rate.
func (s *Summary) confidence() (single, overall float64) {
	cases := 0
	for _, p := range s.Panels {
		cases += len(p.Cases)
	}
	pairs := max(len(s.Variants)*(len(s.Variants)-1)/2, 1)
	alpha := (1 - stats.DefaultConfidence) / 2 / float64(pairs)
	return 1 - alpha/float64(cases), 1 - alpha/float64(len(s.Panels))
}

// rank sets [Cell.Fastest].
func (s *Summary) rank() {
	single, overall := s.confidence()
	for _, p := range s.Panels {
		for _, c := range p.Cases {
			c.markFastest(func(a, b int) bool { return c.faster(a, b, single) })
		}
		p.Overall.markFastest(func(a, b int) bool { return s.fasterOverall(p, a, b, overall) })
	}
}

// faster reports whether variant a is shown to be faster than b in c.
func (c Case) faster(a, b int, confidence float64) bool {
	return c.Cells[a].rates.Beats(c.Cells[b].rates, confidence)
}

// fasterOverall reports whether variant a is shown to be faster than b overall. With too
// few rounds for an interval, a must lead in every round and win a sign test on
// the pairs of all workloads together.
func (s *Summary) fasterOverall(p Panel, a, b int, confidence float64) bool {
	rounds := p.Overall.Cells[a].rates.Ratios(p.Overall.Cells[b].rates)
	if len(rounds) == 0 || len(rounds) >= stats.Need(confidence) {
		return p.Overall.faster(a, b, confidence)
	}
	var pooledA, pooledB rank.Series
	for _, c := range p.common {
		x, y := c.Rates(s.Variants[a]), c.Rates(s.Variants[b])
		n := min(len(x), len(y))
		pooledA, pooledB = append(pooledA, x[:n]...), append(pooledB, y[:n]...)
	}
	return pooledA.Beats(pooledB, confidence) && slices.Min(rounds) > 1+rank.Margin
}

// markFastest marks the unbeaten variants, if any variant is beaten. With few samples
// a much slower variant can be unbeaten, so one whose own 95 % interval lies clearGap
// behind gets no mark. If such a gap has no interval, no variant does.
func (c Case) markFastest(faster func(a, b int) bool) {
	beaten := make([]bool, len(c.Cells))
	for a := range c.Cells {
		for b := range c.Cells {
			beaten[b] = beaten[b] || a != b && faster(a, b)
		}
	}
	if !slices.Contains(beaten, true) {
		return
	}
	for a := range c.Cells {
		for b := range c.Cells {
			if beaten[b] {
				continue
			}
			gap := c.Cells[a].rates.Over(c.Cells[b].rates)
			beaten[b] = gap.Lo > 1+clearGap
			if beaten[b] && gap.Short() {
				return
			}
		}
	}
	for v := range c.Cells {
		c.Cells[v].Fastest = !beaten[v] && len(c.Cells[v].rates) > 0
	}
}
