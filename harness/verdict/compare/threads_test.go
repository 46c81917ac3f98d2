package compare

import (
	"slices"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// onEightCPUs returns a run with these thread counts of each workload.
func onEightCPUs(procs int, counts map[string][]int) *measured.Run {
	r := &measured.Run{Env: evidence.Env{Allowed: "0-7", GOMAXPROCS: 8}, Stages: measured.Stages{Facts: measured.RunFacts{Procs: procs}}}
	for workload, list := range counts {
		for _, threads := range list {
			r.Rows = append(r.Rows, scorecardtest.Row("epoch", workload, threads, 3, 1))
		}
	}
	return r
}

func TestFewerCPUsAreNoSlowdown(t *testing.T) {
	for procs, want := range map[int][]string{
		8: nil, 2: {"Txn/variant=epoch/threads=9", "YcsbA/variant=epoch/threads=2"},
	} {
		counts := map[string][]int{"txn": {2, 9}, "ycsb-a": {1, 2}}
		b := onEightCPUs(procs, counts)
		c, err := twoRuns(onEightCPUs(8, counts), b, Options{confidence: 0.95})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, l := range c.Lines {
			if strings.Contains(l.Why, "the runs had") {
				got = append(got, l.Row)
			}
		}
		warns := strings.Contains(strings.Join(c.Warnings, " "), "GOMAXPROCS was")
		if slices.Sort(got); !slices.EqualFunc(got, want, strings.HasPrefix) || warns != (want != nil) {
			t.Errorf("%d CPUs: no verdict for %q, want %q; warnings %q", procs, got, want, c.Warnings)
		}
	}
}

func TestCappedSamplesGetNoVerdict(t *testing.T) {
	for side := range 2 {
		counts := map[string][]int{"ycsb-a": {2}}
		runs := [...]*measured.Run{onEightCPUs(8, counts), onEightCPUs(8, counts)}
		row := runs[side].Measured()[0]
		row.Slices[0].Capped = true
		c, err := twoRuns(runs[0], runs[1], Options{confidence: 0.95})
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(c.Lines, func(l caseLine) bool { return strings.Contains(l.Why, "memory cap") })
		if i < 0 || c.Lines[i].Row != row.Name() || c.Lines[i].Verdict != undecided {
			t.Errorf("side %d is capped: %+v", side, c.Lines)
		}
	}
}
