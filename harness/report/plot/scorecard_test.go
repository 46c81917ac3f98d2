package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testsize"
)

func TestMainPlotPrintsTheVerdict(t *testing.T) {
	drawn := 0
	for seed := range uint64(testsize.Pick(60, 1000)) {
		r := scorecardtest.Random(seed)
		d := newDrawing(r)
		for _, c := range d.scorecard() {
			v := d.verdict()
			for _, l := range firstLines(c.panels) {
				chosen := slices.Contains(v.Choice.Chosen, l.name) && v.Choice.Outcome != verdict.AllTie
				coloured := chosen && (v.Choice.Outcome != verdict.FewSamples || l.name == v.Choice.Chosen[0])
				if l.grey == (coloured || v.Line(l.name).Users) || slices.Contains(r.Failed(), l.name) ||
					l.points[0].y != v.Line(l.name).Speedup.Median {
					t.Errorf("seed %d: %s has the bar %v, grey: %v; the choice is %v", seed, l.name, l.points,
						l.grey, v.Choice)
				}
			}
			for _, l := range v.Standings {
				if l.Speedup == nil && !strings.Contains(c.caption[0], l.Variant) {
					t.Errorf("seed %d: the plot omits %s silently", seed, l.Variant)
				}
			}
			failed := slices.ContainsFunc(v.Lines, func(l *verdict.Line) bool { return l.Failed })
			if drawn++; c.title != scorecard.ChoiceTitle(v) || !strings.HasPrefix(scorecard.Headline(v), c.title[:9]) ||
				strings.Contains(c.caption[0], "violation") != failed {
				t.Errorf("seed %d: the caption is %q", seed, c.caption[0])
			}
		}
	}
	if drawn == 0 {
		t.Error("no run has the plot")
	}
}

func TestEveryPlotOfAnExcludedVariantSaysSo(t *testing.T) {
	for _, c := range Charts(verdict.Excluding(scorecardtest.Run(scorecardtest.Three()...), []string{"epoch"})) {
		shown := slices.Contains(c.Series(), "epoch")
		if shown && !slices.Contains(c.caveats, "Not recommended for a violation of the contract: epoch.") {
			t.Errorf("%s has the caveats %q", c.Name, c.caveats)
		}
	}
}

func TestSlideAndCurveOfADefaultRun(t *testing.T) {
	r := scorecardtest.Run()
	r.Designs = evidence.Designs{{Variant: "mine", Source: "hash"}}
	for i, variant := range strings.Fields("rwmutex mine d c b a") {
		r.Store = append(r.Store, scorecardtest.Row(variant, "ycsb-a", 2, 12, float64(1+i)))
		for _, work := range []string{"0", "20us"} {
			r.Work = append(r.Work,
				scorecardtest.Row(variant, "ycsb-a", 2, 12, float64(1+i), measured.Param{Key: "work", Value: work}))
		}
	}
	d := newDrawing(r)
	if c := only(Charts(r), "scorecard")[0]; !strings.Contains(c.subtitle,
		"on 2 CPUs when a transaction takes 330 ns") ||
		!strings.HasPrefix(c.title, "Choose a: ") {
		t.Errorf("the slide has the subtitle %q and the caveats %q", c.subtitle, c.caveats)
	}
	var got []string
	c := d.workCurve()[0]
	for _, l := range firstLines(c.panels) {
		got = append(got, fmt.Sprintf("%s=%.0f,%.0f", l.name, l.points[0].y, l.points[1].y))
	}
	if fmt.Sprint(got) != "[a=6,6 mine=2,2 b=5,5 c=4,4]" || !strings.Contains(c.subtitle, "ycsb-a on 2 workers") ||
		!slices.Contains(c.caveats, "Not shown: d.") {
		t.Errorf("the curve has %v, of %s", got, c.subtitle)
	}
}
