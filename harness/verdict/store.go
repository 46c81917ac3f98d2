package verdict

import (
	"math"

	"xidlab/harness/internal/rank"
)

// readStoreStage computes the speed-ups in the single cases of the store stage, and their means.
func (d *decider) readStoreStage() {
	m := rank.New(d.Run.StoreRun())
	if m == nil || d.at != "" {
		return
	}
	for _, workers := range m.Ends() {
		cases := withSamples(m.Cases(workers))
		mean := func(variant string) rank.Entry { return rank.Overall(cases, variant) }
		for _, variant := range Only(Names(d.Lines), func(variant string) bool { return variant != m.Baseline }) {
			product := 1.0
			for _, b := range cases {
				if f := inCase(d.Run, b, variant, m.Baseline); f != nil {
					d.StoreCases, product = append(d.StoreCases, f), product*f.Median
				}
			}
			if f := newFigure(d.Run, variant, m.Baseline, mean(variant), mean(m.Baseline), cases...); f != nil && len(cases) > 1 {
				// The median of few rounds' means can lie outside the figures of the cases.
				f.Summary = recentred(f.Summary, math.Pow(product, 1/float64(len(cases))))
				d.StoreMeans = append(d.StoreMeans, f)
			}
		}
	}
}
