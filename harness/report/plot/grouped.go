package plot

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"xidlab/internal/format"
)

// The grouped layout shows a dot plot of ratios in landscape format, as a table. It has a row for
// each category, a column for each variant, and the panels side by side. A cell has its ratio as a
// number, above a bar that starts at 1. The bar of an amount starts at the left of its cell.
const (
	groupedWidth = vg.Length(760) // unless the cells need more
	cellWidth    = vg.Length(36)  // at least
	cellHeight   = vg.Length(19)
	panelGap     = vg.Length(14)
	headLine     = vg.Length(14)
	headSlant    = math.Pi / 6 // of names that are wider than their columns
)

// A grid has the measures of the grouped layout.
type grid struct {
	labels, column vg.Length // widths
	head           vg.Length // the height of the panels' titles and the variants' names
	overhang       vg.Length // of a slanted name beyond the last column, or 0 if none is slanted
	width          vg.Length
}

func (c *Chart) grid() (g grid) {
	g.labels = words(labelSize, ink, false).Width(c.yLabel)
	for _, name := range c.categories {
		g.labels = max(g.labels, words(labelSize, ink, name == c.total).Width(name))
	}
	widest := vg.Length(0)
	for _, l := range c.panels[0].lines {
		widest = max(widest, words(labelSize, ink, false).Width(l.name))
	}
	columns, fixed := vg.Length(len(c.panels)*len(c.panels[0].lines)), g.labels+panelGap*vg.Length(len(c.panels))
	width := groupedWidth
	if c.slideDPI > 0 {
		width, _ = c.slideSize()
		width -= 2*margin + 1 // rounding must not make it too wide
	}
	g.column, g.head = (width-fixed)/columns, 2*headLine
	if widest+4 > g.column {
		sin, cos := math.Sincos(headSlant)
		g.overhang, g.head = max(widest*vg.Length(cos)-cellWidth/2, 1), g.head+widest*vg.Length(sin)
		g.column = max((width-fixed-g.overhang)/columns, cellWidth)
	}
	g.width = fixed + columns*g.column + g.overhang
	return g
}

func (c *Chart) groupedSize() (w, h vg.Length) {
	if c.bars != nil {
		return c.barsSize()
	}
	g := c.grid()
	return g.width, g.head + cellHeight*vg.Length(len(c.categories))
}

// cellScale returns the place of a value in a cell, and the place where the bars start. Both are shares of the
// cell's width. The scale covers all values, so no bar is cut.
func (c *Chart) cellScale() (share func(y float64) float64, start float64) {
	_, _, least, most := c.ranges()
	share = func(y float64) float64 { return math.Log(max(y, least)/least) / math.Log(most/least) }
	if rules := c.figure.rules; len(rules) == 1 && rules[0].at == 1 { // ratios, not amounts
		_, _, least, most = c.dataRange()
		least, most = min(least, 0.5), max(most, 2)
		return share, share(1)
	}
	if !c.figure.log {
		share = func(y float64) float64 { return y / most }
	}
	return share, 0
}

// drawGrouped draws all panels. in is nil for a file.
func (c *Chart) drawGrouped(dc draw.Canvas, in *inline) {
	if c.bars != nil {
		c.drawBars(dc, in)
		return
	}
	c = c.withShared()
	g := c.grid()
	rows := draw.Crop(dc, 0, -g.overhang, 0, -g.head)
	height := rows.Size().Y / vg.Length(len(c.categories))
	for i, name := range c.categories {
		top, pen := rows.Max.Y-height*vg.Length(i), draw.LineStyle{Color: hairline, Width: 0.6}
		if i == 0 || name == c.total {
			pen.Color = faint
		}
		dc.StrokeLine2(pen, rows.Min.X, top, rows.Max.X, top)
		style := words(labelSize, ink, name == c.total)
		style.YAlign = draw.YCenter
		dc.FillText(style, vg.Point{X: rows.Min.X, Y: top - height/2 + 1}, name)
	}
	dc.FillText(words(labelSize, faint, false), vg.Point{X: rows.Min.X, Y: rows.Max.Y + 3}, c.yLabel)
	left := rows.Min.X + g.labels
	for _, p := range c.panels {
		dc.StrokeLine2(draw.LineStyle{Color: faint, Width: 0.6}, left+panelGap/2, rows.Min.Y, left+panelGap/2, rows.Max.Y)
		left += panelGap
		if len(c.panels) > 1 {
			dc.FillText(words(axisSize, ink, true), vg.Point{X: left, Y: dc.Max.Y - headLine + 3}, p.title)
		}
		for _, l := range p.lines {
			column := rows
			column.Min.X, column.Max.X = left, left+g.column
			plotter{c, p, in}.column(column, l, g.overhang > 0)
			left += g.column
		}
	}
}

// column draws the cells of one variant, and its name above them.
func (pn plotter) column(dc draw.Canvas, l line, slanted bool) {
	c, pens, middle := pn.chart, pn.pens(l), dc.Center().X
	style := words(labelSize, pens.label, false)
	style.XAlign = draw.XCenter
	name := style
	if slanted {
		name.XAlign, name.Rotation = draw.XLeft, headSlant
	}
	dc.FillText(name, vg.Point{X: middle, Y: dc.Max.Y + 3}, l.name)

	share, origin := c.cellScale()
	across := func(share float64) vg.Length { return dc.Min.X + 2 + (dc.Size().X-4)*vg.Length(share) }
	toX := func(y float64) vg.Length { return across(share(y)) }
	start, height := across(origin), dc.Size().Y/vg.Length(len(c.categories))
	toY := func(pt point) vg.Length { return dc.Max.Y - height*vg.Length(pt.x+0.5) - 5 }
	// Each kind of stroke has its own loop, because a page merges consecutive paths of one style.
	for _, pt := range l.points {
		dc.StrokeLine2(draw.LineStyle{Color: pens.series, Width: 4}, start, toY(pt), toX(pt.y), toY(pt))
	}
	for _, pt := range l.points {
		if pt.hollow {
			dc.StrokeLine2(draw.LineStyle{Color: pens.hollow, Width: 2.4}, start, toY(pt), toX(pt.y), toY(pt))
		}
	}
	for _, pt := range l.points {
		dc.StrokeLine2(draw.LineStyle{Color: pens.label, Width: 0.7}, toX(pt.lo), toY(pt), toX(pt.hi), toY(pt))
	}
	for _, pt := range l.points {
		dc.StrokeLine2(draw.LineStyle{Color: pens.leader, Width: 0.6}, start, toY(pt)-3, start, toY(pt)+3)
	}
	for _, pt := range l.points {
		text := format.Fixed(pt.y, min(max(1-int(math.Floor(math.Log10(pt.y))), 0), 4))
		if pt.hollow {
			text = "?" + text
		}
		dc.FillText(style, vg.Point{X: middle, Y: toY(pt) + 3.5}, text)
		pn.in.mark(vg.Point{X: middle, Y: toY(pt) + 5}, c, pn.panel, l, pt)
	}
}
