package plot

import (
	"strings"
	"testing"

	"xidlab/internal/evidence"
)

func TestEachPanelHasItsMachinesCurves(t *testing.T) {
	var all []*evidence.Prediction
	for i, name := range []string{"a", "b", "c"} {
		rate := 1e6 * float64(i+1)
		all = append(all, &evidence.Prediction{
			Machine: evidence.Profile{Name: name, Levels: []evidence.CoreGroup{{Cores: 2}}},
			Curves: []evidence.Curve{{Variant: "v", Workload: "w", Work: 1,
				Points: []evidence.Point{{Cores: 1, Rate: rate, Low: rate / 2, High: 2 * rate}}}},
			Withheld: []evidence.Withheld{{Workload: "w", Reason: "it is busy"}, {Workload: "x", Reason: "elsewhere"}},
		})
	}
	all[0].Others, all[0].Withheld = all[1:], nil
	longer := all[2].Curves[0]
	longer.Variant, longer.Points = "longer", append(longer.Points, evidence.Point{Cores: 2, Rate: 1})
	all[2].Curves = append(all[2].Curves, longer)
	c := Predicted(&evidence.File{Prediction: all[0]}, nil)[0]
	if len(c.panels) != 3 || strings.Count(c.subtitle, "it is busy") != 1 || strings.Contains(c.subtitle, "elsewhere") {
		t.Fatalf("%d panels below %s", len(c.panels), c.subtitle)
	}
	if lines := c.panels[2].lines; lines[0].remark != " (to 1 on c)" || lines[1].remark != "" {
		t.Errorf("%+v", lines)
	}
	for i, pn := range c.panels {
		y, pt := float64(i+1), pn.lines[0].points[0]
		if pn.title != all[i].Machine.Name || pt.y != y || pt.lo != y/2 || pt.hi != 2*y {
			t.Errorf("the panel %s has %+v", pn.title, pt)
		}
	}
}
