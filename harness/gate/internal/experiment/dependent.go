package experiment

import (
	"context"
	"maps"
	"slices"
)

const timeUnit = "ns/op"

// markDependent runs a benchmark alone whose look was always worse. If it is much better then, earlier
// benchmarks prepare its data, and its blocks miss the slowdown.
func (e *Experiment) markDependent(ctx context.Context, c *candidate) {
	c.look.dependentIn = e.dependentUnits(c, func() (Slice, error) {
		alone, err := e.lookRunner(B, []*candidate{c}, e.First[0]).sample(ctx, c.Benchmark, e.lookLength().String())
		return alone.Slice, err
	})
}

// dependentUnits returns the units in which the working tree's look is worse than both the base's look and the working
// tree's samples alone. One unit must be worse throughout, because some unit of a pair is often worse by chance.
func (e *Experiment) dependentUnits(c *candidate, sampleAlone func() (Slice, error)) []string {
	if len(c.look.pairs) < leastPairs {
		return nil
	}
	pairs := slices.Clone(c.look.pairs)
	units := e.worseUnits(c.Benchmark, pairs, 2*e.Rule.Threshold)
	for i := 0; i < leastPairs && len(units) > 0; i++ {
		alone, err := sampleAlone()
		if err != nil {
			return nil
		}
		for j := range pairs {
			pairs[j][A] = alone
		}
		worse := e.worseUnits(c.Benchmark, pairs, beyondNoise)
		units = slices.DeleteFunc(units, func(unit string) bool { return !slices.Contains(worse, unit) })
	}
	return units
}

// worseUnits returns the units in which the second sample of every pair is worse. The time and the judged metrics must
// exceed the limit. Allocations vary in short samples, so every second sample must exceed every first one.
func (e *Experiment) worseUnits(b Benchmark, pairs [][2]Slice, limit float64) (units []string) {
	if !slices.ContainsFunc(pairs, func(p [2]Slice) bool { return timeRatio(p) <= 1+limit }) {
		units = append(units, timeUnit)
	}
	var sides [2][]Slice
	for _, p := range pairs {
		sides[A], sides[B] = append(sides[A], p[A]), append(sides[B], p[B])
	}
	for _, c := range counts {
		if change, _ := c.compare(sides, e.AllocTolerance); change.fails() {
			units = append(units, c.unit)
		}
	}
	judged := e.judgedUnits(b, pairs[0][A])
	for _, name := range slices.Sorted(maps.Keys(judged)) {
		if !slices.ContainsFunc(pairs, func(p [2]Slice) bool {
			value, reported := p[B].custom()[name]
			return reported && judged[name].worsening(p[A].custom()[name], value) <= 1+limit
		}) {
			units = append(units, name)
		}
	}
	return units
}

// withDependence makes the PASS of a benchmark that depends on earlier ones INCONCLUSIVE.
func (e *Experiment) withDependence(r Report) Report {
	l := e.candidate(r.Benchmark).look
	if r.Verdict != Pass || !l.dependent() {
		return r
	}
	what := "in " + l.dependentIn[0]
	if l.dependentIn[0] == timeUnit {
		xs, _ := e.looked(r.Benchmark)
		what = "time " + percentOrFactor(e.Rule.Tally(xs).Slowdown)
	}
	r.Verdict, r.causes = Inconclusive, nil
	r.Reason = "it passes alone, but is worse after the earlier benchmarks (" + what + "): let it prepare its own data"
	return r
}
