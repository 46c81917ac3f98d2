package summary

import (
	"strings"
	"testing"

	"xidlab/harness/report/sample"
	"xidlab/harness/result"
)

func TestLeadQuotesFewerThreadsOnlyForTheSameWorkload(t *testing.T) {
	times := map[string]float64{"rwmutex": 200, "epoch": 100}
	fixed := sample.Work{Workload: "tpc-b", Params: []result.Param{{Key: "workers", Value: "2"}}, Threads: 2, Times: times}
	for other, want := range map[string]bool{"tpc-b": true, "txn": false} {
		lead := New(sample.Run(sample.Work{Workload: other, Threads: 1, Times: times}, fixed)).Recommendation()[1]
		if strings.Contains(lead, "with 1 thread") != want {
			t.Errorf("beside %s: %s", other, lead)
		}
	}
}
