package experiment

import (
	"context"
	"math"
	"slices"

	"github.com/google/pprof/profile"
)

// mayBeRounding reports whether two samples fail only by counts that rose by one. Package testing
// rounds down, so it prints 9.999 and 10.001 as 9 and 10.
//
// Equal B/op rules that out. The runtime may pack one more small object into a block that it has
// allocated anyway, and a profile would not show that object.
func mayBeRounding(samples [2][]Slice, tolerance float64) (may bool) {
	for _, c := range counts {
		e, _ := c.compare(samples, tolerance)
		if e.fails() && e.B-e.A > 1 || c.unit == "B/op" && e.A == e.B {
			return false
		}
		may = may || e.fails()
	}
	return may
}

// onlyRounding records every allocation of both sides in a profile, and reports whether the true
// counts are within the tolerance. The sample is one of the working tree.
func (e *Experiment) onlyRounding(ctx context.Context, b *Subject, work Slice) bool {
	profiles, err := e.takeProfiles(ctx, b, profilePlan{kind: "mem", args: []string{"-test.memprofilerate=1"}, iterations: b.Iterations, runs: 1})
	if err != nil {
		return false // the printed counts decide
	}
	change := func(sampleType string) float64 {
		var sums [2]int64
		for side, p := range profiles {
			at := slices.IndexFunc(p.SampleType, func(t *profile.ValueType) bool { return t.Type == sampleType })
			for _, s := range p.Sample {
				sums[side] += s.Value[at]
			}
		}
		return math.Abs(float64(sums[B]-sums[A])) / float64(b.Iterations)
	}
	const oneTinyObject = 0.05 // the profile counts up to 16 of them as one
	return change("alloc_objects") < min(e.AllocTolerance*max(work.Allocs, 1), oneTinyObject) && change("alloc_space") < e.AllocTolerance*work.Bytes
}
