package gate

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

// selfTestFile is a file of a self-test with three runs.
func selfTestFile(t *testing.T, machine string) string {
	t.Helper()
	var lines []string
	for _, v := range []any{
		experiment.Header{Schema: experiment.StateSchema, Key: "k", Xbench: "v0.0.9", Command: []string{"xbench", "gate", "-self-test"}, Machine: machine,
			Began: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Rule: experiment.Rule{Threshold: 0.05, Alpha: 0.01}, Slow: 0.12, Budget: 25 * time.Second, Seed: 9},
		experiment.Record{Run: 0, Verdict: experiment.Pass, Took: 10 * time.Second, Benchmarks: []experiment.RecordedBench{{Name: "X", Verdict: experiment.Pass, Blocks: 7, Dropped: 1}, {Name: "Y", Verdict: experiment.Pass, Blocks: 8}}},
		experiment.Record{Run: 1, Slowed: true, Verdict: experiment.Fail, Took: 20 * time.Second, Benchmarks: []experiment.RecordedBench{{Name: "X", Slowed: true, Verdict: experiment.Fail, Blocks: 9}, {Name: "Y", Verdict: experiment.Inconclusive, Blocks: 9}}},
		experiment.Record{Run: 2, Verdict: experiment.Pass, Took: 30 * time.Second, Benchmarks: []experiment.RecordedBench{{Name: "X", Verdict: experiment.Pass, Blocks: 7}, {Name: "Y", Verdict: experiment.Pass, Blocks: 7}}},
	} {
		line, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	file := filepath.Join(t.TempDir(), "self.jsonl")
	testfile.Write(t, file, strings.Join(lines, "\n")+"\n"+`{"run": 3, cut`)
	return file
}

// A file with all the runs that are asked for is summarised, and nothing is built for it.
func TestSelfTestReusesItsFile(t *testing.T) {
	c, out := config(2), new(strings.Builder)
	c.Base, c.Out, c.Stage = "", out, func(what string) { t.Fatal(what) }
	trials := Trials{Same: 2, Slowed: 1, Reuse: true, File: selfTestFile(t, new(evidence.Env).Fingerprint())}
	f, err := SelfTest(t.Context(), c, trials, evidence.File{})
	if err != nil || !strings.Contains(out.String(), "runs, A against A slowed") {
		t.Fatalf("%v\n%s", err, out)
	}
	if f.Partial || f.Xbench != "v0.0.9" || len(f.Command) != 3 || f.Started.Year() != 2026 || f.Finished.IsZero() {
		t.Errorf("%+v", f)
	}
	s := f.SelfTest
	want := evidence.SelfTest{
		Threshold: 0.05, Alpha: 0.01, Slowdown: 0.12, BudgetSeconds: 25, Seed: 9, MeanSeconds: 20, Records: "self.jsonl", Wanted: 3, Verdict: "PASS",
		MostFalse: 0.01, MostLost: 0.05,
		SameRuns: evidence.Tally{Pass: 2}, SlowedRuns: evidence.Tally{Fail: 1}, SlowedBench: evidence.Tally{Fail: 1}, OtherBench: evidence.Tally{Pass: 4, Inconclusive: 1},
		Benchmarks: []evidence.Bench{
			{Name: "X", Same: evidence.Tally{Pass: 2}, Slowed: evidence.Tally{Fail: 1}},
			{Name: "Y", Same: evidence.Tally{Pass: 2, Inconclusive: 1}},
		},
		BlocksPerRun: 47.0 / 3, DroppedShare: 1.0 / 48,
	}
	got, _ := json.Marshal(s)
	if wanted, _ := json.Marshal(want); string(got) != string(wanted) {
		t.Errorf("got\n%s\nwant\n%s", got, wanted)
	}
	trials.File = selfTestFile(t, "elsewhere")
	_, err = SelfTest(t.Context(), c, trials, evidence.File{})
	if exit.Code(err) != exit.Usage || !strings.Contains(err.Error(), "was recorded on elsewhere, but this machine is") {
		t.Error(err)
	}
}
