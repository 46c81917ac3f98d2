package compare

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/scorecardtest"
)

// onEightCPUs returns a run with these thread counts of each workload.
func onEightCPUs(facts *result.RunFacts, counts map[string][]int) *result.Run {
	r := &result.Run{Env: result.Env{Allowed: "0-7", GOMAXPROCS: 8}, Stages: result.Stages{Facts: facts}}
	for workload, list := range counts {
		for _, threads := range list {
			r.Rows = append(r.Rows, scorecardtest.Row("epoch", workload, threads, 3, 1))
		}
	}
	return r
}

func TestOtherDefaultThreadsAreNotMissing(t *testing.T) {
	thinned, given := &result.RunFacts{Procs: 8, Thinned: true}, &result.RunFacts{Procs: 8}
	for name, c := range map[string]struct {
		a, b      *result.RunFacts
		unmatched int
	}{
		"older and default": {nil, thinned, 1}, "default and older": {thinned, nil, 1},
		"older and given": {nil, given, 3}, "given and default": {given, thinned, 3},
	} {
		a := onEightCPUs(c.a, map[string][]int{"txn": {1, 2, 8}, "mixed": {8}})
		got, err := Runs(a, onEightCPUs(c.b, map[string][]int{"txn": {1, 4, 8}}), Options{Confidence: 0.95})
		if err != nil {
			t.Fatal(err)
		}
		warns := strings.Contains(strings.Join(got.Warnings, " "), "only one release")
		if len(got.Lines) != 2 || len(got.OnlyA)+len(got.OnlyB) != c.unmatched || warns != (c.unmatched == 1) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestOwnThreadsOfAnOlderRunAreMissing(t *testing.T) {
	a := onEightCPUs(nil, map[string][]int{"txn": {1, 7}})
	a.Command = strings.Fields("xbench run -threads 1,7")
	b := onEightCPUs(&result.RunFacts{Procs: 8, Thinned: true}, map[string][]int{"txn": {1}})
	if c, err := Runs(a, b, Options{Confidence: 0.95}); err != nil || len(c.OnlyA) != 1 {
		t.Errorf("%v: %+v", err, c)
	}
}

func TestThreadsOfAPartialRunAreMissing(t *testing.T) {
	b := onEightCPUs(&result.RunFacts{Procs: 8, Thinned: true}, map[string][]int{"txn": {1}})
	b.Partial = true
	c, err := Runs(onEightCPUs(nil, map[string][]int{"txn": {1, 8}}), b, Options{Confidence: 0.95})
	if err != nil || len(c.OnlyA) != 1 {
		t.Errorf("%v: %+v", err, c)
	}
}

func TestFewerCPUsAreNoSlowdown(t *testing.T) {
	for procs, want := range map[int][]string{
		8: nil, 2: {"Txn/variant=epoch/threads=9", "YcsbA/variant=epoch/threads=2"},
	} {
		counts := map[string][]int{"txn": {2, 9}, "ycsb-a": {1, 2}}
		b := onEightCPUs(&result.RunFacts{Procs: procs}, counts)
		c, err := Runs(onEightCPUs(nil, counts), b, Options{Confidence: 0.95})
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
		runs := [...]*result.Run{onEightCPUs(nil, counts), onEightCPUs(nil, counts)}
		row := runs[side].Measured()[0]
		row.Slices[0].Capped = true
		c, err := Runs(runs[0], runs[1], Options{Confidence: 0.95})
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(c.Lines, func(l Line) bool { return strings.Contains(l.Why, "memory cap") })
		if i < 0 || c.Lines[i].Row != row.Name() || c.Lines[i].Verdict != Undecided {
			t.Errorf("side %d is capped: %+v", side, c.Lines)
		}
	}
}
