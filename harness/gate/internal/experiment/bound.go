package experiment

import (
	"fmt"
	"math"
	"slices"

	"xidlab/internal/format"
)

// interval returns the slowdowns that the test of a PASS rules out, in both directions. That test is valid whenever the
// run stops. With fewer than leastBlocks values it rules out none, and the result is their range.
func interval(xs []float64) [2]float64 {
	xs = slices.Sorted(slices.Values(xs))
	k := len(xs) / 2
	for k < len(xs)-1 && Evidence(k+1, len(xs)) < sufficient {
		k++
	}
	return [2]float64{math.Expm1(xs[len(xs)-1-k]), math.Expm1(xs[k])}
}

// upperBound returns the upper end of the interval in whole percent. It is infinite if there are too few values.
func upperBound(xs []float64) float64 {
	if len(xs) < leastBlocks {
		return math.Inf(1)
	}
	return max(math.Ceil(100*interval(xs)[1]), 0)
}

// noteRuledOut says how much slower the inconclusive benchmarks can be, in each row and for the run.
func (e *Experiment) noteRuledOut(s *State, reports []Report) {
	blocks := map[Benchmark][]Block{}
	for _, b := range s.Subjects {
		blocks[b.Benchmark] = b.First
	}
	var bounds []float64
	var unknown []string
	for i := range reports {
		r := &reports[i]
		if r.Verdict != Inconclusive || r.Accepted {
			continue
		}
		look, _ := e.looked(r.Benchmark)
		xs := new(Report).clean(blocks[r.Benchmark])
		if len(xs) == 0 && len(look) > 0 {
			note := "first look, too brief for a verdict: " + percentOrFactor(e.Rule.Tally(look).Slowdown)
			if r.Notes = append(r.Notes, note); e.looksWorse(r.Benchmark, nil) < clearlyWorse {
				r.minor = append(r.minor, note)
			} else {
				r.glance = e.Rule.Tally(look).Slowdown
			}
		}
		if len(xs) < leastBlocks {
			xs = look
		}
		if bound := upperBound(xs); math.IsInf(bound, 1) || r.Reason == noTime || r.Long.TimeDiffers ||
			r.turns || e.candidate(r.Benchmark).look.dependent() {
			unknown = append(unknown, r.Benchmark.String())
		} else {
			note := fmt.Sprintf("not over %.0f %% slower", bound)
			bounds, r.Notes, r.minor = append(bounds, bound), append(r.Notes, note), append(r.minor, note)
		}
	}
	switch n := len(bounds); {
	case n > 0 && len(unknown) == 0:
		e.note(fmt.Sprintf("of %s, none is over %.0f %% slower in the samples so far", format.Plural(n, "inconclusive benchmark"), slices.Max(bounds)))
	case n > 0:
		e.note(fmt.Sprintf("the samples so far rule out a slowdown of over %.0f %% for %d of the %d inconclusive benchmarks", slices.Max(bounds), n, n+len(unknown)))
	}
	if len(unknown) > 0 {
		e.note("no slowdown is ruled out for " + format.First(unknown, 3))
	}
}
