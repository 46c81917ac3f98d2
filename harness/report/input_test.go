package report

import (
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
)

func TestOnlyCountersReplaceCounters(t *testing.T) {
	file := func(explained bool) File {
		r := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: map[string]float64{"rwmutex": 40, "epoch": 20}})
		for i := range r.Rows {
			if r.Rows[i].Counters = nil; explained && r.Rows[i].Variant == "epoch" {
				r.Rows[i].Counters = []measured.Counter{{Name: "pushes", Value: 1}}
			}
		}
		return File{Run: r}
	}
	for _, c := range []struct {
		newer, older bool
		want         int
	}{{false, false, 1}, {false, true, 2}, {true, false, 1}, {true, true, 1}} {
		if got := len(current([]File{file(c.newer), file(c.older)})); got != c.want {
			t.Errorf("%+v: %d files", c, got)
		}
	}
}
