package plot

import (
	"slices"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Dot plots (Cleveland, "The Elements of Graphing Data", 1985) show figures of things
// that have no order: a row for each category, named above it, the figures across,
// and a marker for each line.
const (
	rowHead  = vg.Length(12) // of the name
	rowStep  = vg.Length(7)  // from a marker to the one of the next line, below
	rowSpace = vg.Length(7)
)

var ruleStyle = draw.LineStyle{Color: faint, Width: vg.Points(0.9), Dashes: []vg.Length{3, 2}}

// lanes returns for each row the lines that have a point in it, in any panel: by their indexes,
// which are the same in all panels.
func (c *Chart) lanes() [][]int {
	if c.categories == nil {
		return nil // it is no dot plot
	}
	lanes := make([][]int, len(c.categories))
	for _, p := range c.panels {
		for i, l := range p.lines {
			for _, pt := range l.points {
				lanes[int(pt.x)] = append(lanes[int(pt.x)], i)
			}
		}
	}
	for row, lines := range lanes {
		slices.Sort(lines)
		lanes[row] = slices.Compact(lines)
	}
	return lanes
}

func rowHeight(lanes []int) vg.Length { return rowHead + rowStep*vg.Length(len(lanes)) + rowSpace }

// dotsHeight is the height of the rows of a panel.
func (c *Chart) dotsHeight() (height vg.Length) {
	for _, lanes := range c.lanes() {
		height += rowHeight(lanes)
	}
	return height
}

// dots draws the rows of a panel.
func (pn plotter) dots(c draw.Canvas, p *gonum.Plot, toX func(float64) vg.Length) {
	hair := draw.LineStyle{Color: hairline, Width: vg.Points(0.6)}
	for _, t := range p.X.Tick.Marker.Ticks(p.X.Min, p.X.Max) {
		if !t.IsMinor() && t.Value > p.X.Min {
			c.StrokeLine2(hair, toX(t.Value), c.Min.Y, toX(t.Value), c.Max.Y)
		}
	}
	tops := []vg.Length{c.Max.Y}
	lanes := pn.chart.lanes()
	scale := (c.Max.Y - c.Min.Y) / pn.chart.dotsHeight()
	for row := range lanes {
		tops = append(tops, tops[row]-scale*rowHeight(lanes[row]))
	}
	f := pn.chart.figure
	for _, r := range f.rules {
		x := toX(r.at)
		c.StrokeLine2(ruleStyle, x, c.Min.Y, x, c.Max.Y)
	}
	name := words(labelSize, ink, false)
	name.YAlign = draw.YTop
	for i, category := range pn.chart.categories {
		if i > 0 {
			c.StrokeLine2(hair, c.Min.X, tops[i], c.Max.X, tops[i])
		}
		at := vg.Point{X: c.Min.X + 3, Y: tops[i] - 1}
		behind := vg.Rectangle{Min: vg.Point{X: at.X - 1, Y: at.Y - rowHead + 1}, Max: vg.Point{X: at.X + name.Width(category) + 1, Y: at.Y}}
		c.SetColor(paper)
		c.Fill(behind.Path()) // so that no line goes through it
		c.FillText(name, at, category)
	}
	at := func(i int, pt point) vg.Point {
		row := int(pt.x)
		lane := slices.Index(lanes[row], i)
		return vg.Point{
			X: toX(f.place(pt.y)),
			Y: tops[row] - scale*(rowHead+rowStep*(vg.Length(lane)+0.7)),
		}
	}
	for i, l := range pn.lines {
		pens := pn.pens(l)
		for _, pt := range l.points {
			if pt.hi > pt.lo {
				y := at(i, pt).Y
				c.StrokeLine2(draw.LineStyle{Color: pens.series, Width: vg.Points(0.9)}, toX(f.place(pt.lo)), y, toX(f.place(pt.hi)), y)
			}
		}
	}
	for i, l := range pn.lines {
		for _, pt := range l.points {
			l.look.marker.draw(c, at(i, pt), radius, pn.pens(l), pt.hollow)
			pn.in.mark(at(i, pt), pn.chart, pn.panel, l, pt)
		}
	}
}

const (
	legendMark = vg.Length(12) // from a marker's left to its name
	legendGap  = vg.Length(12) // between names
	legendLine = vg.Length(13)
)

// A legendEntry is a line's, and where it stands from the left top.
type legendEntry struct {
	line
	x, y vg.Length
}

// entries lays the legend out within a width.
func (c *Chart) entries(width vg.Length) (list []legendEntry, height vg.Length) {
	x, y := vg.Length(0), vg.Length(0)
	lines := c.lines()
	if c.grouped && len(c.figure.rules) == 1 {
		lines = append(lines, line{name: c.figure.rules[0].label}) // no marker: it stands for the rule
	}
	for _, l := range lines {
		w := legendMark + words(labelSize, ink, false).Width(l.name)
		if x > 0 && x+w > width {
			x, y = 0, y+legendLine
		}
		list = append(list, legendEntry{l, x, y})
		x += w + legendGap
	}
	return list, y + legendLine
}

func (c *Chart) legendHeight(width vg.Length) vg.Length {
	_, h := c.entries(width)
	return h
}

// legend draws the legend at the top, and returns what is left below.
func (c *Chart) legend(dc draw.Canvas, of func(line) pens) draw.Canvas {
	list, height := c.entries(dc.Max.X - dc.Min.X)
	style := words(labelSize, ink, false)
	style.YAlign = draw.YCenter
	for _, e := range list {
		y := dc.Max.Y - e.y - legendLine/2
		if e.look.marker == nil {
			style.Color = ink
			dc.StrokeLine2(ruleStyle, dc.Min.X+e.x, y, dc.Min.X+e.x+legendMark-3, y)
			dc.FillText(style, vg.Point{X: dc.Min.X + e.x + legendMark, Y: y}, e.name)
			continue
		}
		pens := of(e.line)
		hollow := c.verdicts && !slices.ContainsFunc(e.points, func(pt point) bool { return !pt.hollow })
		e.look.marker.draw(dc, vg.Point{X: dc.Min.X + e.x + radius + 1, Y: y}, radius, pens, hollow)
		style.Color = pens.label
		dc.FillText(style, vg.Point{X: dc.Min.X + e.x + legendMark, Y: y}, e.name)
	}
	return draw.Crop(dc, 0, 0, 0, -height-4)
}
