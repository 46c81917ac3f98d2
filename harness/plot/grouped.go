package plot

import (
	"math"
	"strings"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The grouped layout turns a dot plot into landscape format: a column for each
// category, the variants side by side in it, and the panels stacked. Its height does
// not grow with the number of variants or categories.
const (
	groupedAxis  = vg.Length(46) // room for the y axis
	groupedTitle = vg.Length(14) // room above each panel
	categorySize = vg.Length(8)
	categoryLine = vg.Length(9.5)
)

func (c *Chart) groupedSize() (w, h vg.Length) {
	if c.bars {
		return c.barsSize()
	}
	w = max(760, groupedAxis+42*vg.Length(len(c.categories)))
	_, labels := c.categoryLabels(w)
	return w, c.legendHeight(w) + max(190, 130*vg.Length(len(c.panels))) + labels
}

// categoryLabels breaks each category's name into lines that fit its column.
func (c *Chart) categoryLabels(width vg.Length) (labels [][]string, height vg.Length) {
	room := (width-groupedAxis)/vg.Length(len(c.categories)) - 2
	for _, name := range c.categories {
		style := words(categorySize, ink, name == c.total)
		var lines []string
		for part := range strings.SplitSeq(name, "/") {
			line := ""
			for _, r := range part {
				if line != "" && style.Width(line+string(r)) > room {
					cut := strings.LastIndexAny(line, "-= ") + 1
					if cut == 0 {
						cut = len(line)
					}
					lines, line = append(lines, strings.TrimSpace(line[:cut])), line[cut:]
				}
				line += string(r)
			}
			lines = append(lines, line)
		}
		labels = append(labels, lines)
		height = max(height, categoryLine*vg.Length(len(lines))+5)
	}
	return labels, height
}

// drawGrouped draws the legend and all panels. in is nil for a file.
func (c *Chart) drawGrouped(dc draw.Canvas, in *inline) {
	if c.bars {
		c.drawBars(dc, in)
		return
	}
	dc = c.legend(dc, plotter{in: in}.pens)
	labels, below := c.categoryLabels(dc.Size().X)
	style := words(axisSize, ink, false)
	style.Rotation, style.XAlign, style.YAlign = math.Pi/2, draw.XCenter, draw.YTop
	dc.FillText(style, vg.Point{X: dc.Min.X, Y: dc.Center().Y + below/2}, c.yLabel)

	dc = draw.Crop(dc, groupedAxis, 0, below, 0)
	column := dc.Size().X / vg.Length(len(labels))
	for i, lines := range labels {
		style := words(categorySize, ink, c.categories[i] == c.total)
		style.XAlign, style.YAlign = draw.XCenter, draw.YTop
		for k, line := range lines {
			dc.FillText(style, vg.Point{X: dc.Min.X + column*(vg.Length(i)+0.5), Y: dc.Min.Y - 3 - categoryLine*vg.Length(k)}, line)
		}
	}
	tiles := draw.Tiles{Rows: len(c.panels), Cols: 1}
	for i, p := range c.panels {
		area := tiles.At(dc, 0, i)
		if len(c.panels) > 1 {
			area.Max.Y -= groupedTitle
			dc.FillText(words(axisSize, ink, true), vg.Point{X: area.Min.X, Y: area.Max.Y + 2}, p.title)
		}
		plotter{c, p, in}.groups(area, column)
	}
}

// groups draws one panel.
func (pn plotter) groups(dc draw.Canvas, column vg.Length) {
	toY := pn.chart.groupedGrid(dc, column)
	lanes := vg.Length(len(pn.lines))
	step := min(0.88*column/lanes, 10)
	for i, l := range pn.lines {
		pens := pn.pens(l)
		toX := func(pt point) vg.Length {
			return dc.Min.X + column*vg.Length(pt.x+0.5) + step*(vg.Length(i)-(lanes-1)/2)
		}
		for _, pt := range l.points {
			if pt.hi > pt.lo {
				dc.StrokeLine2(draw.LineStyle{Color: pens.series, Width: 0.9}, toX(pt), toY(pt.lo), toX(pt), toY(pt.hi))
			}
		}
		for _, pt := range l.points {
			at := vg.Point{X: toX(pt), Y: toY(pt.y)}
			l.look.marker.draw(dc, at, min(max(0.4*step, 2), 2.6), pens, pt.hollow)
			pn.in.mark(at, pn.chart, pn.panel, l, pt)
		}
	}
}

// groupedGrid draws a panel's axes, grid and rules, and returns its y scale.
func (c *Chart) groupedGrid(dc draw.Canvas, column vg.Length) (toY func(float64) vg.Length) {
	_, _, lo, hi := c.ranges()
	var scale gonum.Normalizer = gonum.LinearScale{}
	if c.figure.log {
		scale = gonum.LogScale{}
	}
	toY = func(y float64) vg.Length { return dc.Y(scale.Normalize(lo, hi, c.figure.place(y))) }
	grid, edge := draw.LineStyle{Color: hairline, Width: 0.6}, draw.LineStyle{Color: faint, Width: 0.7}
	style := words(tickSize, ink, false)
	style.XAlign, style.YAlign = draw.XRight, draw.YCenter
	decades := math.Log10(hi / lo)
	for _, t := range c.figure.ticks().Ticks(lo, hi) {
		// Where the ticker labels only a few powers of ten, 3, 30 and 300 fit between them.
		if c.figure.log && decades >= denseDecades && decades < 4.5 && strings.Trim(plain(t.Value), "0.") == "3" {
			t.Label = c.figure.text(t.Value)
		}
		if !t.IsMinor() && t.Value >= lo {
			dc.StrokeLine2(grid, dc.Min.X, toY(t.Value), dc.Max.X, toY(t.Value))
			dc.FillText(style, vg.Point{X: dc.Min.X - 3, Y: toY(t.Value) + 1}, t.Label)
		}
	}
	for i, name := range c.categories {
		x, pen := dc.Min.X+column*vg.Length(i), grid
		if i == 0 || name == c.total {
			pen = edge
		}
		dc.StrokeLine2(pen, x, dc.Min.Y, x, dc.Max.Y)
	}
	dc.StrokeLine2(edge, dc.Min.X, dc.Min.Y, dc.Max.X, dc.Min.Y)
	for _, r := range c.figure.rules {
		dc.StrokeLine2(ruleStyle, dc.Min.X, toY(r.at), dc.Max.X, toY(r.at))
	}
	return toY
}
