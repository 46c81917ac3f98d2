package plot

import (
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/scorecard"
)

const (
	bestOther = "the best other design"
	oneDesign = "The epoch variants count as one design."
)

// speedups is the figure of a chart of throughput ratios.
func speedups(over string) figure {
	return figure{text: func(y float64) string { return plain(y) + "×" }, name: "speed-up over " + over, fixed: true, order: 1, rules: []rule{{1, over}}}
}

// scorecard draws each variant's speed-up over the best other design. It needs two variants, and
// uses the baseline if all are of one design.
func (d *drawing) scorecard() []*Chart {
	card := scorecard.New(d.run, nil)
	if card == nil {
		return nil
	}
	over, rival := bestOther, card.BestRival
	if !slices.ContainsFunc(card.Lines, func(l *scorecard.Line) bool {
		return !l.Failed && l.Family != d.run.AboutVariant(card.Baseline).Family
	}) {
		over, rival = card.Baseline, func(*scorecard.Line, scorecard.Setting) *scorecard.Line { return card.Line(card.Baseline) }
	}
	c := &Chart{
		Name: "scorecard", title: "Speed-up over " + over, subtitle: "throughput ratio; higher is better",
		yLabel: "speed-up over " + over, grouped: true, bars: largeBars, figure: speedups(over),
	}
	for s := range scorecard.Settings {
		for _, l := range card.Lines {
			other := rival(l, s)
			if other == nil || s == scorecard.Store && card.Swept() {
				continue
			}
			x := l.Over(other, s)
			pt := single(x.Median, l.Speedups[s].Unreliable || other.Speedups[s].Unreliable, "")
			if !x.Short() {
				pt.lo, pt.hi = x.Lo, x.Hi
			}
			if l.Objection() != "" {
				pt.note = l.Verdict()
			}
			if x.N > 0 {
				c.dot("", s.Phrase(), l.Variant, d.looks[l.Variant], pt)
			}
		}
	}
	if len(firstLines(c.panels)) < 2 {
		return nil
	}
	d.caption(c, "Whiskers: 95 % confidence interval, if there are enough samples.")
	if over == bestOther {
		c.caveat(oneDesign + absentRivals(card))
	}
	c.caveat(card.Method())
	return c.dotted("setting")
}

// absentRivals names the variants that a measured setting lacks, because the best other design may be among them.
func absentRivals(card *scorecard.Card) (sentences string) {
	for s := range scorecard.Settings {
		var absent []string
		measured := false
		for _, l := range card.Lines {
			if l.Speedups[s].N > 0 {
				measured = true
			} else if !l.Failed {
				absent = append(absent, l.Variant)
			}
		}
		if measured && len(absent) > 0 {
			sentences += ` The group "` + s.Phrase() + `" lacks ` + format.List(absent, "and") + "."
		}
	}
	return sentences
}
