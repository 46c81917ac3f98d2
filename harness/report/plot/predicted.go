package plot

import (
	"fmt"
	"image/color"
	"slices"
	"strconv"
	"strings"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
)

// kindPredicted is the Kind of the charts of a prediction.
const kindPredicted = "predicted"

// Predicted returns a chart for each workload of the prediction in f, or nothing if f holds no
// prediction. onPage lists the variants of other charts on the same page, so that each keeps its
// colour and marker.
func Predicted(f *evidence.File, onPage []string) (charts []*Chart) {
	p := f.Prediction
	if p == nil {
		return nil
	}
	looks := assignLooks(onPage, p.Variants())
	for _, curves := range p.Workloads() {
		name := "predicted million " + curves[0].Unit + "s per second"
		c := &Chart{
			Name: kindPredicted + "-" + fileName(curves[0].Workload), Kind: kindPredicted, Workload: curves[0].Workload,
			title:    curves[0].Workload + ": predicted throughput",
			subtitle: "PREDICTED, not measured: million " + curves[0].Unit + "s per second; higher is better",
			caption: []string{
				"Shading marks the error band.", strings.Join(f.PredictionCaveats(), " ") + " " + p.Describe(),
			},
			xLabel: "cores", yLabel: "predicted million per second", xLog: true,
			xText:     func(x float64) string { return strconv.Itoa(int(x)) },
			figure:    figure{text: plain, name: name, log: true, fixed: true, order: 1},
			predicted: true, columns: 1, panels: []panel{{}},
		}
		machines := scaling.Machines(p, curves[0].Workload)
		gaps := p.Gaps(curves[0].Workload)
		if len(machines) == 1 {
			c.panels[0].lines = predictedLines(machines[0], looks)
			c.subtitle += " (simulated " + p.Machine.Name + ")"
		} else {
			c.caption[1] = strings.Join(f.PredictionCaveats(), " ")
			gaps = c.addMachines(machines, looks)
		}
		if curves[0].Work > 0 {
			gaps = slices.Insert(gaps, 0, scaling.UpperLimit)
		}
		if len(gaps) > 0 { // a reader must not miss why a curve ends early
			c.subtitle += ". " + strings.TrimSuffix(strings.Join(gaps, " "), ".")
		}
		c.tickCores(evidence.Longest(curves).Last().Cores)
		c.asSlide = predictedSlide(*c, f, looks)
		charts = append(charts, c)
	}
	return charts
}

// tickCores labels the numbers of cores up to most.
func (c *Chart) tickCores(most int) {
	labelled := 0.0
	c.xTicks = nil
	for _, x := range xsOf(c.panels...) {
		if x == float64(most) || x >= 1.4*labelled && 1.4*x <= float64(most) { // closer labels would collide
			c.xTicks, labelled = append(c.xTicks, gonum.Tick{Value: x, Label: c.xText(x)}), x
		}
	}
}

// addMachines gives each machine a panel. It returns a sentence for each reason why a curve ends early.
func (c *Chart) addMachines(machines []scaling.Machine, looks map[string]look) (gaps []string) {
	c.columns, c.panels = 2, nil
	for _, m := range machines {
		c.panels = append(c.panels, panel{title: m.Machine.Name, lines: predictedLines(m, looks)})
		c.caption = append(c.caption, fmt.Sprintf("The bands of %s are widened %v×.", m.Machine.Name, m.Machine.Band))
		for _, w := range m.Withheld {
			gap := "Some curves end early: " + w.Reason + "."
			if w.Workload == c.Workload && !slices.Contains(gaps, gap) {
				gaps = append(gaps, gap)
			}
		}
	}
	return gaps
}

func predictedLines(m scaling.Machine, looks map[string]look) (lines []line) {
	for _, curve := range m.Curves {
		l := line{name: curve.Variant, remark: curve.Remark(), look: looks[curve.Variant]}
		if curve.Work > 0 && len(curve.Points) < len(evidence.Longest(m.Curves).Points) { // others may hide that end
			l.remark += fmt.Sprintf(" (to %d on %s)", curve.Last().Cores, m.Machine.Name)
		}
		for _, pt := range curve.Points {
			const mega = 1e6
			l.points = append(l.points, point{x: float64(pt.Cores), y: pt.Rate / mega, lo: pt.Low / mega,
				hi: pt.High / mega, hollow: pt.Unsteady, note: "predicted"})
		}
		lines = append(lines, l)
	}
	return lines
}

// Points returns the noun for the chart's data points: "measurement" or "prediction".
func (c *Chart) Points() string {
	if c.predicted {
		return "prediction"
	}
	return "measurement"
}

// predictions draws lines so that they cannot be taken for measurements: without markers
// or whiskers, over a shaded band.
func (pn plotter) predictions(c draw.Canvas, toX, toY func(float64) vg.Length) {
	for _, l := range pn.lines {
		var upper, lower []vg.Point
		for _, pt := range l.points {
			upper = append(upper, vg.Point{X: toX(pt.x), Y: toY(pt.hi)})
			lower = append(lower, vg.Point{X: toX(pt.x), Y: toY(pt.lo)})
		}
		if slices.Reverse(lower); len(l.points) > 1 {
			c.FillPolygon(pn.shade(l), append(upper, lower...))
		} else {
			c.StrokeLines(draw.LineStyle{Color: pn.shade(l), Width: 2 * radius}, append(upper, lower...))
		}
	}
	at := func(_ int, pt point) vg.Point { return vg.Point{X: toX(pt.x), Y: toY(pt.y)} }
	for _, l := range pn.lines {
		var path []vg.Point
		for _, pt := range l.points {
			path = append(path, at(0, pt))
			pn.in.mark(at(0, pt), pn.chart, pn.panel, l, pt)
			if pt.hollow {
				doubt := words(tickSize, pn.pens(l).series, true)
				doubt.XAlign = draw.XCenter
				c.FillText(doubt, at(0, pt).Add(vg.Point{Y: radius}), "?")
			}
		}
		if len(path) == 1 {
			path = []vg.Point{path[0].Sub(vg.Point{X: radius}), path[0].Add(vg.Point{X: radius})}
		}
		c.StrokeLines(pn.predictedStyle(l), path)
	}
	pn.label(c, at)
}

// shade returns the translucent colour of a band. The more bands can overlap, the lighter each is.
func (pn plotter) shade(l line) color.Color {
	percent := min(12, 1+36/len(pn.lines))
	if pn.in != nil {
		return pn.in.standIn(l.look, percent)
	}
	return color.NRGBA{l.look.color.R, l.look.color.G, l.look.color.B, uint8(255 * percent / 100)}
}

func (pn plotter) predictedStyle(l line) draw.LineStyle {
	return draw.LineStyle{Color: pn.pens(l).series, Width: vg.Points(1.6), Dashes: l.look.dashes}
}

// endsEarly reports whether l is a predicted curve whose last figures are withheld.
func (pn plotter) endsEarly(l line) bool {
	return pn.chart.predicted && slices.ContainsFunc(pn.lines, func(other line) bool { return len(other.points) > len(l.points) })
}
