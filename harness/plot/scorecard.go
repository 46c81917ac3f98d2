package plot

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"xidlab/harness/summary"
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
		yLabel: "speed-up over " + over, grouped: true, bars: true, figure: speedups(over),
	}
	for s := range scorecard.Settings {
		for _, l := range card.Lines {
			other := rival(l, s)
			if other == nil {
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
		c.caveat(oneDesign)
	}
	c.caveat(card.Method())
	return c.dotted("setting")
}

// The bar layout has a row for each variant and a column for each category. Its text is large
// enough for a slide.
const (
	barsWidth = vg.Length(680)
	barRow    = vg.Length(24)
	barText   = vg.Length(13)
	barValue  = vg.Length(56) // room for the number after a bar
)

func (c *Chart) barsSize() (w, h vg.Length) {
	return barsWidth, barRow * vg.Length(len(c.panels[0].lines)+1)
}

func barLabel(l line) string {
	if note := l.points[0].note; note != "" {
		return l.name + " (" + note + ")"
	}
	return l.name
}

func (c *Chart) drawBars(dc draw.Canvas, in *inline) {
	pn := plotter{c, c.panels[0], in}
	style, head := words(barText, ink, false), words(barText, ink, true)
	style.YAlign, head.YAlign = draw.YCenter, draw.YCenter
	left := dc.Min.X
	for _, l := range pn.lines {
		left = max(left, min(dc.Min.X+style.Width(barLabel(l))+barText, dc.Center().X))
	}
	_, _, _, most := c.dataRange()
	column, row := (dc.Max.X-left)/vg.Length(len(c.categories)), dc.Size().Y/vg.Length(len(pn.lines)+1)
	toX := func(category, value float64) vg.Length {
		return left + column*vg.Length(category) + (column-barValue)*vg.Length(value/most)
	}
	for i, name := range c.categories {
		dc.FillText(head, vg.Point{X: toX(float64(i), 0), Y: dc.Max.Y - row/3}, name)
		dc.StrokeLine2(ruleStyle, toX(float64(i), 1), dc.Min.Y, toX(float64(i), 1), dc.Max.Y-row)
	}
	for i, l := range pn.lines {
		pens, y := pn.pens(l), dc.Max.Y-row*(vg.Length(i)+1.5)
		style.Color = pens.label
		dc.FillText(style, vg.Point{X: dc.Min.X, Y: y + 2}, barLabel(l))
		for _, pt := range l.points {
			from, to := toX(pt.x, 0), toX(pt.x, pt.y)
			dc.StrokeLine2(draw.LineStyle{Color: pens.series, Width: 0.65 * row}, from, y, to, y)
			if pt.hollow && to-from > 3 {
				dc.StrokeLine2(draw.LineStyle{Color: pens.hollow, Width: 0.65*row - 3}, from+1.5, y, to-1.5, y)
			}
			dc.StrokeLine2(draw.LineStyle{Color: pens.label, Width: 1.2}, toX(pt.x, pt.lo), y, toX(pt.x, pt.hi), y)
			if !pt.hollow { // legible on a dark bar
				dc.StrokeLine2(draw.LineStyle{Color: pens.hollow, Width: 1.2}, toX(pt.x, pt.lo), y, to, y)
			}
			dc.FillText(style, vg.Point{X: toX(pt.x, max(pt.hi, 1)) + 4, Y: y + 2}, summary.Factor(pt.y)+"×")
			in.mark(vg.Point{X: to, Y: y}, c, pn.panel, l, pt)
		}
	}
}
