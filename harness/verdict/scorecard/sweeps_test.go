package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func sweeps(r *measured.Run) []verdict.Sweep { return verdict.Sweeps(r, verdict.Decide(r)) }

func outline(sweeps []verdict.Sweep, variant string) string {
	var parts []string
	for _, w := range sweeps {
		for _, p := range w.Points {
			if p.Variant == variant {
				parts = append(parts, fmt.Sprintf("%s/%d@%s %.2f %.2f %s",
					w.Row.Workload, w.Row.Threads, p.Value, p.OverBaseline.Median,
					cmp.Or(p.OverRival, new(verdict.Figure)).Median, p.Rival))
			}
		}
	}
	return strings.Join(parts, "; ")
}

func TestSweeps(t *testing.T) {
	const want = "tpc-b/2@1 1.50 1.20 sharded; tpc-b/2@16 1.00 1.00 sharded"
	r := scorecardtest.Run(scorecardtest.Three()...)
	if got := outline(sweeps(r), "epoch"); got != want {
		t.Errorf("the store stage: %s", got)
	}
	if got := verdict.Decide(r).Line("epoch").Columns[verdict.Store].Median; got < 1.499 || got > 1.501 {
		t.Errorf("further lengths change the scorecard's store to %v", got)
	}

	selected := *r
	selected.Rows, selected.Stages = slices.Concat(r.Store, r.Lengths), measured.Stages{}
	for _, row := range r.Store[:2] { // the usual length, named
		row.Params = append(slices.Clone(row.Params), measured.Param{Key: "ops", Value: "1"})
		selected.Rows = append(selected.Rows, row)
	}
	if got := outline(sweeps(&selected), "epoch"); got != want {
		t.Errorf("selected workloads: %s", got)
	}

	r.Checks[1].Violation = "wrong"
	if got := outline(sweeps(r), "epoch"); !strings.HasPrefix(got, "tpc-b/2@1 1.50 1.50 rwmutex") {
		t.Errorf("beside a rival that violates the contract: %s", got)
	}
	if r.Lengths = nil; len(sweeps(r)) > 0 {
		t.Error("one length makes a sweep")
	}
}

func TestSweepsUseTheRecordedDefaults(t *testing.T) {
	r := namedRun("ycsb-a 2 epoch=1 epoch/block=8=2; ycsb-a/reads=80 2 epoch=1 epoch/block=8=2")
	r.Designs = evidence.Designs{{Variant: "epoch", Facts: evidence.DesignFacts{Family: "epoch", Defaults: "/block=16"}}}
	for i := range r.Rows {
		r.Rows[i].Facts = measured.RowFacts{Kind: measured.KindStore, Defaults: "/reads=60"}
	}
	values := map[string][]string{}
	for _, w := range sweeps(r) {
		values[w.Key] = w.Values()
	}
	if got := fmt.Sprint(values); got != "map[block:[16 8] reads:[60 80]]" {
		t.Error(got)
	}
}

// The rival is the best other design in the mean, although it is not in each case. It must have run all cases.
func TestSweepHasOneRival(t *testing.T) {
	r := namedRun("ycsb-a/ops=4 2 rwmutex=1 a=2 b=8 epoch=8 epoch-tsc=8; ycsb-a/ops=16 2 rwmutex=1.5 a=1 epoch=2 epoch-tsc=2")
	for _, r.Facts.Paced = range []bool{false, true} { // with a choice, and without
		const want = "ycsb-a/2@4 1.00 0.50 a; ycsb-a/2@16 1.00 1.50 a | ycsb-a/2@4 8.00 4.00 a; ycsb-a/2@16 1.33 2.00 a"
		if got := outline(sweeps(r), "rwmutex") + " | " + outline(sweeps(r), "epoch"); got != want {
			t.Error(got)
		}
	}
	r = namedRun("ycsb-a/ops=4 2 epoch=2 a=1; ycsb-a/ops=16 2 epoch=2")
	says(t, outline(sweeps(r), "epoch"), "2.00 a") // no rival has run all cases
	r = namedRun("ycsb-a/ops=4 2 epoch=2 hekaton=2.02; ycsb-a/ops=16 2 epoch=2 hekaton=2.02")
	says(t, outline(sweeps(r), "epoch"), "0.99 hekaton") // the choice is not the fastest
}
