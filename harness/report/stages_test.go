package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/test/scorecardtest"
)

func TestOpensWithScorecard(t *testing.T) {
	const hostile = "<script>x</script>"
	run := scorecardtest.Run(append(scorecardtest.Three(), scorecardtest.Design{Name: hostile, Alone: 1, Trace: 1, Store: 1})...)
	run.Designs = result.Designs{{Variant: "sharded", Models: "SomeDB"}}
	var html strings.Builder
	if err := WriteHTML(&html, of(t, run)); err != nil {
		t.Fatal(err)
	}
	shown := regexp.MustCompile(`<p class="method" hidden>.*`).ReplaceAllString(html.String(), "")
	if n := strings.Count(shown, "(SomeDB)"); n != 1 || strings.Contains(shown, hostile) || strings.Contains(shown, "was not checked") {
		t.Errorf("the caveat about the model appears %d times, a name is not escaped, or the check is missing", n)
	}
	for _, next := range []string{"Choose epoch", "1.20× the throughput of sharded in the store", "scorecard.svg", "4.00±0%", "Live heap over time", "Throughput over time", "Horizon lag over time", "store.svg", "length-rival.svg", "overview.svg", "(short check)"} {
		var found bool
		if _, shown, found = strings.Cut(shown, next); !found {
			t.Fatalf("%q is missing or out of order", next)
		}
	}
}

func TestFindingsOfOlderRuns(t *testing.T) {
	old, newer := scorecardtest.Run(scorecardtest.Three()...), scorecardtest.Run(scorecardtest.Three()...)
	newer.Started = old.Started.Add(time.Hour)
	current := func() *Report {
		r, err := New(Current([]File{{Run: newer}, {Run: old}}), Options{})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	old.Checks[2].Violation = "a race"
	old.Designs = result.Designs{{Variant: "epoch", Source: "1"}}
	if newer.Designs = old.Designs; !strings.Contains(all(current()), "epoch violates") {
		t.Error("a short check of the same code resolved a violation")
	}
	if newer.Designs = (result.Designs{{Variant: "epoch", Source: "2"}}); !strings.Contains(all(current()), "Choose epoch") {
		t.Error("a violation outlasted its fix")
	}
	old.Endurance[1].Planned, old.Endurance[1].Stalls = 3600, true
	if r := current(); !slices.ContainsFunc(r.Caveats, func(c Text) bool { return strings.Contains(string(c), "sharded stalls") }) {
		t.Errorf("the stall of the longer run is missing: %q", r.Caveats)
	}
}

func TestCurveDisplacesNoParagraph(t *testing.T) {
	run := scorecardtest.Run(scorecardtest.Three()...)
	run.Designs = result.Designs{{Variant: "sharded", SessionsOnly: true}}
	run.RanksByStore = true
	without := of(t, run).Answer
	for _, work := range []string{"0", "20us"} {
		for _, row := range run.Store {
			row.Params = append(slices.Clone(row.Params), result.Param{Key: "work", Value: work})
			run.Work = append(run.Work, row)
		}
	}
	with := of(t, run).Answer
	if len(with) != 4 || !strings.Contains(with[1].Plain(), "At work=20us") || with[3] != without[2] {
		t.Errorf("the answer is %q, and was %q", with, without)
	}
}
