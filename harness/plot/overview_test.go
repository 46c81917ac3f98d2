package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"xidlab/harness/result"
	"xidlab/harness/summary"
	"xidlab/internal/test/scorecardtest"
)

func TestOverviewShowsTheSummary(t *testing.T) {
	r := sampleRun(1, 2)
	c, s := only(Charts(r), "overview")[0], summary.New(r)
	for i, p := range s.Panels {
		for _, of := range append(p.Cases, p.Overall) {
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
	r.Rows = slices.DeleteFunc(r.Rows, func(row result.Row) bool { return row.Variant != "sharded" })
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

func TestChartsCompareWithTheBestOtherDesign(t *testing.T) {
	designs := append(scorecardtest.Three(), scorecardtest.Design{Name: "epoch-tsc", Alone: 8, Trace: 3, Store: 1.5})
	for name, want := range map[string][]string{
		"scorecard":       {"alone", "0.125×", "0.25×", "2×", "4×"},
		"length-rival":    {"1", "0.667×", "0.833×", "1.2×", "1.2×"},
		"length-baseline": {"1", "1.25×", "1.5×", "1.5×"},
	} {
		charts := Charts(scorecardtest.Run(designs...))
		_, rows := charts[slices.IndexFunc(charts, func(c *Chart) bool { return c.Name == name })].Table()
		for i := range rows[0] {
			rows[0][i], _, _ = strings.Cut(rows[0][i], " (")
		}
		if !slices.Equal(rows[0], want) {
			t.Errorf("%s starts with %q, want %q", name, rows[0], want)
		}
	}
	if c := only(Charts(scorecardtest.Run(designs[2:]...)), "scorecard")[0]; c.Title() != "Speed-up over epoch" {
		t.Errorf("with one design the title is %q", c.Title())
	}
}

func TestBarsGrowWithTheAmount(t *testing.T) {
	r := runOf(t, "a none 1 1, a few 1 1, a many 1 1")
	r.Rows[1].BytesPerOp, r.Rows[2].BytesPerOp = 10, 1000
	var drawn recorder.Canvas
	newDrawing(r).memory()[0].draw(draw.NewCanvas(&drawn, 800, 300))
	var width vg.Length
	var bars []vg.Length
	for _, action := range drawn.Actions {
		if set, ok := action.(*recorder.SetLineWidth); ok {
			width = set.Width
		} else if s, ok := action.(*recorder.Stroke); ok && width == 4 {
			bars = append(bars, s.Path[1].Pos.X-s.Path[0].Pos.X)
		}
	}
	if len(bars) != 3 || bars[0] != 0 || bars[1] <= 0 || bars[2] <= bars[1] {
		t.Errorf("the bars of 0, 10 and 1000 bytes have the lengths %v", bars)
	}
}
