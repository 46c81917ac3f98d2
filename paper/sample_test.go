package main

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/testfile"
)

// sampleRun is a run with made-up figures: epoch takes a third of the time of rwmutex
// where others are open, the same where none are, and sharded is in doubt.
func sampleRun(command ...string) measured.Run {
	r := measured.Run{
		Xbench: "v0.1.0", Command: append([]string{"xbench", "run"}, command...), Seed: 7,
		Started: sample.Started, Env: sample.Machine,
	}
	rng := rand.New(rand.NewPCG(1, 2))
	add := func(workload, variant string, threads int, ns float64, corun float64, params ...measured.Param) {
		row := measured.Row{
			Workload: workload, Variant: variant, Threads: threads, Pinned: true, GC: "ballast", Unit: "transaction",
			Params: params, AllocsPerOp: 2, BytesPerOp: 2048,
			Metrics: []measured.Metric{{Name: "retained-B/op", Value: 12.5}},
			Latencies: []measured.Latency{{Op: "commit", Count: 1000, Max: 90_000,
				Quantiles: []measured.Quantile{{Q: 0.5, Nanoseconds: 40}, {Q: 0.99, Nanoseconds: 260}, {Q: 0.999, Nanoseconds: 1500}}}},
			Responses: []measured.Response{{Rate: 200_000, Requests: 100, Latency: measured.Latency{Op: "request", Count: 100, Max: 5000,
				Quantiles: []measured.Quantile{{Q: 0.5, Nanoseconds: 800}}}}},
		}
		for range 25 {
			s := measured.Slice{Seconds: 0.1, Contamination: measured.Contamination{RunDelay: time.Millisecond, CoRun: corun}}
			for range threads {
				ops := int64(0.1e9 / ns * (1 + 0.02*rng.Float64()))
				s.WorkerOps = append(s.WorkerOps, ops)
				s.Ops += ops
			}
			row.Slices = append(row.Slices, s)
		}
		row.Sampled = &row.Slices[0]
		row.Responses[0].Slices = row.Slices[:1]
		r.Rows = append(r.Rows, row)
	}
	for _, threads := range []int{1, 2} {
		add(measured.FetchAddPadded, measured.Reference, threads, 5, 1)
		add(measured.FetchAdd, measured.Reference, threads, 20, 1)
		add(measured.EmptyLoop, measured.Reference, threads, 1, 1)
		if threads == 2 {
			add(measured.PingPong, measured.Reference, threads, 80, 1)
		}
		for _, v := range []struct {
			name        string
			idle, ns256 float64
			corun       float64
		}{{"rwmutex", 50, 900, 1}, {"sharded", 60, 800, 0.4}, {"epoch", 50, 300, 1}} {
			add("txn", v.name, threads, v.idle, v.corun)
			add("txn-snapshot", v.name, threads, v.ns256, v.corun, measured.Param{Key: "active", Value: "256"})
		}
	}
	return r
}

// sampleResults writes a folder of results.
func sampleResults(t testing.TB, dir string) {
	t.Helper()
	for _, command := range [][]string{{"-variant=all", "-workload=all", "-explain", "-pinned=true", "-gc=ballast", "-quick"}, {"-costs"}} {
		run := sampleRun(command...)
		rec, err := result.Create(dir, run)
		if err != nil {
			t.Fatal(err)
		}
		if err := rec.Finish(sample.Started.Add(4 * time.Minute)); err != nil {
			t.Fatal(err)
		}
	}
	layers := func(killers string, claimed string) (list []evidence.Layer) {
		for _, l := range evidence.Layers {
			ran := strings.Contains(killers+claimed, l)
			list = append(list, evidence.Layer{Name: l, Claimed: strings.Contains(claimed, l), Ran: ran, Killed: strings.Contains(killers, l)})
		}
		return list
	}
	skew := &evidence.Interleaving{
		Subject: "epoch/late", Program: "snapshot", Text: "x=Begin; Commit(x) || Snapshot", Kind: "not linearizable",
		Failure: "Snapshot is wrong", Mistake: "the mark comes late", Found: "dpor, after 3 executions", Executions: 3,
		Calls: []evidence.Call{{Thread: 0, Text: "Commit(x)", Called: true, Returned: true}, {Thread: 1, Text: "Snapshot", Answer: "{}", Called: true, Returned: true, Failing: true}},
		Moves: []evidence.Move{{Thread: 0, Call: 0, Kind: evidence.MoveCall}, {Thread: 0, Call: 0, Kind: evidence.MoveAccess}, {Thread: 1, Call: 1, Kind: evidence.MoveCall},
			{Thread: 1, Call: 1, Kind: evidence.MoveReturn}, {Thread: 0, Call: 0, Kind: evidence.MoveReturn}},
	}
	var profile evidence.Profile
	if err := json.Unmarshal([]byte(testfile.Read(t, "../harness/predict/profile/lab.json")), &profile); err != nil {
		t.Fatal(err)
	}
	profile.Validated.Cores = 64
	curve := func(variant string, one, many float64) evidence.Curve {
		return evidence.Curve{Variant: variant, Workload: "txn", Points: []evidence.Point{{Cores: 1, Rate: one, Low: one, High: one}, {Cores: 64, Rate: many, Low: many, High: many}}}
	}
	for _, f := range []*evidence.File{
		{Kind: evidence.KindExplore, Command: []string{"xbench", "explore", "-save", "x"}, Explore: &evidence.Explore{Searches: []evidence.Search{
			{Program: "snapshot", Text: "a", Subject: "epoch", State: evidence.Complete, Executions: 1_200_000, Redundant: 4, Steps: 90, Longest: 30},
			{Program: "bound", Text: "b", Subject: "epoch", State: evidence.Cut, Executions: 7},
			{Program: "snapshot", Text: "a", Subject: "rwmutex", State: evidence.Complete, Executions: 3},
			{Program: "bound", Text: "b", Subject: "rwmutex", State: evidence.Lacks, Lacks: []string{"Retainer"}},
			{Program: "snapshot", Text: "a", Subject: "epoch/late", State: evidence.Wrong, Violation: skew},
		}, Waits: []evidence.Wait{{Subject: "epoch", Program: "snapshot", Operation: "Commit", Steps: 4, Executions: 30, Complete: true}}}},
		{Kind: evidence.KindMutants, Command: []string{"xbench", "mutants", "-save", "x"}, Mutants: &evidence.Mutants{Mutants: []evidence.Mutant{
			{Name: "off-by-one", Layers: layers("kit explore", "kit")},
			{Name: "epoch/late", Layers: layers("explore", "explore")},
			{Name: "epoch/alive", Layers: layers("", "stress")},
		}}},
		{Kind: evidence.KindCheck, Command: []string{"xbench", "check", "-save", "x"}, Check: &evidence.Check{Subjects: []evidence.Checked{
			{Subject: "epoch", Recordings: 3, Operations: 2_500_000, Answers: 1000, JudgingSeconds: 0.5},
			{Subject: "rwmutex", Recordings: 2, Operations: 500_000, JudgingSeconds: 0.5},
		}}},
		{Kind: evidence.KindIsolation, Command: []string{"xbench", "check", "-isolation", "-save", "x"}, Isolation: &evidence.Isolation{Subjects: []evidence.Surveyed{
			{Subject: "epoch", Levels: []evidence.Level{
				{Name: "read-committed", Supported: true, Runs: 4, Committed: 100, Anomalies: []evidence.Anomaly{{Name: "lost-update", Runs: 3}}},
				{Name: "serializable", Supported: true, Runs: 4, Committed: 90, Refused: 5},
			}},
		}}},
		{Kind: evidence.KindPrediction, Command: []string{"xbench", "predict", "-machine=graviton2", "-workload=" + predictedLoads, "-save", "x"}, Prediction: &evidence.Prediction{Machine: profile, Curves: []evidence.Curve{
			curve("rwmutex", 8e6, 2e6), curve("sharded", 6e6, 3e6), curve("epoch", 4e6, 60e6),
		}}},
		{Kind: evidence.KindSelfTest, Command: []string{"xbench", "gate", "-self-test", "-save", "x"}, SelfTest: &evidence.SelfTest{
			Threshold: 0.05, SameRuns: evidence.Tally{Pass: 20}, SlowedRuns: evidence.Tally{Fail: 10}, SlowedBench: evidence.Tally{Fail: 38, Inconclusive: 2},
		}},
	} {
		f.Xbench, f.Started, f.Finished, f.Env = "v0.1.0", sample.Started, sample.Started.Add(90*time.Second), sample.Machine
		if _, err := result.SaveEvidence(f, dir); err != nil {
			t.Fatal(err)
		}
	}
}

// sampleModule is a small module with results and texts; files are by their paths.
func sampleModule(t testing.TB, files map[string]string) (root string) {
	t.Helper()
	root = t.TempDir()
	put(t, root, "go.mod", "module xidlab\n")
	sampleResults(t, filepath.Join(root, "results", "paper"))
	for name, text := range files {
		put(t, root, name, text)
	}
	return root
}

func put(t testing.TB, root, name, text string) {
	t.Helper()
	testfile.Write(t, filepath.Join(root, name), text)
}

func get(t testing.TB, root, name string) string {
	t.Helper()
	return testfile.Read(t, filepath.Join(root, name))
}

// sampleEngine answers keys from sample results, and from the code of this module.
func sampleEngine(t testing.TB) *engine {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "results")
	sampleResults(t, dir)
	s, err := openStore(filepath.ToSlash(dir))
	if err != nil {
		t.Fatal(err)
	}
	return &engine{root: os.DirFS(".."), store: s, compared: map[string]bool{}, charts: map[string]*drawing{}, text: paperText}
}

func build1(t testing.TB, root string) *outcome {
	t.Helper()
	out, err := (&job{root: root, results: defaultResults}).build()
	if err != nil {
		t.Fatal(err)
	}
	return out
}
