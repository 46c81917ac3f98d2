package gate

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// A screen is the short measurement of a benchmark whose binaries are equal.
//
// Equal binaries can still differ in speed, through any file or tool that they use. The gate does not
// track those. It takes pairs of short samples, one of each side, in alternating order.
//
// The time and each judged metric have a lead: the number of pairs in which the working tree is worse
// by less than the threshold, minus the number of other pairs. The sides agree when every lead
// reaches agreeingLead, and differ when one falls to differingLead. If a real slowdown exceeds the
// threshold in a share q of the pairs, it passes with a probability below ((1-q)/q)^agreeingLead.
// That is one in a thousand for q = 0.8. Slow benchmarks need only leastLead, which gives one in 16.
type screen struct {
	rule      Rule
	tolerance float64       // [Options.AllocTolerance]
	slice     time.Duration // [Options.Slice]
	share     time.Duration // of the budget; after it, the majority of at least leastLead pairs decides
	units     func(base Slice) map[string]Unit

	samples [2][]Slice
	spent   time.Duration
}

const (
	agreeingLead, leastLead, differingLead = 5, 2, -7

	mostPairs   = 60
	slowScreen  = 12   // the slices after which leastLead is enough
	grossSaving = 0.25 // a working tree that saves this share of the time is not identical either
)

// run samples until it can report whether the sides agree.
func (s *screen) run(run [2]sampler) (agree bool, err error) {
	// Either side may be the slower one, by any factor. The last step is the first pair.
	var n int
	if _, err := ramp(func(count int) (measurement, error) {
		n, s.samples = count, [2][]Slice{}
		return s.addPair(run, n)
	}, s.slice/4, mostIterations); err != nil && err != errNoTime {
		return false, err
	}
	for {
		_, err := s.addPair(run, n)
		pairs := len(s.samples[A])
		if err != nil && (err != errTimeUp || pairs < leastLead) {
			return false, err
		}
		last := err != nil || s.spent >= s.share || pairs == mostPairs
		need := agreeingLead
		if last {
			need = 1
		} else if s.spent >= slowScreen*s.slice {
			need = leastLead
		}
		lead, allocates := s.lead(), s.allocationsDiffer()
		switch {
		case lead >= need && !allocates:
			return median(s.ratios(timeOf)) > 1-grossSaving, nil
		case last, lead <= differingLead, allocates && pairs >= exactBlocks:
			return false, nil
		}
	}
}

// addPair samples both sides, and returns the slower sample.
func (s *screen) addPair(run [2]sampler, n int) (slower measurement, err error) {
	var pair [2]measurement
	for i := range pair {
		side := (i + len(s.samples[A])) % 2
		if pair[side], err = run[side](n); err != nil && err != errNoTime {
			return slower, err
		}
		s.spent += pair[side].wall
	}
	for side, m := range pair {
		s.samples[side] = append(s.samples[side], m.Slice)
	}
	return slices.MaxFunc(pair[:], func(x, y measurement) int { return cmp.Compare(x.Nanoseconds, y.Nanoseconds) }), nil
}

// timeOf takes two samples without a time as equal. Their allocations and metrics still count.
func timeOf(a, b Slice) float64 {
	return max(b.Nanoseconds, leastNanos) / max(a.Nanoseconds, leastNanos)
}

// ratios returns for each pair the factor by which the working tree is worse.
func (s *screen) ratios(worse func(a, b Slice) float64) (all []float64) {
	for i, a := range s.samples[A] {
		all = append(all, worse(a, s.samples[B][i]))
	}
	return all
}

// lead returns the smallest lead of the time and the judged metrics.
func (s *screen) lead() int {
	lead := func(worse func(a, b Slice) float64) (n int) {
		for _, ratio := range s.ratios(worse) {
			if ratio < 1+s.rule.Threshold {
				n++
			} else {
				n--
			}
		}
		return n
	}
	least := lead(timeOf)
	for name, unit := range s.units(s.samples[A][0]) {
		least = min(least, lead(func(a, b Slice) float64 {
			value, reported := b.custom()[name]
			if !reported {
				return math.Inf(1)
			}
			return unit.worsening(a.custom()[name], value)
		}))
	}
	return least
}

// allocationsDiffer reports whether every sample of one side allocates more than every sample of the other.
func (s *screen) allocationsDiffer() bool {
	return slices.ContainsFunc(counts, func(c count) bool {
		more, _ := c.compare(s.samples, s.tolerance)
		less, _ := c.compare([2][]Slice{s.samples[B], s.samples[A]}, s.tolerance)
		return more.fails() || less.fails()
	})
}
