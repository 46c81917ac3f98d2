package plot

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestOverviewShowsTheSummary(t *testing.T) {
	r := sampleRun(1, 2)
	c, s := only(Charts(r), "overview")[0], verdict.NewMatrix(r)
	for i, p := range s.Panels {
		for _, of := range append(p.Cases, p.Mean) {
			for v := 1; v < len(s.Variants); v++ {
				got, want := at(t, c, i, s.Variants[v], of.Workload), of.Cells[v].Speedup
				if got.y != want.Median || got.lo != want.Lo || got.hi != want.Hi || got.hollow != of.Cells[v].Unreliable {
					t.Errorf("%s on %s: %+v, want %+v", s.Variants[v], of.Workload, got, want)
				}
			}
		}
	}
	if !at(t, c, 1, "sharded", "short-transactions").hollow || !strings.Contains(c.caption[0], "Hollow: unreliable") {
		t.Errorf("the unreliable point is not marked and explained: %q", c.caption)
	}
	r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return row.Variant != "sharded" })
	if _, err := Select(Charts(r), "overview"); err == nil || !strings.Contains(err.Error(), "two variants") {
		t.Errorf("overview of one variant: %v", err)
	}
}

func TestTenVariantsShareNoColourOrMarker(t *testing.T) {
	for known := range 11 {
		names := append(strings.Fields("a b c d e f g h i j")[known:], familiar[:known]...)
		colours, markers := map[string]bool{}, map[string]bool{}
		for _, l := range assignLooks(names) {
			colours[hex(l.color)], markers[fmt.Sprint(l.marker)] = true, true
		}
		if len(colours) != 10 || len(markers) != 10 {
			t.Errorf("%q: %d colours, %d markers", names, len(colours), len(markers))
		}
	}
}

func TestLookDependsOnTheNameAlone(t *testing.T) {
	names := append([]string{"mine", "sharded/shards=4", "epoch/padding=false"}, familiar...)
	together := assignLooks(names)
	for _, name := range names {
		if alone := assignLooks([]string{name})[name]; alone.color != together[name].color {
			t.Errorf("%s has look %d alone, and %d among others", name, alone.index, together[name].index)
		}
	}
	for i := range 30 {
		names = append(names, fmt.Sprint("mine/size=", i))
	}
	crowd, seen := assignLooks(names), map[string]bool{}
	slices.Reverse(names)
	for name, l := range assignLooks(names) {
		if seen[fmt.Sprint(l)] = true; l.color != crowd[name].color {
			t.Errorf("the colour of %s depends on the order", name)
		}
	}
	if len(seen) != len(names) || crowd["mine"].color != together["mine"].color {
		t.Errorf("%d variants have %d looks, and mine has look %d", len(names), len(seen), crowd["mine"].index)
	}
}

func TestEachChartHasOneDenominator(t *testing.T) {
	designs := append(scorecardtest.Three(), scorecardtest.Design{Name: "epoch-tsc", Alone: 8, Trace: 3, Store: 1.5})
	r := scorecardtest.Run(designs...)
	for name, want := range map[string]string{
		"scorecard":       "Choose epoch: it has 1.50× the throughput of rwmutex: epoch 1.5× sharded 1.25× rwmutex 1×",
		"length-rival":    "Speed-up over sharded by transaction length: rwmutex 0.8× epoch 1.2× epoch-tsc 1.2×",
		"length-baseline": "Speed-up over rwmutex by transaction length: sharded 1.25× epoch 1.5× epoch-tsc 1.5×",
	} {
		charts, _ := Select(Charts(r), name)
		got := charts[0].Title() + ":"
		heads, rows := charts[0].Table()
		for i, cell := range rows[0][1:] {
			got += " " + heads[i+1] + " " + strings.Fields(cell)[0]
		}
		if got != want {
			t.Errorf("%s starts with %q, want %q", name, got, want)
		}
	}
}

// A bar is a stroke that is wider than any line.
func drawnBars(c *Chart) (lengths []vg.Length, colours []color.Color) {
	var drawn recorder.Canvas
	w, h := c.size()
	c.draw(draw.NewCanvas(&drawn, w, h))
	var width vg.Length
	var colour color.Color
	for _, action := range drawn.Actions {
		switch a := action.(type) {
		case *recorder.SetLineWidth:
			width = a.Width
		case *recorder.SetColor:
			colour = a.Color
		case *recorder.Stroke:
			if width >= 4 {
				lengths, colours = append(lengths, a.Path[1].Pos.X-a.Path[0].Pos.X), append(colours, colour)
			}
		}
	}
	return lengths, colours
}

func TestScorecardBarsHaveTheRatiosOfTheTable(t *testing.T) {
	for _, top := range []float64{3, 200} {
		r := scorecardtest.Run(append(scorecardtest.Three(), scorecardtest.Design{Name: "mine", Alone: 1, Trace: 1, Store: 0.5},
			scorecardtest.Design{Name: "readview", Alone: 1, Trace: 1, Store: top})...)
		r.Designs = evidence.Designs{{Variant: "mine", Source: "hash"}}
		c := only(Charts(r), "scorecard")[0]
		lengths, colours := drawnBars(c)
		if w, _ := c.size(); len(lengths) != 5 || lengths[0] < 0.7*w {
			t.Fatalf("the bars have the lengths %v, of %v", lengths, w)
		}
		for i, want := range []float64{top, 1.5, 1.25, 1, 0.5} {
			if got := float64(lengths[i] / lengths[3]); math.Abs(got/want-1) > 1e-6 || (colours[i] == pale) != (i%4 != 0) {
				t.Errorf("bar %d has the length %v and the colour %v, want %v", i, got, colours[i], want)
			}
		}
	}
}

func TestHeapBarsAreSorted(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()...)
	r.Rows, r.Stages = r.Store, measured.Stages{Facts: measured.RunFacts{Named: true}}
	for i, row := range r.Rows {
		mib := map[string]float64{"rwmutex": 4, "sharded": 1, "epoch": 2}[row.Variant]
		r.Rows[i].Params = []measured.Param{{Key: "hold", Value: "1s"}}
		r.Rows[i].Metrics = []measured.Metric{{Name: "heap-growth-MiB", Value: mib}, {Name: "retained-versions"}}
	}
	c := only(Charts(r), "reader")[0]
	lengths, colours := drawnBars(c)
	if len(lengths) != 3 || math.Abs(float64(lengths[2]/lengths[0])-4) > 1e-6 || colours[1] == pale || colours[0] != pale ||
		!strings.Contains(c.Alt(), "lowest sharded 1 MiB") {
		t.Errorf("lengths %v, colours %v: %s", lengths, colours, c.Alt())
	}
}

func TestBarsGrowWithTheAmount(t *testing.T) {
	r := runOf(t, "a none 1 1, a few 1 1, a many 1 1")
	r.Rows[1].BytesPerOp, r.Rows[2].BytesPerOp = 10, 1000
	bars, _ := drawnBars(newDrawing(r).memory()[0])
	if len(bars) != 3 || bars[0] != 0 || bars[1] <= 0 || bars[2] <= bars[1] {
		t.Errorf("the bars of 0, 10 and 1000 bytes have the lengths %v", bars)
	}
}

func TestChartsShareOneRanking(t *testing.T) {
	d := newDrawing(scorecardtest.Run(scorecardtest.Three()...))
	if card, sweeps := d.verdict(), d.sweeps(); d.verdict() != card || &d.sweeps()[0] != &sweeps[0] {
		t.Error("each chart ranks the run again")
	}
}
