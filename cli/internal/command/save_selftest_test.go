package command

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
)

// selfTestFile is a file of a self-test with three runs.
func selfTestFile(t *testing.T, machine string) string {
	t.Helper()
	var lines []string
	for _, v := range []any{
		gate.Header{Schema: gate.StateSchema, Key: "k", Xbench: "v0.0.9", Command: []string{"xbench", "gate", "-self-test"}, Machine: machine,
			Began: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Rule: gate.Rule{Threshold: 0.05, Alpha: 0.01}, Slow: 0.12, Budget: 25 * time.Second, Seed: 9},
		gate.Record{Run: 0, Verdict: gate.Pass, Took: 10 * time.Second, Benchmarks: []gate.RecordedBench{{Name: "X", Verdict: gate.Pass, Blocks: 7, Dropped: 1}, {Name: "Y", Verdict: gate.Pass, Blocks: 8}}},
		gate.Record{Run: 1, Slowed: true, Verdict: gate.Fail, Took: 20 * time.Second, Benchmarks: []gate.RecordedBench{{Name: "X", Slowed: true, Verdict: gate.Fail, Blocks: 9}, {Name: "Y", Verdict: gate.Inconclusive, Blocks: 9}}},
		gate.Record{Run: 2, Verdict: gate.Pass, Took: 30 * time.Second, Benchmarks: []gate.RecordedBench{{Name: "X", Verdict: gate.Pass, Blocks: 7}, {Name: "Y", Verdict: gate.Pass, Blocks: 7}}},
	} {
		line, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	dir := inDir(t, map[string]string{"self.jsonl": strings.Join(lines, "\n") + "\n" + `{"run": 3, cut`})
	return filepath.Join(dir, "self.jsonl")
}

// TestSaveSelfTest: a file with all the runs that are asked for is summarised, and
// nothing is built for it.
func TestSaveSelfTest(t *testing.T) {
	file, dir := selfTestFile(t, testInvocation(nil, nil).ThisMachine().Fingerprint()), t.TempDir()
	t.Chdir("../../..")
	code, out, log := command(t, "gate", "-self-test", "-runs", "2", "-slowed", "1", "-o", file, "-save", dir)
	if code != exit.OK || !strings.Contains(out, "runs, A against A slowed") || strings.Contains(log, "building") {
		t.Fatalf("exit code %d\n%s\n%s", code, out, log)
	}
	f := savedFile(t, dir)
	if f.Partial || f.Xbench != "v0.0.9" || len(f.Command) != 3 || f.Started.Year() != 2026 || f.Finished.IsZero() {
		t.Errorf("%+v", f)
	}
	s := f.SelfTest
	want := evidence.SelfTest{
		Threshold: 0.05, Alpha: 0.01, Slowdown: 0.12, BudgetSeconds: 25, Seed: 9, MeanSeconds: 20, Records: "self.jsonl", Wanted: 3, Verdict: "PASS",
		MostFalse: gate.MostFalse, MostLost: gate.MostLost,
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
	refuses(t, exit.Usage, "was recorded on elsewhere, but this machine is", "gate", "-self-test", "-runs", "2", "-slowed", "1", "-cpu", "1", "-o", selfTestFile(t, "elsewhere"), "-save", dir)
}
