package scorecard

import (
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// Medians of ratios are not transitive: a is ahead of b over rwmutex, but behind it over b.
func TestAnotherBaselineKeepsTheChoice(t *testing.T) {
	r := scorecardtest.Run()
	r.Stages = measured.Stages{Facts: measured.RunFacts{Named: true}}
	for i, speeds := range [][]float64{{0.5, 0.5, 0.5}, {1, 4, 7}, {2, 3, 9}} {
		row := scorecardtest.Row([]string{"rwmutex", "a", "b"}[i], "txn", 2, 24, 1)
		for k := range row.Slices {
			row.Slices[k].Seconds /= speeds[k%3]
		}
		r.Rows = append(r.Rows, row)
	}
	if err := inspect.SetBaseline("b", r); err != nil {
		t.Fatal(err)
	}
	const want = "Choose a or b, but this run cannot tell which is fastest: a has 0.78×"
	if got := Headline(verdict.Decide(r)); !strings.HasPrefix(got, want) {
		t.Error(got)
	}
}
