package plot

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/internal/format"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// A Chart is one plot: panels side by side with common axes.
type Chart struct {
	// Name identifies the chart within its run and is valid in a file name, such as
	// "throughput-short-transactions".
	Name string
	// Kind is the name of its [Kind].
	Kind string
	// Workload is the workload that the chart shows, or "" if it shows several.
	Workload string

	title, subtitle string
	caption         []string
	caveats         []string // the sentences of caption that apply to other charts too
	summary         string   // for the alt text, a sentence
	figure          figure
	xLabel, yLabel  string
	xTicks          []gonum.Tick // at the places that were measured
	xText           func(x float64) string
	markEvery       int // if not 0, only one point in so many has a marker, counted from a line's end
	xLog            bool
	twoGroups       bool       // there are two values of x and no lines, so the markers of each stand side by side
	categories      []string   // of a dot plot, where x is the index; see dots
	grouped         bool       // a dot plot in landscape format; see drawGrouped
	bars            *barLayout // of a landscape format with bars, or nil
	stacked         bool       // the categories of its bars follow each other; see drawStacked
	keyed           bool       // the lines converge, so a legend names them instead of labels at their ends
	low             bool       // in a page, its panel is low enough for the first screen of a phone
	total           string     // the category that summarizes the others, or ""
	verdicts        bool       // lines are verdicts, not variants
	predicted       bool       // the points are predictions; see plotter.predictions
	namedAsLinear   bool       // if [Select] is asked for a scale, only the logarithmic plot gets a suffix
	panels          []panel
	columns         int
	slideDPI        int    // or 0 if it is no slide
	asSlide         *Chart // if not nil, what a slide shows instead
	review          bool   // it is a slide in every file
	beside          *Chart // if not nil, a second part on the right, which has no title or caption
	head            string // above each of two parts

	// These find the indexes of categories and panels while [Chart.dot] and [Chart.line] add them.
	categoryAt, panelAt numbering

	// shared is set in a copy whose panels or columns are drawn one by one, so that each need not read all others.
	shared *sharedByPanels

	toLog func(*Chart) // if not nil, turns a copy of linear bars into what [Select] returns for the suffix -log
}

// A sharedByPanels has the results of [Chart.lines] and [Chart.dataRange].
type sharedByPanels struct {
	lines                  []line
	xmin, xmax, ymin, ymax float64
}

// withShared returns a copy of a complete chart in which shared is set.
func (c *Chart) withShared() *Chart {
	s := &sharedByPanels{lines: c.lines()}
	s.xmin, s.xmax, s.ymin, s.ymax = c.dataRange()
	copied := *c
	copied.shared = s
	return &copied
}

// lines returns the first line of each name in the panels.
func (c *Chart) lines() []line {
	if c.shared != nil {
		return c.shared.lines
	}
	return firstLines(c.panels)
}

// A figure is what the points of a chart are the values of.
type figure struct {
	text  func(y float64) string // with its unit if that varies
	name  string                 // with its unit if that does not
	log   bool                   // logarithmic; otherwise linear from 0
	fixed bool                   // where the other scale makes no sense
	order int                    // 1: higher is better, -1: lower, 0: neither
	floor float64                // on a logarithmic axis, what is less is drawn apart, as 0; 0: there is nothing less
	rules []rule
	over  string // the variant that divides its ratios, or ""
}

// A rule is a value that the figures are to be read by.
type rule struct {
	at    float64
	label string
}

// formats are the formats that [Write] writes.
var formats = []string{"svg", "png"}

// Encode draws the chart in the format "svg", "png" or "pdf". The output is deterministic.
func (c *Chart) Encode(format string) ([]byte, error) {
	c = c.inFile()
	w, h := c.size()
	var canvas vg.CanvasWriterTo
	var out bytes.Buffer
	switch format {
	case "pdf":
		return PDF(c)
	case "svg":
		canvas = vgsvg.New(w, h)
	case "png":
		canvas = vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(w, h), vgimg.UseDPI(cmp.Or(c.slideDPI, 150)))}
	default:
		return nil, fmt.Errorf("draw %s: unknown format %q; choose from pdf, %s",
			c.Name, format, strings.Join(formats, " and "))
	}
	c.draw(draw.New(canvas))
	if _, err := canvas.WriteTo(&out); err != nil {
		return nil, fmt.Errorf("draw %s: %w", c.Name, err)
	}
	if format == "svg" {
		return []byte(strings.ReplaceAll(fit(out.String()), "font-family:"+fontFamily+";", "font-family:"+fontStack+";")), nil
	}
	return out.Bytes(), nil
}

const (
	margin       = vg.Length(12)
	titleSize    = vg.Length(13)
	subtitleSize = vg.Length(9.5)
	axisSize     = vg.Length(9.5)
	tickSize     = vg.Length(8.5)
	captionSize  = vg.Length(7.5)
)

func (c *Chart) size() (w, h vg.Length) {
	if c.slideDPI > 0 {
		return c.slideSize()
	}
	if c.grouped {
		w, h = c.groupedSize()
		w = c.widthForCaption(w)
		return w + 2*margin, 1.15*h + 2*margin + c.textHeight(w)
	}
	labelsW, labelsH := c.labelsSize()
	w = 460
	if len(c.panels) > 1 {
		w = 60 + max(230, 190+labelsW)*vg.Length(c.columns)
	}
	w = c.widthForCaption(w - 2*margin)
	around, rows := 2*margin+c.textHeight(w), vg.Length(c.rows())
	switch {
	case c.categories != nil:
		// The texts, and below each panel's rows its axis, above them its title.
		h = around + c.legendHeight(w) + rows*(c.dotsHeight()+46)
	case len(c.panels) == 1:
		h = max(340, 0.6*w)
	default:
		h = 110 + 190*rows
	}
	return w + 2*margin, max(h, around+rows*(labelsH+aroundData))
}

// aroundData is the height of a panel's title and of its lower axis.
const aroundData = vg.Length(60)

// textHeight is how much the title, the subtitle and the caption take.
func (c *Chart) textHeight(width vg.Length) (h vg.Length) {
	add := func(s string, size vg.Length) {
		h += vg.Length(len(wrap(s, size, width))) * words(size, ink, false).FontExtents().Height
	}
	add(c.title, titleSize)
	add(c.subtitle, subtitleSize)
	h += vg.Length(len(c.drawnCaption(width))) * words(captionSize, ink, false).FontExtents().Height
	return h + 15
}

func (c *Chart) rows() int { return (len(c.panels) + c.columns - 1) / c.columns }

func (c *Chart) draw(dc draw.Canvas) {
	dc.SetColor(paper)
	dc.Fill(dc.Rectangle.Path())
	dc = draw.Crop(dc, margin, -margin, margin, -margin)

	y := dc.Max.Y
	above := func(s string, size vg.Length, bold bool) {
		style := words(size, ink, bold)
		style.YAlign = draw.YTop
		for _, l := range wrap(s, size, dc.Max.X-dc.Min.X) {
			dc.FillText(style, vg.Point{X: dc.Min.X, Y: y}, l)
			y -= style.FontExtents().Height
		}
	}
	above(c.title, titleSize, true)
	y -= 3
	above(c.subtitle, subtitleSize, false)

	style := words(captionSize, faint, false)
	bottom := dc.Min.Y + style.FontExtents().Descent
	for _, l := range slices.Backward(c.drawnCaption(dc.Size().X)) {
		dc.FillText(style, vg.Point{X: dc.Min.X, Y: bottom}, l)
		bottom += style.FontExtents().Height
	}
	dc = draw.Crop(dc, 0, 0, bottom+4-dc.Min.Y, y-8-dc.Max.Y)
	c.drawParts(dc, nil)
}

const partsGap, headHeight = vg.Length(20), vg.Length(18)

// Parts returns the chart, and the one beside it if there is one.
func (c *Chart) Parts() []*Chart {
	return slices.DeleteFunc([]*Chart{c, c.beside}, func(part *Chart) bool { return part == nil })
}

// drawParts divides the width in the proportion of what the parts need. in is nil for a file.
func (c *Chart) drawParts(dc draw.Canvas, in *inline) {
	if c.beside == nil {
		c.drawData(dc, in)
		return
	}
	left, _ := c.leastSize(dc.Size().X / 2)
	right, _ := c.beside.leastSize(dc.Size().X / 2)
	middle := dc.Size().X * left / (left + right)
	style := words(axisSize, ink, true)
	style.YAlign = draw.YTop
	for i, area := range []draw.Canvas{draw.Crop(dc, 0, middle-partsGap/2-dc.Size().X, 0, 0), draw.Crop(dc, middle+partsGap/2, 0, 0, 0)} {
		area.FillText(style, vg.Point{X: area.Min.X, Y: area.Max.Y}, c.Parts()[i].head)
		c.Parts()[i].drawData(draw.Crop(area, 0, 0, 0, -headHeight), in)
	}
}

func (c *Chart) drawData(dc draw.Canvas, in *inline) {
	if c.grouped {
		c.drawGrouped(dc, in)
		return
	}
	if c.categories != nil || c.keyed {
		dc = c.legend(dc, plotter{chart: c, in: in}.pens)
	}
	c.drawPanels(dc, c.panels, c.columns, in)
}

// drawPanels draws panels in so many columns. Where in is not nil, they are drawn
// for a page.
func (c *Chart) drawPanels(dc draw.Canvas, panels []panel, columns int, in *inline) {
	below := c.xLabel
	if c.categories != nil {
		below = c.yLabel
	} else {
		label := words(axisSize, ink, false)
		label.Rotation = math.Pi / 2
		label.XAlign, label.YAlign = draw.XCenter, draw.YTop
		dc.FillText(label, vg.Point{X: dc.Min.X, Y: (dc.Min.Y + dc.Max.Y) / 2}, c.yLabel)
		dc = draw.Crop(dc, label.FontExtents().Height+4, 0, 0, 0)
	}
	rows := (len(panels) + columns - 1) / columns
	xmin, xmax, ymin, ymax := c.ranges()
	plots := make([][]*gonum.Plot, rows)
	for i := range plots {
		plots[i] = make([]*gonum.Plot, columns)
	}
	for i, panel := range panels {
		p := gonum.New()
		p.BackgroundColor = nil
		axis(&p.X)
		axis(&p.Y)
		across, up := &p.X, &p.Y // the axes of x and of the figures
		if c.categories != nil {
			across, up = up, across
			p.HideY()
		}
		across.Tick.Marker = gonum.ConstantTicks(c.xTicks)
		if c.xLog {
			across.Scale = gonum.LogScale{}
		}
		up.Tick.Marker = c.figure.ticks()
		if c.figure.log {
			up.Scale = gonum.LogScale{}
		}
		p.X.Tick.Label.XAlign, p.X.Tick.Label.YAlign = draw.XCenter, draw.YTop
		p.Y.Tick.Label.XAlign, p.Y.Tick.Label.YAlign = draw.XRight, draw.YCenter
		p.X.Label.TextStyle.XAlign, p.X.Label.TextStyle.YAlign = draw.XCenter, draw.YBottom
		if i+columns >= len(panels) { // nothing below
			p.X.Label.Text = below
		}
		if len(c.panels) == 1 {
			panel.title = "" // the subtitle has it
		}
		p.Add(plotter{c, panel, in})
		across.Min, across.Max, up.Min, up.Max = xmin, xmax, ymin, ymax
		plots[i/columns][i%columns] = p
	}
	tiles := draw.Tiles{Rows: rows, Cols: columns, PadX: 10, PadY: 10}
	canvases := gonum.Align(plots, tiles, dc)
	for row := range plots {
		for col, p := range plots[row] {
			if p != nil {
				p.Draw(canvases[row][col])
			}
		}
	}
}

func axis(a *gonum.Axis) {
	a.Padding = 0
	a.LineStyle = draw.LineStyle{Color: faint, Width: vg.Points(0.7)}
	a.Tick.LineStyle = a.LineStyle
	a.Tick.Length = 4
	a.Tick.Label = words(tickSize, ink, false)
	a.Label.TextStyle = words(axisSize, ink, false)
	a.Label.Padding = 4
}

// ticks returns the ticks of the figures' axis.
func (f figure) ticks() gonum.Ticker {
	switch {
	case f.log && f.floor > 0:
		return apartTicks{logTicks{f.text}, f.zero()}
	case f.log:
		return logTicks{f.text}
	}
	return linearTicks{f.text}
}

// place returns where a figure is drawn.
func (f figure) place(y float64) float64 {
	if f.log && y < f.floor {
		return f.zero()
	}
	return y
}

// zero is where 0 is drawn on a logarithmic axis, apart from the rest.
func (f figure) zero() float64 { return f.floor / 4 }

// ranges returns the ranges that the axes of all panels have in common.
func (c *Chart) ranges() (xmin, xmax, ymin, ymax float64) {
	xmin, xmax, ymin, ymax = c.dataRange()
	switch {
	case c.categories != nil:
		xmin, xmax = 0, float64(len(c.categories)) // not used: dots have rows
	case c.twoGroups:
		pad := math.Pow(xmax/xmin, 0.4)
		xmin, xmax = xmin/pad, xmax*pad
	case c.xLog:
		pad := math.Pow(max(xmax/xmin, 10), 0.07)
		xmin, xmax = xmin/pad, xmax*pad
	default:
		pad := max(0.08*(xmax-xmin), 0.15)
		xmin, xmax = xmin-pad, xmax+pad
	}
	if c.figure.log {
		pad := math.Pow(ymax/ymin, 0.06)
		ymin, ymax = ymin/pad, ymax*pad
		if short := 8 / (ymax / ymin); short > 1 { // a range of few per cent would look like drama
			ymin, ymax = ymin/math.Sqrt(short), ymax*math.Sqrt(short)
		}
	} else {
		ymin, ymax = 0, ymax*1.06
		if ymax == 0 {
			ymax = 1
		}
	}
	return xmin, xmax, ymin, ymax
}

// dataRange returns the range of all points with their intervals, as they are
// drawn, and of the rules.
func (c *Chart) dataRange() (xmin, xmax, ymin, ymax float64) {
	if s := c.shared; s != nil {
		return s.xmin, s.xmax, s.ymin, s.ymax
	}
	xmin, ymin = math.Inf(1), math.Inf(1)
	xmax, ymax = math.Inf(-1), math.Inf(-1)
	for _, p := range pointsOf(c.panels...) {
		xmin, xmax = min(xmin, p.x), max(xmax, p.x)
		ymin, ymax = min(ymin, c.figure.place(p.lo)), max(ymax, c.figure.place(p.hi))
	}
	for _, r := range c.figure.rules {
		ymin, ymax = min(ymin, r.at), max(ymax, r.at)
	}
	return xmin, xmax, ymin, ymax
}

// wrap breaks a text into lines of at most width.
func wrap(s string, size, width vg.Length) []string {
	style := words(size, ink, true) // the widest that it may be drawn in
	return format.Wrap(s, func(_ int, line string) bool { return style.Width(line) <= width })
}
