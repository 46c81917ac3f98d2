// Package rank compares variants by paired samples. Package verdict decides by these comparisons.
//
// A run samples all variants of a case next to each other, in rounds. A speed-up is the median of
// the ratios within a round, so a drift of the machine cancels.
package rank

import (
	"maps"
	"math"
	"slices"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Margin is the difference in throughput up to which two variants tie.
const Margin = 0.05

// A Series is a variant's throughput in each round, or nil if it was not measured.
type Series []float64

// Ratios returns s divided by other, for each round that both have.
func (s Series) Ratios(other Series) Series {
	ratios := make(Series, min(len(s), len(other)))
	for i := range ratios {
		ratios[i] = s[i] / other[i]
	}
	return ratios
}

// Over returns the speed-up of s over other. Its N is 0 if they share no round.
func (s Series) Over(other Series) stats.Summary {
	if ratios := s.Ratios(other); len(ratios) > 0 {
		return stats.Summarize(ratios)
	}
	return stats.Summary{}
}

// Mean is the geometric mean of the parts. It has as many rounds as the shortest part. A longer
// part contributes the means of consecutive samples, so every sample counts and pairs stay together.
func Mean(parts []Series) Series {
	rounds := math.MaxInt
	for _, p := range parts {
		rounds = min(rounds, len(p))
	}
	if len(parts) == 0 || rounds == 0 {
		return nil
	}
	m := make(Series, rounds)
	for i := range m {
		for _, p := range parts {
			block := p[i*len(p)/rounds : (i+1)*len(p)/rounds]
			for _, x := range block {
				m[i] += math.Log(x) / float64(len(block)*len(parts))
			}
		}
		m[i] = math.Exp(m[i])
	}
	return m
}

// Overall is a variant's [Mean] over the cases. All cases of one workload, such as txn-snapshot,
// together count once. The mean is unreliable if at least half of the cases are.
func Overall(cases []Case, variant string) Entry {
	families, unreliable := map[string][]Series{}, 0
	for _, c := range cases {
		e := c.Entries[variant]
		families[c.Row.Workload] = append(families[c.Row.Workload], e.Rates)
		if e.Unreliable {
			unreliable++
		}
	}
	var means []Series
	for _, name := range slices.Sorted(maps.Keys(families)) {
		means = append(means, Mean(families[name]))
	}
	return Entry{Rates: Mean(means), Unreliable: unreliable > 0 && 2*unreliable >= len(cases)}
}

// BestRival returns the fastest variant of a run whose design differs from that of variant, or "".
func BestRival(run *measured.Run, variant string, rates func(variant string) Series) (rival string) {
	lowest, family := math.Inf(1), run.Designs.Family(variant)
	for _, other := range run.Variants() {
		if r := rates(variant).Over(rates(other)); r.N > 0 && r.Median < lowest &&
			run.Designs.Family(other) != family {
			rival, lowest = other, r.Median
		}
	}
	return rival
}
