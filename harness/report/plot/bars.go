package plot

import (
	"cmp"
	"math"

	"xidlab/internal/format"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The bar layout has a row for each variant, a column for each category, and the panels below each other. All bars
// share a scale. A barLayout has its measures.
type barLayout struct {
	width, row, text vg.Length
	value            vg.Length // room for the number after a bar
}

var (
	largeBars  = &barLayout{width: 680, row: 24, text: 13, value: 62} // for one panel on a slide
	pageBars   = &barLayout{width: 900, row: 17, text: 11, value: 54} // for the same on a page
	phoneBars  = &barLayout{width: inlineWidth - 4, row: 13, text: 9.5, value: 46}
	reviewBars = &barLayout{row: 15, text: 10.5, value: 44} // for a slide of the review, or a part of one
	smallBars  = &barLayout{width: groupedWidth, row: 14, text: 10, value: 42}
)

const tallestRow = vg.Length(48)

// logBars reports whether the bars start at 1 on a log scale. They start at 0 on a linear scale as long as that
// leaves the bar of 1 legible. The scorecard's figure is always linear, or its losers would have the longest bars.
func (c *Chart) logBars() bool {
	_, _, _, most := c.dataRange()
	return c.figure.log && most > 10
}

func (c *Chart) barsSize() (w, h vg.Length) {
	column := 2 * c.bars.value
	for _, name := range c.categories {
		column = max(column, vg.Length(c.barHeads())*words(c.bars.text, ink, true).Width(name)+c.bars.text)
	}
	return max(c.bars.width, c.barLabelsWidth()+column*vg.Length(len(c.categories))), c.bars.row * c.barRows()
}

// barRows counts the rows, with the head of each panel and an empty row between two panels.
func (c *Chart) barRows() vg.Length {
	return vg.Length(len(c.panels)*(len(c.panels[0].lines)+1+c.barHeads()) - 1)
}

// barHeads is the number of rows in the head of a panel. The chart's title explains a single column.
func (c *Chart) barHeads() int { return min(len(c.panels)*len(c.categories)-1, 1) }

// inLayout returns c with other measures of its bars.
func (c *Chart) inLayout(bars *barLayout) *Chart {
	other := *c
	other.bars = bars
	return &other
}

func (c *Chart) barLabelsWidth() (w vg.Length) {
	for _, p := range c.panels {
		w = max(w, words(c.bars.text, ink, true).Width(p.title))
		for _, l := range p.lines {
			w = max(w, words(c.bars.text, ink, false).Width(barLabel(l)))
		}
	}
	return w + c.bars.text
}

func barLabel(l line) string {
	if len(l.points) > 0 && l.points[0].note != "" {
		return l.name + " (" + l.points[0].note + ")"
	}
	return l.name
}

func (c *Chart) drawBars(dc draw.Canvas, in *inline) {
	if c.stacked {
		c.drawStacked(dc, in)
		return
	}
	row := min(dc.Size().Y/c.barRows(), tallestRow)
	for _, p := range c.panels {
		dc.Min.Y = dc.Max.Y - row*vg.Length(len(p.lines)+c.barHeads())
		plotter{c, p, in}.bars(dc, row)
		dc.Max.Y = dc.Min.Y - row
	}
}

// bars draws one panel with rows of the given height.
func (pn plotter) bars(dc draw.Canvas, row vg.Length) {
	c := pn.chart
	style, head := words(c.bars.text, ink, false), words(c.bars.text, ink, true)
	style.YAlign, head.YAlign = draw.YCenter, draw.YCenter
	left := dc.Min.X + c.barLabelsWidth()
	_, _, least, most := c.dataRange()
	start, share := 0.0, func(y float64) float64 { return y / cmp.Or(most, 1) }
	if c.logBars() {
		start, share = 1, func(y float64) float64 { return math.Log(y/least) / math.Log(most/least) }
	}
	column := (dc.Max.X - left) / vg.Length(len(c.categories))
	toX := func(category, value float64) vg.Length {
		return left + column*vg.Length(category) + (column-c.bars.value)*vg.Length(share(value))
	}
	top := dc.Max.Y - row*vg.Length(c.barHeads())
	if c.barHeads() > 0 {
		dc.FillText(head, vg.Point{X: dc.Min.X, Y: dc.Max.Y - row/3}, pn.title)
		for i, name := range c.categories {
			dc.FillText(head, vg.Point{X: left + column*vg.Length(i), Y: dc.Max.Y - row/3}, name)
		}
	}
	for i := range c.categories {
		for _, r := range c.figure.rules {
			dc.StrokeLine2(ruleStyle, toX(float64(i), r.at), dc.Min.Y, toX(float64(i), r.at), top)
		}
	}
	for i, l := range pn.lines {
		pens, y := pn.pens(l), top-row*(vg.Length(i)+0.5)
		if l.grey {
			pens.series = pens.leader
		}
		style.Color = pens.label
		dc.FillText(style, vg.Point{X: dc.Min.X, Y: y + 2}, barLabel(l))
		for _, pt := range l.points {
			from, to := toX(pt.x, min(start, pt.y)), toX(pt.x, max(start, pt.y))
			dc.StrokeLine2(draw.LineStyle{Color: pens.series, Width: 0.65 * row}, from, y, to, y)
			if pt.hollow && to-from > 3 {
				dc.StrokeLine2(draw.LineStyle{Color: pens.hollow, Width: 0.65*row - 3}, from+1.5, y, to-1.5, y)
			}
			dc.StrokeLine2(draw.LineStyle{Color: pens.label, Width: 1.2}, toX(pt.x, pt.lo), y, toX(pt.x, pt.hi), y)
			if !pt.hollow && !l.grey { // legible on a dark bar
				lo, hi := max(from, toX(pt.x, pt.lo)), min(to, toX(pt.x, pt.hi))
				dc.StrokeLine2(draw.LineStyle{Color: pens.hollow, Width: 1.2}, lo, y, hi, y)
			}
			text, end := c.figure.text(pt.y), pt.hi
			if len(c.figure.rules) > 0 { // a ratio
				text, end = format.Factor(pt.y)+"×", max(pt.hi, 1)
			}
			dc.FillText(style, vg.Point{X: toX(pt.x, end) + 4, Y: y + 2}, text)
			pn.in.mark(vg.Point{X: toX(pt.x, pt.y), Y: y}, c, pn.panel, l, pt)
		}
	}
}
