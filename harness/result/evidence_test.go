package result

import (
	"encoding/json"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

// lost is a snapshot that reads at two instants.
var lost = evidence.Interleaving{
	Subject: "TornSnapshot", Program: "snapshot", Text: "x=Begin; Commit(x) || s=Snapshot Includes(s, x)",
	Kind: "not linearizable", Failure: "no sequence of instants explains these answers", Mistake: "a snapshot reads at two instants",
	Why:    []string{"A: Commit(x) -> ok returned before B: Includes(s, x) was called.", "After all that: B: Includes(s, x) -> false, want true."},
	Before: []evidence.Call{{Text: "x=Begin", Answer: "1", Called: true, Returned: true}},
	Calls: []evidence.Call{
		{Thread: 0, Text: "Commit(x)", Answer: "ok", Called: true, Returned: true},
		{Thread: 1, Text: "s=Snapshot", Answer: "{} below 2", Called: true, Returned: true},
		{Thread: 1, Text: "Includes(s, x)", Answer: "false", Called: true, Returned: true, Failing: true},
	},
	After: []evidence.Call{{Text: "Status(x)", Answer: "committed", Called: true, Returned: true}},
	Moves: []evidence.Move{
		{Thread: 1, Call: 1, Kind: evidence.MoveCall}, {Thread: 1, Call: 1, Kind: evidence.MoveAccess, What: "Load() = 2", On: "m.next"},
		{Thread: 0, Call: 0, Kind: evidence.MoveCall}, {Thread: 0, Call: 0, Kind: evidence.MoveAccess, What: "Store(1)", On: "m.state"}, {Thread: 0, Call: 0, Kind: evidence.MoveReturn},
		{Thread: 1, Call: 1, Kind: evidence.MoveAccess, What: "Load() = 1", On: "m.state"}, {Thread: 1, Call: 1, Kind: evidence.MoveReturn},
		{Thread: 1, Call: 2, Kind: evidence.MoveCall}, {Thread: 1, Call: 2, Kind: evidence.MoveReturn},
	},
	Schedule: "BAB", Found: "source-DPOR, in execution 3", Executions: 3,
}

var sampleProfile = evidence.Profile{
	Name: "m", Levels: []evidence.CoreGroup{{Cores: 2, Transfer: 1}}, Hold: 1, Share: 1, Spin: 1, Signal: 1, Wake: 1, Switch: 1, Yield: 1, Counter: 1,
	Costs: evidence.Work{Op: 1, Call: 1, Atomic: 1, Line: 1, Alloc: 1, AllocLine: 1, Map: 1}, Band: 2, Validated: evidence.Validity{Cores: 2},
}

// sampleEnv is a machine that is made up.
var sampleEnv = evidence.Env{OS: "linux", Arch: "amd64", CPU: "AMD EPYC 7R13 Processor", Online: "0-1", Allowed: "0-1", GOMAXPROCS: 2}

// samples has a file of each kind.
func samples() map[string]*evidence.File {
	files := map[string]*evidence.File{
		evidence.KindExplore: {Explore: &evidence.Explore{
			Seed: 1, Processes: 2, BudgetSeconds: 20, WallSeconds: 3.5,
			Searches: []evidence.Search{
				{Program: "snapshot", Text: "Begin || Snapshot", Subject: "epoch", State: evidence.Complete, Strategy: "dpor", Executions: 12, Steps: 90, Seconds: 0.1},
				{Program: "snapshot", Text: lost.Text, Subject: "TornSnapshot", State: evidence.Wrong, Strategy: "dpor", Executions: 3, Violation: &lost},
			},
			Waits: []evidence.Wait{{Subject: "epoch", Program: "two", Operation: "Commit", Steps: 4, Executions: 30, Complete: true}},
		}},
		evidence.KindMistakes: {Explore: &evidence.Explore{
			Searches: []evidence.Search{{Program: "snapshot", Text: lost.Text, Subject: "TornSnapshot", State: evidence.Wrong, Strategy: "dpor", Executions: 3, Asked: true, Violation: &lost}},
		}},
		evidence.KindMutants: {Mutants: &evidence.Mutants{Mutants: []evidence.Mutant{{Name: "OffByOne", Mistake: "off by one", Layers: []evidence.Layer{
			{Name: evidence.LayerExplore, Claimed: true, Ran: true, Killed: true, How: "bound, 7", Where: "bound", Cost: 7},
			{Name: evidence.LayerProgress}, {Name: evidence.LayerKit, Claimed: true, Ran: true, Killed: true, How: "snapshot, 3"}, {Name: evidence.LayerStress},
		}}}}},
		evidence.KindCheck: {Check: &evidence.Check{
			Workloads: []string{"stress/guards"}, Clocks: []evidence.Clock{{Name: "tsc", WideningNanoseconds: 40}},
			Subjects: []evidence.Checked{{Subject: "epoch", Recordings: 4, Operations: 1000, Answers: 5000, Overlapped: 700, JudgingSeconds: 0.5}},
		}},
		evidence.KindIsolation: {Isolation: &evidence.Isolation{Subjects: []evidence.Surveyed{{Subject: "epoch", Levels: []evidence.Level{
			{Name: "snapshot-isolation", Supported: true, Runs: 10, Committed: 900, Anomalies: []evidence.Anomaly{{Name: "G2-item", Runs: 4, Because: []string{"T1 did not see T2."}}}},
		}}}}},
		evidence.KindSelfTest: {SelfTest: &evidence.SelfTest{SameRuns: evidence.Tally{Pass: 9, Inconclusive: 1}, SlowedRuns: evidence.Tally{Fail: 5}, Benchmarks: []evidence.Bench{{Name: "Txn"}}}},
		evidence.KindPrediction: {Prediction: &evidence.Prediction{Machine: sampleProfile, Seeds: 1, Curves: []evidence.Curve{
			{Variant: "epoch", Workload: "txn", Points: []evidence.Point{{Cores: 2, Rate: 2, Low: 1, High: 4, Line: &evidence.HotLine{Field: "m.clock", Transfers: 2, Waiting: 0.5}}}},
		}}},
		evidence.KindValidation: {Validation: &evidence.Validation{Published: []evidence.Trial{{Machine: sampleProfile, Cases: []evidence.Case{{Threads: 8, Measured: 1, Predicted: 2}}}}}},
	}
	for kind, f := range files {
		f.Kind, f.Xbench, f.Command, f.Env = kind, "v0.1.0", []string{"xbench", kind}, sampleEnv
		f.Started = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
		f.Finished = f.Started.Add(time.Minute)
	}
	return files
}

func TestEvidenceRoundTrip(t *testing.T) {
	dir := t.TempDir()
	for kind, f := range samples() {
		path, err := SaveEvidence(f, dir)
		if err != nil {
			t.Fatal(err)
		}
		if want := filepath.Join(dir, sampleEnv.Fingerprint(), "20260102T030405Z-"+kind+".json"); path != want {
			t.Errorf("wrote %s, want %s", path, want)
		}
		back, err := LoadEvidence(path)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(back, f) {
			t.Errorf("%s: read\n%+v, wrote\n%+v", kind, back, f)
		}
		again, err := SaveEvidence(f, dir)
		if err != nil || again != strings.TrimSuffix(path, ".json")+"-2.json" {
			t.Errorf("a second file of that second is %s, %v", again, err)
		}
	}
}

// TestOpen tells runs from evidence.
func TestOpen(t *testing.T) {
	dir := t.TempDir()
	rec, err := Create(dir, measured.Run{Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Env: sampleEnv})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{rec.JSONPath(), rec.BenchPath()} {
		run, f, err := Open(path)
		if err != nil || run == nil || f != nil {
			t.Errorf("%s: %v, %v, %v", path, run, f, err)
		}
	}
	if _, err := LoadEvidence(rec.JSONPath()); err == nil || !strings.Contains(err.Error(), "is a benchmark run") {
		t.Errorf("a run as evidence: %v", err)
	}
	path, err := SaveEvidence(samples()[evidence.KindMutants], dir)
	if err != nil {
		t.Fatal(err)
	}
	run, f, err := Open(path)
	if err != nil || run != nil || f == nil || f.Mutants.Mutants[0].Survived() {
		t.Errorf("%s: %v, %v, %v", path, run, f, err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), `has the kind "mutants" and is not a benchmark run`) {
		t.Errorf("evidence as a run: %v", err)
	}
	// A later file of evidence is not the newest run.
	if newest, err := Newest(dir); err != nil || newest != rec.JSONPath() {
		t.Errorf("the newest run is %s, %v", newest, err)
	}
	if _, _, err := Open(filepath.Join(dir, "none.json")); err == nil || !strings.HasPrefix(err.Error(), "read results: ") {
		t.Errorf("missing: %v", err)
	}
	if _, _, err := Open(dir); err == nil || !strings.Contains(err.Error(), "is a folder") {
		t.Errorf("a folder: %v", err)
	}
}

func TestEvidenceErrors(t *testing.T) {
	good := map[string]string{}
	for kind, f := range samples() {
		f.Schema = evidence.Schema
		raw, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}
		good[kind] = string(raw)
	}
	for _, c := range []struct{ name, kind, old, new, want string }{
		{"a later version", evidence.KindExplore, `"schema":1`, `"schema":2`, "has schema 2, this xbench reads schema 1: use"},
		{"another kind", evidence.KindExplore, `"kind":"explore"`, `"kind":"dance"`, `has the kind "dance"`},
		{"two kinds", evidence.KindExplore, `"explore":{`, `"mutants":{},"explore":{`, "and no other"},
		{"the wrong kind", evidence.KindExplore, `"kind":"explore"`, `"kind":"check"`, "must contain the result of that kind"},
		{"no version", evidence.KindExplore, `"schema":1,`, ``, "no schema version"},
		{"a wrong type", evidence.KindExplore, `"executions":12`, `"executions":"many"`, "executions"},
		{"a state of its own", evidence.KindExplore, `"state":"complete"`, `"state":"fine"`, `the state "fine"`},
		{"wrong and complete", evidence.KindExplore, `"state":"wrong"`, `"state":"complete"`, "does not match its violation"},
		{"a move of nobody", evidence.KindExplore, `"call":2,"kind":"call"`, `"call":9,"kind":"call"`, "refers to the invalid call 9"},
		{"a thread of nobody", evidence.KindExplore, `{"thread":0,"call":0`, `{"thread":5,"call":0`, "has the invalid thread 5"},
		{"too many threads", evidence.KindExplore, `{"thread":1,"text"`, `{"thread":99999999,"text"`, "has the invalid thread 99999999"},
		{"for the terminal", evidence.KindExplore, `"subject":"epoch"`, `"subject":"\u001b[31m"`, "control characters"},
		{"killed without a run", evidence.KindMutants, `"ran":true`, `"ran":false`, "did not run"},
		{"a layer too few", evidence.KindMutants, `{"name":"progress","claimed":false,"ran":false,"killed":false},`, ``, "has 3 layers"},
		{"more overlap than operations", evidence.KindCheck, `"overlapped":700`, `"overlapped":7000`, "invalid counts"},
		{"more runs than there were", evidence.KindIsolation, `"runs":4`, `"runs":40`, "in 40 of 10 runs"},
		{"a negative count", evidence.KindSelfTest, `"pass":9`, `"pass":-9`, "negative"},
		{"no start", evidence.KindSelfTest, `"started":"2026-01-02T03:04:05Z"`, `"started":"0001-01-01T00:00:00Z"`, "no start time"},
		{"cut off", evidence.KindCheck, `}}`, ``, "damaged"},
	} {
		content := strings.Replace(good[c.kind], c.old, c.new, 1)
		if content == good[c.kind] {
			t.Fatalf("%s: there is no %s in %s", c.name, c.old, content)
		}
		path := filepath.Join(t.TempDir(), "x.json")
		testfile.Write(t, path, content)
		_, err := LoadEvidence(path)
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line with %q", c.name, err, c.want)
		}
	}
}

// TestWriteRefuses has nothing written that could not be read back, and what is
// there already untouched.
func TestWriteRefuses(t *testing.T) {
	dir := t.TempDir()
	empty := *samples()[evidence.KindMutants]
	empty.Mutants = &evidence.Mutants{}
	if _, err := SaveEvidence(&empty, dir); err == nil || !strings.Contains(err.Error(), "there are no mutants") {
		t.Errorf("no mutants: %v", err)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); left != nil {
		t.Errorf("it left %q", left)
	}
	file := filepath.Join(dir, "file")
	testfile.Write(t, file, "")
	if _, err := SaveEvidence(samples()[evidence.KindMutants], file); err == nil || !strings.Contains(err.Error(), "choose another one with -save") || strings.Contains(err.Error(), "\n") {
		t.Errorf("into a file: %v", err)
	}
}

func FuzzDecodeEvidence(f *testing.F) {
	for _, s := range samples() {
		s.Schema = evidence.Schema
		raw, err := json.Marshal(s)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
	}
	f.Add([]byte(`{"schema":1,"rows":[]}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		run, file, err := decodeAny("x.json", raw)
		if err != nil {
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("an error of two lines: %q", err)
			}
			return
		}
		if run != nil {
			return
		}
		// Whatever is read can be written, and shown.
		again, err := json.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := decodeAny("x.json", again); err != nil {
			t.Errorf("it cannot be read again: %v", err)
		}
		if file.Explore != nil {
			for _, s := range file.Explore.Searches {
				if s.Violation != nil {
					_, _ = s.Violation.Markdown(), s.Violation.String()
				}
			}
		}
	})
}

func TestOldFiguresOfProcarrayAreWithdrawn(t *testing.T) {
	for _, c := range []struct {
		name                 string
		handOvers, busyLocks int
		waiting              float64
		last                 int
	}{
		{"release 0.8.0", 0, 1, 0.4, 16}, {"without waits", 0, 1, 0.01, 64}, {"a calibrated profile", 0, 32, 0.4, 32},
		{"a file that has checked hand-overs", 16, 1, 0.4, 64},
	} {
		on := func() *evidence.Prediction {
			var points []evidence.Point
			for _, cores := range []int{1, 16, 32, 64} {
				points = append(points, evidence.Point{Cores: cores, Line: &evidence.HotLine{Waiting: c.waiting}})
			}
			p := &evidence.Prediction{
				Curves: []evidence.Curve{{Variant: "procarray", Points: points}, {Variant: "rwmutex", Points: points}},
			}
			p.Machine.Validated = evidence.Validity{Cores: 64, BusyLocks: c.busyLocks, HandOvers: c.handOvers}
			return p
		}
		p := on()
		p.Others = append(p.Others, on())
		for range 2 { // the second migration must change nothing
			migrateEvidence(&evidence.File{Prediction: p})
			for _, m := range []*evidence.Prediction{p, p.Others[0]} {
				if m.Curves[0].Last().Cores != c.last || m.Curves[1].Last().Cores != 64 || (len(m.Withheld) == 1) != (c.last < 64) {
					t.Errorf("%s: %+v, %+v", c.name, m.Curves, m.Withheld)
				}
			}
		}
	}
}

func TestALevelWithRunsIsSupported(t *testing.T) {
	levels := []evidence.Level{{}, {Runs: 1}, {Runs: 1, Skipped: []string{"names"}}}
	migrateEvidence(&evidence.File{Isolation: &evidence.Isolation{Subjects: []evidence.Surveyed{{Levels: levels}}}})
	want := []evidence.Level{
		{}, {Supported: true, Runs: 1, Skipped: []string{"some workloads"}},
		{Supported: true, Runs: 1, Skipped: []string{"names"}},
	}
	if !reflect.DeepEqual(levels, want) {
		t.Errorf("got %+v", levels)
	}
}
