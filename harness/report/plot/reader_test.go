package plot

import (
	"fmt"
	"strings"
	"testing"

	"xidlab/harness/internal/oltp"
	"xidlab/internal/measured"
)

// readerRun has two variants beside a long reader, and cases that do not belong in its plots.
func readerRun(t *testing.T) *measured.Run {
	r := runOf(t, "a ycsb-a/rows=100000 2 4, b ycsb-a/rows=100000 2 3, a ycsb-a/hold=3s 1 9, a ycsb-a/hold=3s 2 2, "+
		"b ycsb-a/hold=3s 2 1, a ycsb-a/hold=3s/scan=true 2 1, b ycsb-a/hold=3s/scan=true 2 0.5, "+
		"a ycsb-b 2 7, a ycsb-a/reads=80 2 8, a txn 2 9")
	for i := range r.Rows {
		if _, held := r.Rows[i].Param("hold"); held {
			r.Rows[i].Metrics = []measured.Metric{{Name: oltp.RetainedVersions, Value: 1000 * float64(i)}}
		}
	}
	other := r.Rows[3] // in a mode that has fewer workloads
	other.GC, other.Metrics = "100", []measured.Metric{{Name: oltp.RetainedVersions, Value: 1e6}}
	r.Rows = append(r.Rows, other)
	return r
}

func TestReaderPlots(t *testing.T) {
	r := readerRun(t)
	charts := only(Charts(r), "reader")
	for i, want := range []string{
		"[[no reader 4000 3000] [idle for 3s 2000 1000] [scanning for 3s 1000 500]]",
		"[[idle for 3s 3 4] [scanning for 3s 5 6]]",
	} {
		if n := len(pointsOf(charts[i].panels...)); n != 6-2*i {
			t.Errorf("%s has %d points", charts[i].Name, n)
		}
		if _, rows := charts[i].Table(); fmt.Sprint(rows) != want || strings.Contains(charts[i].caption[0], "cap") {
			t.Errorf("%s: %v, %s; want %s", charts[i].Name, rows, charts[i].caption, want)
		}
	}
	r.Rows[4].Slices[0].Capped = true
	for _, c := range only(Charts(r), "reader") {
		if !strings.Contains(c.caption[0], "ended samples of b early") {
			t.Errorf("%s does not name the capped variant: %s", c.Name, c.caption)
		}
	}
	if charts, err := Select(Charts(runOf(t, "a ycsb-a 2 4, b ycsb-a 2 3")), "reader"); err == nil {
		t.Errorf("%d plots without a long reader", len(charts))
	}
}
