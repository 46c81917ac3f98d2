package evidence

import (
	"testing"
)

func TestCrossover(t *testing.T) {
	curve := func(variant string, rates ...float64) Curve {
		c := Curve{Variant: variant}
		for i, rate := range rates {
			c.Points = append(c.Points, Point{Cores: 1 << i, Rate: rate, Low: rate / 2, High: rate * 2})
		}
		return c
	}
	flat := curve("flat", 10, 10, 10, 10)
	for want, other := range map[string]Curve{
		"b is predicted to overtake flat at 2 cores; from 8 cores on, its lead exceeds the error bands.":      curve("b", 6, 12, 24, 48),
		"b is predicted to overtake flat at 8 cores, but its error band overlaps another variant's.":          curve("b", 60, 6, 6, 12),
		"flat is predicted to be fastest at every core count, but its error band overlaps another variant's.": curve("b", 1, 1, 1, 9),
		"flat and b are predicted to tie for fastest with the most cores.":                                    curve("b", 1, 1, 1, 10),
	} {
		x, ok := new(Prediction).Crossover([]Curve{flat, other})
		if !ok || x.Sentence(func(s string) string { return s }) != want {
			t.Errorf("got %+v, want %s", x, want)
		}
	}
	if _, ok := new(Prediction).Crossover([]Curve{flat}); ok {
		t.Error("one curve has a crossover")
	}
}

func TestTargets(t *testing.T) {
	exact := Case{Workload: "w", Threads: 8, Measured: 1, Predicted: 1}
	fitted := Case{Measured: 1, Predicted: 50, Fitted: true}
	for missed, v := range map[int]Validation{
		-1: {Run: &Trial{Cases: []Case{exact, fitted, {Workload: "w", Threads: 8, Measured: 2, Predicted: 2}}}},
		0:  {Published: []Trial{{Cases: []Case{{Measured: 1, Predicted: 1.3}, {Measured: 1, Predicted: 0.7}, {Measured: 1, Predicted: 2}}}}},
		1:  {Published: []Trial{{Machine: Profile{Name: TargetChip}, Cases: []Case{exact, {Measured: 1, Predicted: 0.49}}}}},
		2:  {Run: &Trial{Cases: []Case{{Measured: 1, Predicted: 0.7}}}},
		3:  {Run: &Trial{Cases: []Case{exact, exact, {Workload: "w", Threads: 8, Measured: 2, Predicted: 0.9}}}},
	} {
		if missed != 1 {
			v.Published = append(v.Published, Trial{Machine: Profile{Name: TargetChip}, Cases: []Case{exact, fitted}})
		} else {
			v.Published = append(v.Published, Trial{Cases: []Case{exact}})
		}
		targets := v.Targets()
		for i, x := range targets {
			if x.Met == (i == missed) || len(targets) <= missed {
				t.Errorf("want a miss of target %d only: %+v", missed, targets)
			}
		}
	}
}

func TestOnlySimulatedCasesAreJudged(t *testing.T) {
	linear := Case{Measured: 1, Predicted: 1, Private: true}
	v := Validation{Published: []Trial{{Cases: []Case{linear, linear, {Measured: 1, Predicted: 3, Locks: true}}}}}
	if targets := v.Targets(); len(targets) != 2 || targets[0].Met || targets[1].Met || targets[1].Found != "0 of 1" {
		t.Errorf("%+v", targets)
	}
}

func TestOrderCountsSignificantPairs(t *testing.T) {
	slow := Case{Measured: 1, Low: 0.5, High: 2, Samples: 9, Predicted: 2}
	for fast, want := range map[Case]int{
		{Measured: 3, Low: 2.5, High: 4, Samples: 4}: 1,
		{Measured: 3, Low: 1.5, High: 4, Samples: 9}: 0,
		{Measured: 3, Low: 2.5, High: 4, Samples: 3}: 0,
	} {
		if pairs, wrong := (Cases{slow, fast}).Order(); pairs != want || len(wrong) != want {
			t.Errorf("%+v: %d pairs, %d wrong", fast, pairs, len(wrong))
		}
	}
}
