package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// repeated gives each case so many samples.
func repeated(r *measured.Run, samples int) *measured.Run {
	for i := range r.Rows {
		r.Rows[i].Slices = slices.Repeat(r.Rows[i].Slices[:1], samples)
	}
	return r
}

// curves returns the number of points of each line that is drawn with this width.
func curves(c *Chart, width vg.Length) (points []int) {
	for _, path := range record(c).strokes[width] {
		points = append(points, len(path))
	}
	return points
}

func TestNoLineJoinsASingleSample(t *testing.T) {
	for name, cases := range map[string]string{
		"throughput-txn": "epoch txn 1 1, epoch txn 2 1, epoch txn 3 1, epoch txn 4 1, epoch txn 5 1, epoch txn 6 1",
		"sweep-ops": "a tpc-b/ops=1 2 1, a tpc-b/ops=2 2 1, a tpc-b/ops=3 2 1, a tpc-b/ops=4 2 1, a tpc-b/ops=5 2 1," +
			"a tpc-b/ops=6 2 1",
	} {
		r := repeated(runOf(t, cases), 2)
		r.Rows[2].Slices = r.Rows[2].Slices[:1]
		charts, err := Select(Charts(r), name)
		if err != nil {
			t.Fatal(err)
		}
		if got := curves(charts[0], 1.6); len(got) < 2 || !slices.Equal(got[:2], []int{2, 3}) {
			t.Errorf("%s has lines of %v points", name, got)
		}
	}
}

func TestTheMainDesignsStandOut(t *testing.T) {
	var cases []string
	for _, v := range strings.Fields("rwmutex sharded epoch epoch-tsc procarray readview mine") {
		cases = append(cases, v+" txn 1 1", v+" txn 2 1")
	}
	r := repeated(runOf(t, strings.Join(cases, ",")), 2)
	r.Designs, r.Facts = evidence.Designs{{Variant: "mine", Source: "1"}}, measured.RunFacts{Baseline: "readview"}
	order := func(r *measured.Run) (text string) {
		for _, l := range Charts(r)[0].panels[0].minorFirst {
			text += fmt.Sprint(" ", l.name, map[bool]string{true: "-"}[l.minor])
		}
		return text
	}
	if got := order(r); got != " epoch-tsc- procarray- rwmutex sharded epoch readview mine" {
		t.Errorf("the lines are drawn in the order%s", got)
	}
	c := Charts(r)[0]
	svg, _ := c.Encode("svg")
	page, _ := c.Inline("a")
	if strong := hex(lookOf(ownLook("procarray")).color); len(curves(c, 1.6)) != 5 ||
		strings.Contains(string(svg), strong) || strings.Count(page, fmt.Sprintf("color-mix(in srgb,var(--look-%d)", ownLook("procarray"))) == 0 {
		t.Errorf("procarray does not recede; %d lines are thick", len(curves(c, 1.6)))
	}
	if r.Facts.Omitted = 1; strings.Contains(order(r)+" ", "- ") {
		t.Errorf("variants of a default run recede:%s", order(r))
	}
	r.Facts.Omitted = 0
	selected := order(verdict.Showing(r, []string{"epoch", "procarray"}))
	if r.Facts.OwnVariants = true; strings.Contains(order(r)+selected+" ", "- ") {
		t.Errorf("selected variants recede:%s and%s", order(r), selected)
	}
}

func TestALagWithGapsIsLeftOut(t *testing.T) {
	r := runOf(t, "sharded log 2 1, epoch log 2 1, osic log 2 1, mine log 2 1")
	for i, row := range r.Rows {
		r.Rows[i].Metrics, r.Rows[i].Facts.LagHasGaps = []measured.Metric{{Name: lagMedian, Value: 170e6}}, i > 0
		r.Endurance = append(r.Endurance, measured.Endurance{Variant: row.Variant, Planned: 1, LagHasGaps: i == 3,
			Intervals: []measured.Interval{{End: 1, LagTransactions: 5}}})
	}
	for _, c := range []struct{ name, lines, note string }{
		{"horizon", "sharded", "xids too: epoch, mine and osic."},
		{"endurance-lag", "sharded epoch osic", "xids too: mine."}, {"endurance-heap", "sharded epoch osic mine", ""},
	} {
		charts, err := Select(Charts(r), c.name)
		if err != nil {
			t.Fatal(err)
		}
		lines := charts[0].Series()
		if note := charts[0].caption[0]; strings.Join(lines, " ") != c.lines || !strings.Contains(note, c.note) {
			t.Errorf("%+v: %v; %s", c, lines, note)
		}
	}
}
