package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
)

// A Gap says how far a variant falls behind the baseline. A mean over many usage patterns would hide that.
type Gap struct {
	Worst  *Figure // the lowest over the baseline in any case
	Halved int     // the cases in which the variant has less than half the baseline's throughput
	Cases  int     // that both have run
}

func (d *decider) findGaps() {
	if !slices.ContainsFunc(d.all, func(b rank.Case) bool { return b.Row.Facts.Pattern }) {
		return
	}
	for _, l := range Only(d.Standings, func(l *Line) bool { return l.Variant != d.Baseline }) {
		var gap Gap
		for _, b := range d.all {
			f := inCase(d.Run, b, l.Variant, d.Baseline)
			if f == nil {
				continue
			}
			if gap.Cases++; f.Median < 0.5 {
				gap.Halved++
			}
			if gap.Worst == nil || f.Median < gap.Worst.Median {
				gap.Worst = f
			}
		}
		if gap.Cases > 1 {
			d.Gaps = append(d.Gaps, gap)
		}
	}
}
