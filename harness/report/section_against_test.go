package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/test/sample"
)

// The model loses overall, and wins only at a thread count that the summary leaves out.
func TestEveryWinOverEpochIsListed(t *testing.T) {
	for samples, want := range map[int]string{20: "Significantly higher", 3: "Ahead, but"} {
		run := sample.Run()
		run.Designs = evidence.Designs{{Variant: "sharded", Models: "Some DB"}}
		for i, ns := range []float64{60, 10, 60} {
			sample.Add(run, sample.Work{Workload: "txn", Threads: 1 << i, Slices: samples, Times: map[string]float64{"rwmutex": 90, "sharded": ns, "epoch": 20}})
		}
		sections := of(t, run).Sections
		got := fmt.Sprint(sections[slices.IndexFunc(sections, func(s *section) bool { return s.ID == "against" })].Blocks)
		if !strings.Contains(got, want) || strings.Count(got, "`txn`") != 1 || !strings.Contains(got, "`sharded` (model of Some DB) with 2 threads: `txn`") {
			t.Errorf("%d samples: %s", samples, got)
		}
		if !strings.Contains(got, "no lead in throughput for `rwmutex`.") {
			t.Errorf("%d samples: the slower variant is not named: %s", samples, got)
		}
	}
}
