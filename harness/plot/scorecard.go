package plot

import "xidlab/internal/scorecard"

// speedups is the figure of a chart of throughput ratios.
func speedups(over string) figure {
	return figure{text: func(y float64) string { return plain(y) + "×" }, name: "speed-up over " + over, fixed: true, order: 1, rules: []rule{{1, over}}}
}

// scorecard draws the short table: each variant's deciding figure over that of the baseline. It needs two variants.
func (d *drawing) scorecard() []*Chart {
	card := d.card()
	if card == nil {
		return nil
	}
	c := &Chart{
		Name: "scorecard", title: "Speed-up over " + card.Baseline, subtitle: "throughput ratio; higher is better",
		yLabel: "speed-up over " + card.Baseline, grouped: true, bars: largeBars, figure: speedups(card.Baseline),
	}
	for _, s := range card.Standings() {
		pt := single(s.Speedup.Median, s.Speedup.Unreliable, "")
		if !s.Speedup.Short() {
			pt.lo, pt.hi = s.Speedup.Lo, s.Speedup.Hi
		}
		if s.Speedup.N > 0 {
			d.addBar(c, s, pt)
		}
	}
	if len(firstLines(c.panels)) < 2 {
		return nil
	}
	d.caption(c, "Whiskers: 95 % confidence interval, if there are enough samples. "+colourNote)
	c.caveat(card.Scope())
	return c.dotted("figure")
}

const colourNote = "Only the choice and your designs have a colour."

func (d *drawing) addBar(c *Chart, s scorecard.Standing, pt point) {
	if s.Objection() != "" {
		pt.note = s.Verdict()
	} else if d.run.Designs.Of(s.Variant).Models != "" {
		pt.note = "model"
	}
	c.dot("", c.figure.name, s.Variant, d.looks[s.Variant], pt)
	c.line("", s.Variant, d.looks[s.Variant]).grey = !s.Marked
}

// workCurve draws the speed-ups of the verdict against the added work, in one low panel.
func (d *drawing) workCurve() []*Chart {
	if d.card() == nil {
		return nil
	}
	w, cases := d.card().Curve()
	if len(w.Points) == 0 {
		return nil
	}
	w.About = "CPU time added to each transaction"
	c := &Chart{
		Name: "sweep-work-mean", title: "Speed-up by transaction time", yLabel: "over " + w.Baseline,
		figure: speedups(w.Baseline), low: true,
	}
	charts := d.fillSweeps(c, []scorecard.Sweep{w}, "paired samples", func(p scorecard.Point) (point, int) {
		return speedupPoint(p.OverBaseline)
	})
	c.subtitle = "throughput over that of " + w.Baseline + " (mean of " + cases + ")"
	return charts
}

func speedupPoint(x scorecard.Speedup) (pt point, samples int) {
	return point{y: x.Median, lo: x.Lo, hi: x.Hi, hollow: x.Unreliable}, x.N
}
