package gate

import (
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
// by less than the threshold, minus the number of other pairs. A quantity agrees when its lead
// reaches the number of pairs that fit into screenSlices, kept between leastLead and mostLead. If a
// real slowdown exceeds the threshold in a share q of the pairs, it reaches a lead of n with a
// probability below ((1-q)/q)^n. For q = 0.8 that is 1/16 with leastLead, and 1/4096 with mostLead.
// A noisy quantity also agrees when it reaches mostLead against a threshold that its noise has
// raised, at most threefold.
//
// The sides differ when the pairs would FAIL by [Rule.Judge], so noise alone rarely starts a full
// measurement.
type screen struct {
	rule      Rule
	tolerance float64       // [Options.AllocTolerance]
	slice     time.Duration // [Options.Slice]
	share     time.Duration // the time after which it takes no more pairs
	units     func(base Slice) map[string]Unit

	samples         [2][]Slice
	spent, pairCost time.Duration // of all pairs, and of the last
}

const (
	leastLead, mostLead = 2, 6

	clearPairs, noisyPairs, mostPairs = 7, 20, 200

	samplesPerSlice = 6    // a screen's samples are that much shorter than those of a block
	screenSlices    = 8    // the intended duration of a screen
	grossSaving     = 0.25 // a working tree that always saves this share of the time is not identical either
)

// run samples until it can report whether the sides agree.
func (s *screen) run(run [2]sampler) (agree bool, err error) {
	n, err := s.iterations(run)
	if err != nil {
		return false, err
	}
	for {
		_, err := s.addPair(run, n)
		pairs := len(s.samples[A])
		if err != nil && (err != errTimeUp || pairs < leastLead) {
			return false, err
		}
		if pairs < leastLead {
			continue
		}
		last := err != nil || s.spent >= s.share || pairs == mostPairs
		var verdicts []Verdict
		for _, worse := range s.quantities() {
			verdicts = append(verdicts, s.judge(s.logRatios(worse), last))
		}
		switch apart := s.alwaysApart(); {
		case slices.Contains(verdicts, Fail), apart && (last || pairs >= clearPairs):
			return false, nil
		case !apart && !slices.Contains(verdicts, Undecided):
			return true, nil
		}
	}
}

// iterations returns the count of a sample. Either side may be the slower one by any factor, so a pair
// of single iterations chooses the side that is calibrated. A slow benchmark keeps that pair.
func (s *screen) iterations(run [2]sampler) (int, error) {
	pair, err := s.addPair(run, 1)
	if err != nil {
		return 0, err
	}
	slower, tried := A, 1
	if pair[B].Nanoseconds > pair[A].Nanoseconds {
		slower = B
	}
	// A longer sample varies less, and costs little more if the process is slow to start.
	startup := pair[slower].wall - time.Duration(pair[slower].Nanoseconds)
	length := min(max(s.slice/samplesPerSlice, startup/2), s.slice)
	n, err := ramp(func(count int) (measurement, error) {
		if tried = count; count == 1 {
			return pair[slower], nil
		}
		return run[slower](count)
	}, length, mostIterations)
	if err == errNoTime {
		n, err = tried, nil
	}
	if n != 1 {
		s.samples = [2][]Slice{}
	}
	return n, err
}

// judge returns Pass if the pairs agree in one quantity. It decides if no more pairs will be taken.
func (s *screen) judge(xs []float64, last bool) Verdict {
	leadBelow := func(limit float64) (lead int) {
		for _, x := range xs {
			if x < math.Log1p(limit) {
				lead++
			} else {
				lead--
			}
		}
		return lead
	}
	t, lead := s.rule.Tally(xs), leadBelow(s.rule.Threshold)
	need := int(min(max(screenSlices*s.slice/max(s.pairCost, 1), leastLead), mostLead))
	noise := min(medianDeviation(xs), 2*s.rule.Threshold)
	switch {
	case lead >= need, leadBelow(s.rule.Threshold+noise) >= mostLead, last && lead > 0:
		return Pass
	case s.rule.Judge(t) == Fail:
		return Fail
	case need == leastLead && t.N >= clearPairs && t.Tolerant == 0: // further slow pairs would use up the budget
		return Fail
	case !last:
		return Undecided
	case t.N >= noisyPairs && t.ForFail < sufficient && t.Slowdown < 2*s.rule.Threshold: // identity excuses noise
		return Pass
	}
	return Fail
}

// medianDeviation returns the median distance from the median, which outliers do not raise.
func medianDeviation(xs []float64) float64 {
	middle, distances := median(xs), make([]float64, len(xs))
	for i, x := range xs {
		distances[i] = math.Abs(x - middle)
	}
	return median(distances)
}

// addPair samples both sides.
func (s *screen) addPair(run [2]sampler, n int) (pair [2]measurement, err error) {
	for i := range pair {
		side := (i + len(s.samples[A])) % 2
		if pair[side], err = run[side](n); err != nil && err != errNoTime {
			return pair, err
		}
	}
	s.pairCost = pair[A].wall + pair[B].wall
	s.spent += s.pairCost
	for side, m := range pair {
		s.samples[side] = append(s.samples[side], m.Slice)
	}
	return pair, nil
}

// timeOf takes two samples without a time as equal. Their allocations and metrics still count.
func timeOf(a, b Slice) float64 {
	return max(b.Nanoseconds, leastNanos) / max(a.Nanoseconds, leastNanos)
}

// A quantity returns the factor by which the working tree's sample is worse than the base's.
type quantity func(a, b Slice) float64

// quantities returns the time and the judged metrics.
func (s *screen) quantities() []quantity {
	all := []quantity{timeOf}
	for name, unit := range s.units(s.samples[A][0]) {
		all = append(all, func(a, b Slice) float64 {
			value, reported := b.custom()[name]
			if !reported {
				return math.MaxFloat32
			}
			return unit.worsening(a.custom()[name], value)
		})
	}
	return all
}

// logRatios returns the logarithm of a quantity in each pair, like [Block.X].
func (s *screen) logRatios(worse quantity) (xs []float64) {
	for i, a := range s.samples[A] {
		xs = append(xs, math.Log(worse(a, s.samples[B][i])))
	}
	return xs
}

// alwaysApart reports whether every sample of one side allocates more than every sample of the other,
// or the working tree is much faster in every pair.
func (s *screen) alwaysApart() bool {
	return slices.Max(s.logRatios(timeOf)) < math.Log1p(-grossSaving) || slices.ContainsFunc(counts, func(c count) bool {
		more, _ := c.compare(s.samples, s.tolerance)
		less, _ := c.compare([2][]Slice{s.samples[B], s.samples[A]}, s.tolerance)
		return more.fails() || less.fails()
	})
}
