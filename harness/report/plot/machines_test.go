package plot

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// machines has the charts of synthetic default runs by their CPUs, for tests that change nothing in them.
var machines = sync.OnceValue(func() map[int][]*Chart {
	charts := map[int][]*Chart{}
	for _, cpus := range []int{1, 12, 64, 192} {
		charts[cpus] = Charts(scorecardtest.Machine(cpus))
	}
	return charts
})

// A recording has the texts of a drawn chart by their size, and its strokes by their width.
type recording struct {
	texts   map[vg.Length][]*recorder.FillString
	strokes map[vg.Length][]vg.Path
}

func record(c *Chart) recording {
	var canvas recorder.Canvas
	w, h := c.size()
	c.draw(draw.NewCanvas(&canvas, w, h))
	r, width := recording{map[vg.Length][]*recorder.FillString{}, map[vg.Length][]vg.Path{}}, vg.Length(0)
	for _, action := range canvas.Actions {
		switch a := action.(type) {
		case *recorder.SetLineWidth:
			width = a.Width
		case *recorder.Stroke:
			r.strokes[width] = append(r.strokes[width], a.Path)
		case *recorder.FillString:
			r.texts[a.Size] = append(r.texts[a.Size], a)
		}
	}
	return r
}

// caption fails the test if there are more than four lines.
func (r recording) caption(t *testing.T) string {
	t.Helper()
	var lines []string
	for _, text := range slices.Backward(r.texts[captionSize]) {
		lines = append(lines, text.String)
	}
	if len(lines) > 4 {
		t.Errorf("the caption has %d lines: %q", len(lines), lines)
	}
	return strings.Join(lines, " ")
}

func TestPlotsAreLegibleOnEveryMachine(t *testing.T) {
	for cpus, charts := range machines() {
		for _, c := range charts {
			t.Run(fmt.Sprint(cpus, "/", c.Name), func(t *testing.T) {
				r := record(c)
				if got := r.caption(t); got != strings.Join(c.caption, " ") || len(c.panels) > 8 {
					t.Errorf("%d panels, and the caption %q", len(c.panels), got)
				}
				if c.grouped {
					return
				}
				labels, subtitle := r.texts[labelSize], r.texts[subtitleSize][0]
				for i, a := range labels {
					overprints := func(b *recorder.FillString) bool {
						return a.Point.X == b.Point.X && max(a.Point.Y-b.Point.Y, b.Point.Y-a.Point.Y) < labelSize
					}
					if slices.ContainsFunc(labels[:i], overprints) || a.Point.Y+labelSize > subtitle.Point.Y {
						t.Errorf("the label %s overprints other text", a.String)
					}
				}
			})
		}
	}
}

func TestEveryKindKeepsItsWholeCaption(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range append(Charts(scorecardtest.Run(scorecardtest.Three()...)), richCharts()...) {
		if !seen[c.Kind] && record(c).caption(t) != strings.Join(c.caption, " ") {
			t.Errorf("%s loses a part of %q", c.Name, c.caption)
		}
		seen[c.Kind] = true
	}
}

func TestStoreHasACurve(t *testing.T) {
	if _, err := Select(machines()[1], "scaling"); err == nil || !strings.Contains(err.Error(), "three CPUs") {
		t.Errorf("with one CPU: %v", err)
	}
	for _, cpus := range []int{12, 64, 192} {
		c := only(machines()[cpus], "scaling")[0]
		var ticks []string
		for _, tick := range c.xTicks {
			ticks = append(ticks, tick.Label)
		}
		if len(c.panels) != 3 || count(c) != 3*13*5 || fmt.Sprint(ticks) != fmt.Sprint(scorecardtest.Counts[cpus]) {
			t.Errorf("%d CPUs: ticks %q in %s", cpus, ticks, outline([]*Chart{c}))
		}
		if c.figure.log != (cpus > 12) || strings.Contains(c.caption[0], "confidence") {
			t.Errorf("%d CPUs: log scale: %v, caption %q", cpus, c.figure.log, c.caption[0])
		}
	}
}

func TestCurveOfAnUnusualRun(t *testing.T) {
	r := scorecardtest.Machine(4)
	r.Env.Online, r.Env.Allowed, r.Env.GOMAXPROCS, r.Facts = "0-255", "0-255", 256, measured.RunFacts{Procs: 4}
	r.Failures = []evidence.Failure{{Variant: "mine"}}
	r.Curve = slices.DeleteFunc(r.Curve, func(row measured.Row) bool { return row.Workload != "ycsb-a" })
	c := newDrawing(r).scaling()[0]
	if count(c) != 12*4 || !strings.Contains(c.subtitle, "ycsb-a") || !strings.Contains(c.caption[1], "limited to 4") {
		t.Errorf("want ycsb-a under a quota and without mine, got %s%q", outline([]*Chart{c}), c.caption)
	}
	for i := range r.Curve {
		r.Curve[i].Slices = nil
	}
	if charts := newDrawing(r).scaling(); charts != nil {
		t.Errorf("the highest count alone makes a curve: %s", outline(charts))
	}
}

func TestNoLineBridgesDistantCounts(t *testing.T) {
	for cases, want := range map[string][]int{
		"epoch txn 1 1, epoch txn 64 1":                                               nil,
		"epoch txn 1 1, epoch txn 2 1, epoch txn 8 1, epoch txn 60 1, epoch txn 64 1": {3, 2},
	} {
		c := Charts(repeated(runOf(t, cases), 2))[0]
		got := curves(c, 1.6)
		if !slices.Equal(got, want) || c.xTicks[len(c.xTicks)-1].Label != "64" {
			t.Errorf("%s: lines of %v points, want %v; ticks %v", cases, got, want, c.xTicks)
		}
	}
}

func TestBarsAreNotCut(t *testing.T) {
	r := runOf(t, "rwmutex tpc-b 2 1, a tpc-b 2 2, b tpc-b 2 9, c tpc-b 2 197")
	r.Store = r.Rows
	for _, kind := range []string{"overview", "store"} {
		var bars []vg.Length
		for width, paths := range record(only(Charts(r), kind)[0]).strokes {
			for _, p := range paths {
				if width >= 4 {
					bars = append(bars, p[1].Pos.X-p[0].Pos.X)
				}
			}
		}
		if len(bars) != 3 || bars[0] < 10 || bars[1] < 2*bars[0] || bars[2] < 2*bars[1] {
			t.Errorf("%s: the bars of 2×, 9× and 197× have the lengths %v", kind, bars)
		}
	}
}

func TestBarsStayBetweenLabelsAndValues(t *testing.T) {
	for _, fastest := range []string{"5", "197"} { // a linear and a log scale
		r := runOf(t, "rwmutex tpc-b 2 1, a tpc-b 2 0.1, b tpc-b 2 "+fastest)
		r.Store = r.Rows
		c := only(Charts(r), "store")[0]
		var drawn recorder.Canvas
		c.drawBars(draw.NewCanvas(&drawn, 800, 100), nil)
		left, right := vg.Length(800), vg.Length(0)
		for _, action := range drawn.Actions {
			if s, ok := action.(*recorder.Stroke); ok {
				left, right = min(left, s.Path[0].Pos.X), max(right, s.Path[1].Pos.X)
			}
		}
		from, to := c.barLabelsWidth(), 800-c.bars.value
		if max(left-from, from-left, right-to, to-right) > 1 {
			t.Errorf("up to %s×: the bars span %v to %v, want %v to %v", fastest, left, right, from, to)
		}
	}
}

func TestOverlongCaptionKeepsItsWarnings(t *testing.T) {
	c := Charts(runOf(t, "a txn 1 1"))[0]
	c.caption[0] += strings.Repeat(" Something is not drawn.", 60)
	c.caveat("Beware.")
	slide, _ := c.Slide()
	for _, c := range []*Chart{c, slide} {
		got := record(c).caption(t)
		if !strings.HasPrefix(got, c.caption[1]+" Beware.") || !strings.HasSuffix(got, captionCut) {
			t.Errorf("the caption is %q", got)
		}
	}
}

func TestWarningHasItsOwnLine(t *testing.T) {
	for _, coRun := range []float64{1, 0.4} { // the second adds a warning about hollow markers
		r := runOf(t, "epoch-tsc-logical txn 2 1")
		r.Rows[0].Slices[0].Contamination.CoRun = coRun
		r.Designs = evidence.Designs{{Variant: "epoch-tsc-logical", Fallback: "the counters drift"}}
		lines := only(Charts(r), "corun")[0].drawnCaption(groupedWidth)
		if !slices.Contains(lines, r.Designs.Notes(r.Variants())[0]) {
			t.Errorf("the caption is %q", lines)
		}
	}
}

func TestNameOfAScaleDoesNotDependOnTheData(t *testing.T) {
	const name = "throughput-txn"
	for cpus, charts := range machines() {
		log, linear := only(charts, name+"-log")[0], only(charts, name+"-linear")[0]
		if log.Name != name+"-log" || !log.figure.log || linear.Name != name || linear.figure.log {
			t.Errorf("%d CPUs: %s has log %v, and %s %v", cpus, log.Name, log.figure.log, linear.Name, linear.figure.log)
		}
	}
}
