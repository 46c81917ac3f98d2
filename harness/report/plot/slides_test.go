package plot

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// bars lists those of a chart, which must have no lines.
func bars(t *testing.T, r *measured.Run, name string) (text string) {
	t.Helper()
	charts, err := Select(Charts(r), name)
	if err != nil {
		t.Fatal(err)
	}
	c, legible := charts[0].Slide()
	if c.bars == nil || c.logBars() || !legible {
		t.Errorf("%s has the bars %v, legible: %v", name, c.bars, legible)
	}
	for _, p := range c.panels {
		for _, l := range p.lines {
			for _, pt := range l.points {
				text += fmt.Sprintf("%s %.3g; ", l.name, pt.y)
			}
		}
	}
	return text
}

func TestCategoriesAreBars(t *testing.T) {
	r := runOf(t, "rwmutex txn 2 2, epoch txn 2 4, epoch/padding=false txn 2 1")
	if got := bars(t, r, "sweep-padding"); got != "rwmutex 2; epoch, padding=true 4; epoch, padding=false 1; " {
		t.Error(got)
	}
	r.Rows[0].BytesPerOp, r.Rows[1].BytesPerOp = 40, 0.2
	if got := bars(t, r, "memory-bytes"); got != "rwmutex 40; epoch 0.2; epoch/padding=false 0; " {
		t.Error(got)
	}
	for name, file := range map[string]string{"sweep-padding": "sweep-padding-log", "memory-bytes": "memory-bytes"} {
		charts, err := Select(Charts(r), name+"-log", name+"-linear")
		if err != nil || len(charts) != 2 || charts[1].Name != file || !charts[1].figure.log || charts[0].figure.log {
			t.Fatalf("%s lacks a scale: %v", name, err)
		}
		record(charts[1])
	}
	r.Rows = []measured.Row{scorecardtest.Row("epoch", "txn", 2, 1, 1), scorecardtest.Row("epoch", "txn", 2, 1, 3)}
	r.Rows[1].Pinned, r.Facts = true, measured.RunFacts{Named: true}
	if got := bars(t, r, "scorecard"); got != "unpinned, gc ballast 2; pinned, gc ballast 6; " {
		t.Error(got)
	}
}

func TestTheSlideOfAPredictionHasFewLines(t *testing.T) {
	p := &evidence.Prediction{Machine: evidence.Profile{Name: "chip", Levels: []evidence.CoreGroup{{Cores: 8}}}}
	gains := map[string]float64{"rwmutex": 2, "sharded": 7.7, "epoch": 8, "mine": 7.2}
	for _, v := range append(slices.Clone(familiar), "mine") {
		c := evidence.Curve{Variant: v, Workload: "w", Unit: "op", Work: 2 * time.Microsecond}
		for i, rate := range []float64{4e5, 4e5 * max(gains[v], 1)} {
			c.Points = append(c.Points, evidence.Point{Cores: 1 + 7*i, Rate: rate, Low: rate / 2, High: rate * 2})
		}
		p.Curves = append(p.Curves, c)
	}
	p.Failures = []evidence.Failure{{Variant: "broken", Workload: "w"}}
	p.Withheld = []evidence.Withheld{{Variant: "osic", Workload: "w", From: 16}, {Variant: "mine", Workload: "w", From: 16}}
	page := Predicted(&evidence.File{Prediction: p, Designs: evidence.Designs{{Variant: "mine", Source: "1"}}}, nil)[0]
	slide, legible := page.Slide()
	var lines []string
	for _, l := range slide.panels[0].lines {
		lines = append(lines, fmt.Sprintf("%s %.2g", l.name, l.points[1].y))
	}
	if got := strings.Join(lines, "; "); got != "ideal 4; rwmutex 0.8; sharded, epoch 3.1; mine 2.9" || !legible {
		t.Errorf("the slide has %s; legible: %v", got, legible)
	}
	drawn := record(slide)
	if caption := drawn.caption(t); len(drawn.texts[titleSize]) > 2 ||
		!strings.HasPrefix(slide.title, "PREDICTED") || !strings.Contains(slide.title, "epoch scale to 8 cores") ||
		!strings.Contains(caption, "No figure for mine from 16") || !strings.Contains(caption, "contract: broken") {
		t.Errorf("the title is %q, and the caption %q", slide.title, caption)
	}
	if pdf, err := PDF(slide); err != nil || !bytes.Contains(pdf, []byte("/ca 0.0")) {
		t.Errorf("the bands are opaque in a PDF (%v)", err)
	}
	if len(page.Series()) != len(p.Curves) {
		t.Errorf("the page has only %v", page.Series())
	}
}

func TestOnlyLinesWithTheSameDoubtsAreMerged(t *testing.T) {
	long := strings.Repeat("x", 30)
	at := func(name string, y float64, hollow bool) line {
		return line{name: name, points: []point{{y: y, hollow: hollow}}}
	}
	remarked := at("remarked", 1, false)
	remarked.remark = "hypothetical"
	lines, caption := merged([]line{
		at("a", 1, false), at("unsteady", 1, true), remarked, at("b", 1, false), at("c", 2, false), at(long, 2, false),
	})
	var got []string
	for _, l := range lines {
		got = append(got, l.name)
	}
	want := []string{"a, b", "unsteady", "remarked", "c and 1 more", "The line of c also stands for " + long + "."}
	if got = append(got, caption...); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
