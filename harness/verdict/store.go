package verdict

import (
	"math"
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
)

// readStoreStage computes the speed-ups in the single cases of the store stage, and their means.
//
// As in the ranking, a finalist has the figures of the final. Each figure is a quotient of two ratios to the baseline
// of the final, so a baseline that was no finalist only divides all figures alike.
func (d *decider) readStoreStage() {
	m := rank.New(d.Run.StoreRun())
	if m == nil || d.at != "" {
		return
	}
	base, level := d.Line(m.Baseline), d.Line(m.Baseline)
	if d.final != nil {
		level = d.Line(rank.New(FinalCases(d.Run)).Baseline)
	}
	for _, workers := range m.Ends() {
		cases := withSamples(m.Cases(workers))
		for _, l := range Only(d.Lines, func(l *Line) bool { return l != base }) {
			product := 1.0
			for _, b := range cases {
				f, a, divisor := d.inStore(l, base, b), d.inStore(l, level, b), d.inStore(base, level, b)
				if f == nil {
					continue
				} else if a != nil && divisor != nil {
					f.Summary = recentred(f.Summary, a.Median/divisor.Median)
				}
				d.StoreCases, product = append(d.StoreCases, f), product*f.Median
			}
			if f := d.inStore(l, base, cases...); f != nil && len(cases) > 1 {
				// The median of few rounds' means can lie outside the figures of the cases.
				f.Summary = recentred(f.Summary, math.Pow(product, 1/float64(len(cases))))
				d.StoreMeans = append(d.StoreMeans, f)
			}
		}
	}
}

// inStore compares two variants in some cases of the store stage. It uses the final if both have run that.
func (d *decider) inStore(l, other *Line, cases ...rank.Case) *Figure {
	if staged := scopeOf(d.Run, cases...).Cases; l.InFinal() && other.InFinal() {
		cases = Only(d.final, func(b rank.Case) bool {
			return slices.ContainsFunc(staged, func(row *measured.Row) bool {
				return row.Threads == b.Row.Threads && row.FullName() == b.Row.FullName()
			})
		})
	}
	a, b := rank.Overall(cases, l.Variant, math.MaxInt), rank.Overall(cases, other.Variant, math.MaxInt)
	return newFigure(d.Run, l.Variant, other.Variant, a, b, cases...)
}
