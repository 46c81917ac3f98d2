package render

import (
	"bytes"
	"strings"
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

// explained is a run with made-up counters: two variants that mean the same by a
// name, a third that does not; counters of all sizes; rows that are not shown.
func explained() *measured.Run {
	slice := func(threads int) []measured.Slice {
		return []measured.Slice{{Ops: int64(threads), Seconds: 1, WorkerOps: make([]int64, threads)}}
	}
	row := func(workload, variant string, threads int, pinned bool, counters ...measured.Counter) measured.Row {
		return measured.Row{Workload: workload, Variant: variant, Threads: threads, Pinned: pinned, GC: "off", Slices: slice(threads), Counters: counters}
	}
	long := "a reader met a transaction in progress and told it that it must not finish at or below the number that the reader has"
	pushes := func(n float64) measured.Counter { return measured.Counter{Name: "pushes", Meaning: long, Value: n} }
	held := func(n float64) measured.Counter {
		return measured.Counter{Name: "held", Meaning: "segments in the directory", Value: n, Gauge: true}
	}
	return &measured.Run{Rows: []measured.Row{
		row(measured.FetchAdd, measured.Reference, 2, true),
		row("txn", "epoch", 1, true, pushes(1e6), held(1e6)),
		row("txn", "plain", 1, true),
		row("txn", "epoch", 2, true, pushes(1234.5), held(17)),
		row("txn", "ordered", 2, true, pushes(12.345), held(2), measured.Counter{Name: "retries", Meaning: "again", Value: 0.0001}),
		row("txn", "other", 2, true, measured.Counter{Name: "held", Meaning: "locks that are held", Value: 0.25, Gauge: true}),
		row("txn", "plain", 2, true),
		row("txn", "epoch", 2, false, pushes(1e6)),
		row("idle", "epoch", 2, true),
	}}
}

func TestExplanation(t *testing.T) {
	var out bytes.Buffer
	if err := Explanation(&out, explained()); err != nil {
		t.Fatal(err)
	}
	testfile.Golden(t, "explain.txt", out.String())
	for line := range strings.Lines(out.String()) {
		if n := len([]rune(line)); n > 101 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	out.Reset()
	if err := Explanation(&out, &measured.Run{}); err != nil || !strings.Contains(out.String(), "have no counters") {
		t.Errorf("%v: of nothing it says\n%s", err, out.String())
	}
}
