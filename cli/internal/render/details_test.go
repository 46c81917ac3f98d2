package render

//ci:skip-package race

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/testtext"
)

func slicesOf(ns float64, threads, n int) (list []measured.Slice) {
	for range n {
		s := measured.Slice{Seconds: ns / 1e3, Contamination: measured.Contamination{CoRun: 1}}
		for range threads {
			s.Ops += 1e6
			s.WorkerOps = append(s.WorkerOps, 1e6)
		}
		list = append(list, s)
	}
	return list
}

func TestWriteCollections(t *testing.T) {
	r := &measured.Run{Rows: []measured.Row{
		{Workload: "w", Variant: "a", Threads: 1, GC: "ballast", GCCycles: 99, Slices: slicesOf(100, 1, 5)},
		{Workload: "w", Variant: "a", Threads: 2, GC: "ballast", GCCycles: 10, GCPause: 5 * time.Millisecond, Slices: slicesOf(100, 2, 5)},
		{Workload: "w", Variant: "b", Threads: 2, GC: "off", Slices: slicesOf(100, 2, 5)},
	}}
	var out bytes.Buffer
	if err := writeCollections(&out, r); err != nil || !strings.Contains(out.String(), "\n  w, unpinned, gc ballast  20 1%") || strings.Contains(out.String(), "gc off") {
		t.Errorf("%v\n%s", err, out.String())
	}
	out.Reset()
	if err := writeCollections(&out, &measured.Run{Rows: r.Rows[2:]}); err != nil || out.Len() > 0 {
		t.Errorf("nothing was collected: %v\n%s", err, out.String())
	}
}

func TestWriteScaling(t *testing.T) {
	r := &measured.Run{Env: evidence.Env{GOMAXPROCS: 8}}
	for _, n := range []int{1, 2, 3, 4, 8} {
		r.Rows = append(r.Rows, measured.Row{Workload: "w", Variant: "flat", Threads: n, Pinned: true, GC: "off", Slices: slicesOf(100*float64(n), n, 6)})
		if n < 3 {
			r.Rows = append(r.Rows, measured.Row{Workload: "w", Variant: "two", Threads: n, Pinned: true, GC: "off", Slices: slicesOf(100, n, 6)})
		}
		r.Rows = append(r.Rows, measured.Row{Workload: "w", Variant: "flat", Threads: n, GC: "off", Slices: slicesOf(100, n, 6)})
	}
	r.Rows[0].Slices[0].Contamination.Moved = true // one of six: no doubt
	var out bytes.Buffer
	if err := Scaling(&out, r); err != nil {
		t.Fatal(err)
	}
	testtext.Contains(t, out.String(), "Scaling, pinned, gc off:", "×2.00 with 2\n", "No fit: too few thread counts for a curve: need at least 5, have 2.\n")
	if strings.Contains(out.String(), "doubt") || strings.Contains(out.String(), "unpinned") {
		t.Errorf("marks what is not in doubt, or mixes modes:\n%s", out.String())
	}
	out.Reset()
	if err := Scaling(&out, &measured.Run{Rows: r.Rows[:1]}); err != nil || out.Len() > 0 {
		t.Errorf("one number of threads does not scale: %v\n%s", err, out.String())
	}
}

func TestQuantiles(t *testing.T) {
	l := measured.Latency{Quantiles: []measured.Quantile{{Q: .5, Nanoseconds: .3}, {Q: .99, Nanoseconds: 1234.5}}}
	if got := quantiles(l); got != "<1 1234" {
		t.Errorf("got %q", got)
	}
}

// TestDoubtfulDetails: latencies are marked by the slice that they are from,
// whatever disturbed the others.
func TestDoubtfulDetails(t *testing.T) {
	row := func(variant string, of, sampled float64) measured.Row {
		s := measured.Slice{Ops: 2, Seconds: 1, WorkerOps: []int64{1, 1}, Contamination: measured.Contamination{CoRun: of}}
		other := s
		other.Contamination.CoRun = sampled
		return measured.Row{
			Workload: "txn", Variant: variant, Threads: 2, Slices: []measured.Slice{s}, Sampled: &other,
			Latencies: []measured.Latency{{Op: "commit", Quantiles: []measured.Quantile{{Q: .5, Nanoseconds: 40}}}},
			Metrics:   []measured.Metric{{Name: "lag", Value: 3}},
		}
	}
	crowd := row("a", 1, 1)
	crowd.Threads, crowd.Latencies[0].Max = 3, 5e6
	for _, c := range []struct {
		rows []measured.Row
		want string
	}{
		{[]measured.Row{crowd}, `in ns\n\(the value after < is the maximum; all calls are timed if threads outnumber(?s).*commit +40 < 5000000\n`},
		{[]measured.Row{row("a", 1, 1), row("b", 1, .4)}, `(?s)commit +40 +40 \*\n +lag +3 +3\n.*\* These latencies are unreliable`},
		{[]measured.Row{row("a", .4, 1), row("b", .4, 1)}, `^[^*]*commit +40 +40\n[^*]*$`},
	} {
		var out bytes.Buffer
		if err := writeDetails(&out, &measured.Run{Rows: c.rows, Env: evidence.Env{GOMAXPROCS: 2}}); err != nil || !regexp.MustCompile(c.want).MatchString(out.String()) {
			t.Errorf("%v: got\n%s\nwant %s", err, out.String(), c.want)
		}
	}
}

func TestDetailsOfAnUnpinnedRun(t *testing.T) {
	r := &measured.Run{Rows: []measured.Row{
		{Workload: "w", Variant: "a", Threads: 1, Pinned: true, Slices: slicesOf(100, 1, 5)},
		{Workload: "w", Variant: "a", Threads: 1, Slices: slicesOf(10, 1, 5)},
	}}
	for _, r.Unpinned = range []bool{false, true} {
		if groups, _ := largest(r); groups[0].rows[0].Pinned == r.Unpinned {
			t.Errorf("unpinned: %v, but the details show %s", r.Unpinned, groups[0].mode)
		}
	}
}
