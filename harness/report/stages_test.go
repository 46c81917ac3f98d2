package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestOpensWithScorecard(t *testing.T) {
	const hostile = "<script>x</script>"
	run := scorecardtest.Run(append(scorecardtest.Three(), scorecardtest.Design{Name: hostile, Alone: 1, Trace: 1, Store: 1})...)
	run.Designs = evidence.Designs{{Variant: "sharded", Models: "SomeDB"}}
	html := written(t, WriteHTML, of(t, run))
	shown := regexp.MustCompile(`<p class="method">.*`).ReplaceAllString(html, "") // these are folded
	if n := strings.Count(shown, "(SomeDB)"); n != 2 || strings.Contains(shown, hostile) || strings.Contains(shown, "was not checked") {
		t.Errorf("the caveat about the model appears %d times, a name is not escaped, or the check is missing", n)
	}
	for _, next := range []string{"Choose epoch", "1.50× the throughput of rwmutex", `"slide-1-choice"`, "sharded (model)", "1.50±0%", "is a model", `<details class="more"`, "4.00±0%", `data-plot="store"`, `"length-rival"`, "Live heap over time", "Throughput over time", "Horizon lag over time", `"overview"`, "(short check)"} {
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
		return mustNew(t, current([]File{{Run: newer}, {Run: old}}), Options{})
	}
	old.Checks[2].Violation = "a race"
	old.Designs = evidence.Designs{{Variant: "epoch", Source: "1"}}
	if newer.Designs = old.Designs; !strings.Contains(all(current()), "epoch violates") {
		t.Error("a short check of the same code resolved a violation")
	}
	if newer.Designs = (evidence.Designs{{Variant: "epoch", Source: "2"}}); !strings.Contains(all(current()), "Choose epoch") {
		t.Error("a violation outlasted its fix")
	}
	old.Endurance[1].Planned, old.Endurance[1].Stalls = 3600, true
	if r := current(); !slices.ContainsFunc(r.Caveats, func(c richText) bool { return strings.Contains(string(c), "sharded stalls") }) {
		t.Errorf("the stall of the longer run is missing: %q", r.Caveats)
	}
}

func TestFirstScreenHasThePlotsOfTheVerdict(t *testing.T) {
	// with gives each case of the store the values of a parameter. With named, these are the user's workloads.
	with := func(named bool, key string, values ...string) *measured.Run {
		run := scorecardtest.Run(scorecardtest.Three()...)
		for _, value := range values {
			for _, row := range run.Store {
				row.Params = append(slices.Clone(row.Params), measured.Param{Key: key, Value: value})
				if key == "hold" {
					row.Metrics = []measured.Metric{{Name: verdict.HeapGrowth, Value: 9}, {Name: "retained-versions"}}
				}
				run.Work = append(run.Work, row)
			}
		}
		if named {
			run.Rows, run.Stages = run.Work, measured.Stages{Facts: measured.RunFacts{Named: true}}
			run.Facts.Swept = when(len(values) > 1, key)
		}
		return run
	}
	drawn := regexp.MustCompile(`data-plot="([^"]*)"`)
	for run, want := range map[*measured.Run]string{
		with(false, "work", "0", "20us"): "slide-1-choice slide-2-threads", with(true, "work", "20us"): "scorecard",
		with(true, "work", "0", "20us"): "sweep-work-baseline", with(true, "ops", "2", "8"): "length-baseline",
		with(true, "hold", "1s"): "reader-heap scorecard",
	} {
		r, page := of(t, run), new(strings.Builder)
		if r.Sections = nil; WriteHTML(page, r) != nil {
			t.Fatal("no page")
		}
		first, _, _ := strings.Cut(page.String(), `<details class="more"`)
		var plots []string
		for _, m := range drawn.FindAllStringSubmatch(first, -1) {
			plots = append(plots, m[1])
		}
		if strings.Join(plots, " ") != want {
			t.Errorf("the first screen has %q, want %s", plots, want)
		}
	}
}
