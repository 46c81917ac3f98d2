package plot

import (
	"cmp"
	"image/color"
	"slices"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"xidlab/internal/format"
)

// A line is one variant in one panel.
type line struct {
	name   string
	remark string // follows the name in its label
	look   look
	grey   bool    // a bar that is only there for comparison
	minor  bool    // likewise for a line, which is thin and pale
	points []point // ascending by x
}

// A point is a figure, its interval, and whether it is in doubt.
type point struct {
	x, y   float64
	lo, hi float64 // equal to y where there is no interval
	hollow bool
	apart  bool // stands alone: not joined to the next point
	lone   bool // a single sample, which is joined to neither neighbour
	note   string
}

// A panel is the lines measured under one set of conditions, of which its title
// tells.
type panel struct {
	title string
	lines []line
}

// firstLines returns the first line of each name in the panels.
func firstLines(panels []panel) (lines []line) {
	for _, p := range panels {
		lines = append(lines, p.lines...)
	}
	return format.Firsts(lines, func(l line) string { return l.name })
}

// pointsOf returns the points of all lines in the panels.
func pointsOf(panels ...panel) (points []point) {
	for _, p := range panels {
		for _, l := range p.lines {
			points = append(points, l.points...)
		}
	}
	return points
}

const (
	labelSize = vg.Length(9)
	labelGap  = vg.Length(10) // from the right end of the data to the labels
	radius    = vg.Length(3.2)
	titleGap  = vg.Length(5) // from the data to the title of the panel
)

// fewLines is the most lines in a panel whose markers have their full size.
const fewLines = 9

// A plotter draws a panel. It is a gonum Plotter that takes care of the room for the
// labels and the title: gonum's own titles and labels are no part of what it aligns.
type plotter struct {
	chart *Chart
	panel
	in *inline // nil in a file
}

func (pn plotter) pens(l line) pens {
	p, percent := pens{label: ink, leader: pale, hollow: paper}, 100
	if l.minor {
		p.label, percent = faint, minorPercent
	}
	tint := func(x uint8) uint8 { return uint8(255 - (255-int(x))*percent/100) }
	if c := l.look.color; pn.in == nil {
		p.series = color.RGBA{tint(c.R), tint(c.G), tint(c.B), c.A}
	} else {
		p.series = pn.in.standIn(l.look, percent)
	}
	return p
}

// minorPercent is the strength of a minor line's colour.
const minorPercent = 40

// minorFirst yields the lines in the order of drawing, so that no minor one covers another.
func (p panel) minorFirst(yield func(int, line) bool) {
	for _, minor := range []bool{true, false} {
		for i, l := range p.lines {
			if l.minor == minor && !yield(i, l) {
				return
			}
		}
	}
}

// GlyphBoxes implements gonum's GlyphBoxer: room for the labels right of the
// data, and for the title above.
func (pn plotter) GlyphBoxes(*gonum.Plot) []gonum.GlyphBox {
	var boxes []gonum.GlyphBox
	for _, l := range pn.lines {
		if pn.chart.categories != nil || pn.chart.keyed {
			break // they are in the legend
		}
		width := labelGap + words(labelSize, ink, false).Width(l.name+l.remark)
		boxes = append(boxes, gonum.GlyphBox{X: 1, Y: 0.5, Rectangle: vg.Rectangle{Max: vg.Point{X: width}}})
	}
	if pn.title != "" {
		height := titleGap + words(axisSize, ink, true).FontExtents().Height
		boxes = append(boxes, gonum.GlyphBox{X: 0.5, Y: 1, Rectangle: vg.Rectangle{Max: vg.Point{Y: height}}})
	}
	return boxes
}

// Plot implements gonum's Plotter. Markers are drawn after all lines and
// whiskers, so that none is hidden by a line.
func (pn plotter) Plot(c draw.Canvas, p *gonum.Plot) {
	title := words(axisSize, ink, true)
	title.XAlign, title.YAlign = draw.XCenter, draw.YBottom
	c.FillText(title, vg.Point{X: (c.Min.X + c.Max.X) / 2, Y: c.Max.Y + titleGap}, pn.title)
	toX, toY := p.Transforms(&c)
	if pn.chart.categories != nil {
		pn.dots(c, p, toX)
		return
	}
	for _, t := range p.Y.Tick.Marker.Ticks(p.Y.Min, p.Y.Max) {
		if !t.IsMinor() && t.Value > p.Y.Min {
			c.StrokeLine2(draw.LineStyle{Color: hairline, Width: vg.Points(0.6)}, c.Min.X, toY(t.Value), c.Max.X, toY(t.Value))
		}
	}
	dodge := pn.dodging()
	at := func(i int, pt point) vg.Point { return vg.Point{X: toX(pt.x) + dodge(i), Y: toY(pt.y)} }
	if pn.chart.predicted {
		pn.predictions(c, toX, toY)
		return
	}
	for _, r := range pn.chart.figure.rules {
		c.StrokeLine2(ruleStyle, c.Min.X, toY(r.at), c.Max.X, toY(r.at))
	}
	for i, l := range pn.minorFirst {
		pens, width := pn.pens(l), vg.Points(1.6)
		if l.minor {
			width /= 2
		}
		var path []vg.Point
		for k, pt := range l.points {
			joined := k < len(l.points)-1 && !pt.apart && !pt.lone && !l.points[k+1].lone
			if path = append(path, at(i, pt)); joined {
				continue
			}
			if len(path) > 1 {
				c.StrokeLines(draw.LineStyle{Color: pens.series, Width: width, Dashes: l.look.dashes}, path)
			}
			path = nil
		}
		for _, pt := range l.points {
			if pt.hi > pt.lo {
				whisker(c, pens, toX(pt.x)+dodge(i), toY(pt.lo), toY(pt.hi))
			}
		}
	}
	for i, l := range pn.minorFirst {
		size := radius
		if len(pn.lines) > fewLines || l.minor {
			size *= 0.7
		}
		for k, pt := range l.points {
			if (len(l.points)-1-k)%max(pn.chart.markEvery, 1) != 0 {
				continue
			}
			l.look.marker.draw(c, at(i, pt), size, pn.pens(l), pt.hollow)
			pn.in.mark(at(i, pt), pn.chart, pn.panel, l, pt)
		}
	}
	if !pn.chart.keyed {
		pn.label(c, at)
	}
}

// dodging returns what shifts the i'th line aside, by less than a marker, so that whiskers at
// the same place do not merge. Lines without any stay where they are. Two groups have room for more.
func (pn plotter) dodging() func(i int) vg.Length {
	n, step := vg.Length(len(pn.lines)), vg.Length(0)
	if pn.chart.twoGroups {
		step = min(8, 54/n)
	} else if slices.ContainsFunc(pointsOf(pn.panel), func(pt point) bool { return pt.hi > pt.lo }) {
		step = min(3, 10/n)
	}
	return func(i int) vg.Length { return step * (vg.Length(i) - (n-1)/2) }
}

func whisker(c draw.Canvas, p pens, x, lo, hi vg.Length) {
	const cap = vg.Length(2.5)
	style := draw.LineStyle{Color: p.series, Width: vg.Points(0.9)}
	c.StrokeLine2(style, x, lo, x, hi)
	c.StrokeLine2(style, x-cap, lo, x+cap, lo)
	c.StrokeLine2(style, x-cap, hi, x+cap, hi)
}

// labelSpacing is the least distance of two labels, as a multiple of their height.
const labelSpacing = 1.05

// labelsSize returns the room that the labels at the ends of a panel's lines need.
func (c *Chart) labelsSize() (w, h vg.Length) {
	if c.categories != nil || c.keyed {
		return 0, 0
	}
	style := words(labelSize, ink, false)
	for _, l := range c.lines() {
		w, h = max(w, style.Width(l.name+l.remark)), h+labelSpacing*style.FontExtents().Height
	}
	return w, 1.3 * h // so that most labels can stay beside their lines
}

// label writes the names in a column right of the data, each as near to the end
// of its line as the others allow, and joins a name to a line's end that is not
// beside it.
func (pn plotter) label(c draw.Canvas, at func(i int, pt point) vg.Point) {
	ends := make([]vg.Point, len(pn.lines))
	wish := make([]float64, len(pn.lines))
	for i, l := range pn.lines {
		ends[i] = at(i, l.points[len(l.points)-1])
		if wish[i] = float64(ends[i].Y); pn.endsEarly(l) {
			wish[i] -= float64(c.Size().Y) // a legend below the other labels
		}
	}
	style := words(labelSize, ink, false)
	height := float64(style.FontExtents().Height)
	ys := spread(wish, height*labelSpacing, float64(c.Min.Y)+height/2, float64(c.Max.Y)-height/2)
	style.YAlign = draw.YCenter
	raise := style.FontExtents().Descent * 0.6 // the middle of small letters, not of the line
	x := c.Max.X + labelGap
	for i, l := range pn.lines {
		pens := pn.pens(l)
		leader := draw.LineStyle{Color: pens.leader, Width: vg.Points(0.6)} // not to be taken for data
		style.Color = pens.label
		y := vg.Length(ys[i])
		if pn.endsEarly(l) { // a leader would look like the rest of the curve
			c.StrokeLine2(pn.predictedStyle(l), c.Max.X-labelGap/2, y, x-2, y)
		} else {
			c.StrokeLine2(leader, ends[i].X+radius+1.5, ends[i].Y, x-2, y)
		}
		c.FillText(style, vg.Point{X: x, Y: y + raise}, l.name+l.remark)
	}
}

// spread moves positions as little as it can, in the sense of least squares,
// until neighbours are gap apart and all lie between lo and hi (or, if there is
// no room, start at lo). It keeps their order and returns them in the order of
// wish. This is isotonic regression on wish[i] - i*gap, by pooling adjacent
// violators (Barlow et al. 1972).
func spread(wish []float64, gap, lo, hi float64) []float64 {
	order := make([]int, len(wish))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(wish[a], wish[b]) })
	type block struct {
		sum float64
		n   int
	}
	mean := func(b block) float64 { return b.sum / float64(b.n) }
	var blocks []block
	for rank, i := range order {
		blocks = append(blocks, block{wish[i] - float64(rank)*gap, 1})
		for n := len(blocks); n > 1 && mean(blocks[n-2]) > mean(blocks[n-1]); n-- {
			blocks[n-2].sum += blocks[n-1].sum
			blocks[n-2].n += blocks[n-1].n
			blocks = blocks[:n-1]
		}
	}
	top := hi - float64(len(wish)-1)*gap // what the last one's shifted position may be
	at := make([]float64, len(wish))
	rank := 0
	for _, b := range blocks {
		for range b.n {
			at[order[rank]] = max(min(mean(b), top), lo) + float64(rank)*gap
			rank++
		}
	}
	return at
}
