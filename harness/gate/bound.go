package gate

import (
	"fmt"
	"math"
	"slices"

	"xidlab/internal/format"
)

// upperBound returns the smallest slowdown that the test of a PASS rules out, in whole percent. It is
// infinite if there are too few values.
func upperBound(xs []float64) float64 {
	for i, x := range slices.Sorted(slices.Values(xs)) {
		if Evidence(i+1, len(xs)) >= sufficient {
			return max(math.Ceil(100*math.Expm1(x)), 0)
		}
	}
	return math.Inf(1)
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
			r.Notes = append(r.Notes, "first look, too brief for a verdict: "+percentOrFactor(e.Rule.Tally(look).Slowdown))
		}
		if len(xs) < leastBlocks {
			xs = look
		}
		if bound := upperBound(xs); math.IsInf(bound, 1) || r.Reason == noTime || r.Long.TimeDiffers || e.candidate(r.Benchmark).look.dependent() {
			unknown = append(unknown, r.Benchmark.String())
		} else {
			bounds, r.Notes = append(bounds, bound), append(r.Notes, fmt.Sprintf("not over %.0f %% slower", bound))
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
