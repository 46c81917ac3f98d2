package evidence

//ci:skip-package race

import (
	"encoding/json"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/test/testfile"
)

// sampleEnv is a machine that is made up.
var sampleEnv = result.Env{OS: "linux", Arch: "amd64", CPU: "AMD EPYC 7R13 Processor", Online: "0-1", Allowed: "0-1", GOMAXPROCS: 2}

// lost is a snapshot that reads at two instants.
var lost = Interleaving{
	Subject: "TornSnapshot", Program: "snapshot", Text: "x=Begin; Commit(x) || s=Snapshot Includes(s, x)",
	Kind: "not linearizable", Failure: "no sequence of instants explains these answers", Mistake: "a snapshot reads at two instants",
	Why:    []string{"A: Commit(x) -> ok returned before B: Includes(s, x) was called.", "After all that: B: Includes(s, x) -> false, want true."},
	Before: []Call{{Text: "x=Begin", Answer: "1", Called: true, Returned: true}},
	Calls: []Call{
		{Thread: 0, Text: "Commit(x)", Answer: "ok", Called: true, Returned: true},
		{Thread: 1, Text: "s=Snapshot", Answer: "{} below 2", Called: true, Returned: true},
		{Thread: 1, Text: "Includes(s, x)", Answer: "false", Called: true, Returned: true, Failing: true},
	},
	After: []Call{{Text: "Status(x)", Answer: "committed", Called: true, Returned: true}},
	Moves: []Move{
		{Thread: 1, Call: 1, Kind: MoveCall}, {Thread: 1, Call: 1, Kind: MoveAccess, What: "Load() = 2", On: "m.next"},
		{Thread: 0, Call: 0, Kind: MoveCall}, {Thread: 0, Call: 0, Kind: MoveAccess, What: "Store(1)", On: "m.state"}, {Thread: 0, Call: 0, Kind: MoveReturn},
		{Thread: 1, Call: 1, Kind: MoveAccess, What: "Load() = 1", On: "m.state"}, {Thread: 1, Call: 1, Kind: MoveReturn},
		{Thread: 1, Call: 2, Kind: MoveCall}, {Thread: 1, Call: 2, Kind: MoveReturn},
	},
	Schedule: "BAB", Found: "source-DPOR, in execution 3", Executions: 3,
}

// samples has a file of each kind.
func samples() map[string]*File {
	files := map[string]*File{
		KindExplore: {Explore: &Explore{
			Seed: 1, Processes: 2, BudgetSeconds: 20, WallSeconds: 3.5,
			Searches: []Search{
				{Program: "snapshot", Text: "Begin || Snapshot", Subject: "epoch", State: Complete, Strategy: "dpor", Executions: 12, Steps: 90, Seconds: 0.1},
				{Program: "snapshot", Text: lost.Text, Subject: "TornSnapshot", State: Wrong, Strategy: "dpor", Executions: 3, Violation: &lost},
			},
			Waits: []Wait{{Subject: "epoch", Program: "two", Operation: "Commit", Steps: 4, Executions: 30, Complete: true}},
		}},
		KindMistakes: {Explore: &Explore{
			Searches: []Search{{Program: "snapshot", Text: lost.Text, Subject: "TornSnapshot", State: Wrong, Strategy: "dpor", Executions: 3, Asked: true, Violation: &lost}},
		}},
		KindMutants: {Mutants: &Mutants{Mutants: []Mutant{{Name: "OffByOne", Mistake: "off by one", Layers: []Layer{
			{Name: LayerExplore, Claimed: true, Ran: true, Killed: true, How: "bound, 7", Where: "bound", Cost: 7},
			{Name: LayerProgress}, {Name: LayerKit, Claimed: true, Ran: true, Killed: true, How: "snapshot, 3"}, {Name: LayerStress},
		}}}}},
		KindCheck: {Check: &Check{
			Workloads: []string{"stress/guards"}, Clocks: []Clock{{Name: "tsc", WideningNanoseconds: 40}},
			Subjects: []Checked{{Subject: "epoch", Recordings: 4, Operations: 1000, Answers: 5000, Overlapped: 700, JudgingSeconds: 0.5}},
		}},
		KindIsolation: {Isolation: &Isolation{Subjects: []Surveyed{{Subject: "epoch", Levels: []Level{
			{Name: "snapshot-isolation", Supported: true, Runs: 10, Committed: 900, Anomalies: []Anomaly{{Name: "G2-item", Runs: 4, Because: []string{"T1 did not see T2."}}}},
		}}}}},
		KindSelfTest: {SelfTest: &SelfTest{SameRuns: Tally{Pass: 9, Inconclusive: 1}, SlowedRuns: Tally{Fail: 5}, Benchmarks: []Bench{{Name: "Txn"}}}},
		KindPrediction: {Prediction: &Prediction{Machine: sampleProfile, Seeds: 1, Curves: []Curve{
			{Variant: "epoch", Workload: "txn", Points: []Point{{Cores: 2, Rate: 2, Low: 1, High: 4, Line: &HotLine{Field: "m.clock", Transfers: 2, Waiting: 0.5}}}},
		}}},
		KindValidation: {Validation: &Validation{Published: []Trial{{Machine: sampleProfile, Cases: []Case{{Threads: 8, Measured: 1, Predicted: 2}}}}}},
	}
	for kind, f := range files {
		f.Kind, f.Xbench, f.Command, f.Env = kind, "v0.1.0", []string{"xbench", kind}, sampleEnv
		f.Started = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
		f.Finished = f.Started.Add(time.Minute)
	}
	return files
}

func TestRoundTrip(t *testing.T) {
	dir := t.TempDir()
	for kind, f := range samples() {
		path, err := f.Write(dir)
		if err != nil {
			t.Fatal(err)
		}
		if want := filepath.Join(dir, sampleEnv.Fingerprint(), "20260102T030405Z-"+kind+".json"); path != want {
			t.Errorf("wrote %s, want %s", path, want)
		}
		back, err := Load(path)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(back, f) {
			t.Errorf("%s: read\n%+v, wrote\n%+v", kind, back, f)
		}
		again, err := f.Write(dir)
		if err != nil || again != strings.TrimSuffix(path, ".json")+"-2.json" {
			t.Errorf("a second file of that second is %s, %v", again, err)
		}
	}
}

// TestOpen tells runs from evidence.
func TestOpen(t *testing.T) {
	dir := t.TempDir()
	rec, err := result.Create(dir, result.Run{Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Env: sampleEnv})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{rec.JSONPath(), rec.BenchPath()} {
		run, f, err := Open(path)
		if err != nil || run == nil || f != nil {
			t.Errorf("%s: %v, %v, %v", path, run, f, err)
		}
	}
	if _, err := Load(rec.JSONPath()); err == nil || !strings.Contains(err.Error(), "is a benchmark run") {
		t.Errorf("a run as evidence: %v", err)
	}
	path, err := samples()[KindMutants].Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	run, f, err := Open(path)
	if err != nil || run != nil || f == nil || f.Mutants.Mutants[0].Survived() {
		t.Errorf("%s: %v, %v, %v", path, run, f, err)
	}
	if _, err := result.Load(path); err == nil || !strings.Contains(err.Error(), `has the kind "mutants" and is not a benchmark run`) {
		t.Errorf("evidence as a run: %v", err)
	}
	// A later file of evidence is not the newest run.
	if newest, err := result.Newest(dir); err != nil || newest != rec.JSONPath() {
		t.Errorf("the newest run is %s, %v", newest, err)
	}
	if _, _, err := Open(filepath.Join(dir, "none.json")); err == nil || !strings.HasPrefix(err.Error(), "read results: ") {
		t.Errorf("missing: %v", err)
	}
	if _, _, err := Open(dir); err == nil || !strings.Contains(err.Error(), "is a folder") {
		t.Errorf("a folder: %v", err)
	}
}

func TestLoadErrors(t *testing.T) {
	good := map[string]string{}
	for kind, f := range samples() {
		f.Schema = Schema
		raw, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}
		good[kind] = string(raw)
	}
	for _, c := range []struct{ name, kind, old, new, want string }{
		{"a later version", KindExplore, `"schema":1`, `"schema":2`, "has schema 2, this xbench reads schema 1: use"},
		{"another kind", KindExplore, `"kind":"explore"`, `"kind":"dance"`, `has the kind "dance"`},
		{"two kinds", KindExplore, `"explore":{`, `"mutants":{},"explore":{`, "and no other"},
		{"the wrong kind", KindExplore, `"kind":"explore"`, `"kind":"check"`, "must contain the result of that kind"},
		{"no version", KindExplore, `"schema":1,`, ``, "no schema version"},
		{"a wrong type", KindExplore, `"executions":12`, `"executions":"many"`, "executions"},
		{"a state of its own", KindExplore, `"state":"complete"`, `"state":"fine"`, `the state "fine"`},
		{"wrong and complete", KindExplore, `"state":"wrong"`, `"state":"complete"`, "does not match its violation"},
		{"a move of nobody", KindExplore, `"call":2,"kind":"call"`, `"call":9,"kind":"call"`, "refers to the invalid call 9"},
		{"a thread of nobody", KindExplore, `{"thread":0,"call":0`, `{"thread":5,"call":0`, "has the invalid thread 5"},
		{"too many threads", KindExplore, `{"thread":1,"text"`, `{"thread":99999999,"text"`, "has the invalid thread 99999999"},
		{"for the terminal", KindExplore, `"subject":"epoch"`, `"subject":"\u001b[31m"`, "control characters"},
		{"killed without a run", KindMutants, `"ran":true`, `"ran":false`, "did not run"},
		{"a layer too few", KindMutants, `{"name":"progress","claimed":false,"ran":false,"killed":false},`, ``, "has 3 layers"},
		{"more overlap than operations", KindCheck, `"overlapped":700`, `"overlapped":7000`, "invalid counts"},
		{"more runs than there were", KindIsolation, `"runs":4`, `"runs":40`, "in 40 of 10 runs"},
		{"a negative count", KindSelfTest, `"pass":9`, `"pass":-9`, "negative"},
		{"no start", KindSelfTest, `"started":"2026-01-02T03:04:05Z"`, `"started":"0001-01-01T00:00:00Z"`, "no start time"},
		{"cut off", KindCheck, `}}`, ``, "damaged"},
	} {
		content := strings.Replace(good[c.kind], c.old, c.new, 1)
		if content == good[c.kind] {
			t.Fatalf("%s: there is no %s in %s", c.name, c.old, content)
		}
		path := filepath.Join(t.TempDir(), "x.json")
		testfile.Write(t, path, content)
		_, err := Load(path)
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line with %q", c.name, err, c.want)
		}
	}
}

// TestWriteRefuses has nothing written that could not be read back, and what is
// there already untouched.
func TestWriteRefuses(t *testing.T) {
	dir := t.TempDir()
	empty := *samples()[KindMutants]
	empty.Mutants = &Mutants{}
	if _, err := empty.Write(dir); err == nil || !strings.Contains(err.Error(), "there are no mutants") {
		t.Errorf("no mutants: %v", err)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); left != nil {
		t.Errorf("it left %q", left)
	}
	file := filepath.Join(dir, "file")
	testfile.Write(t, file, "")
	if _, err := samples()[KindMutants].Write(file); err == nil || !strings.Contains(err.Error(), "choose another one with -save") || strings.Contains(err.Error(), "\n") {
		t.Errorf("into a file: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	for _, s := range samples() {
		s.Schema = Schema
		raw, err := json.Marshal(s)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
	}
	f.Add([]byte(`{"schema":1,"rows":[]}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		run, file, err := decode("x.json", raw)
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
		if _, _, err := decode("x.json", again); err != nil {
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

func TestMarkdown(t *testing.T) {
	const want = "Before: `x=Begin` → 1.\n\n" +
		"| | A | B |\n" +
		"|--:|---|---|\n" +
		"| 1 | | `s=Snapshot` begins |\n" +
		"| 2 | `Commit(x)` → ok | |\n" +
		"| 3 | | … `s=Snapshot` → {} below 2 |\n" +
		"| 4 | | **`Includes(s, x)` → false** |\n" +
		"\nAfterwards: `Status(x)` → committed.\n" +
		"\n- A: Commit(x) -> ok returned before B: Includes(s, x) was called.\n" +
		"- After all that: B: Includes(s, x) -> false, want true.\n"
	if got := lost.Markdown(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if n := lost.Switches(); n != 2 {
		t.Errorf("%d switches", n)
	}
}

func TestText(t *testing.T) {
	const want = `before  x=Begin → 1
        A               B
     1                  s=Snapshot begins
     2  Commit(x) → ok
     3                  … s=Snapshot → {} below 2
     4                  Includes(s, x) → false
after   Status(x) → committed
A: Commit(x) -> ok returned before B: Includes(s, x) was called.
After all that: B: Includes(s, x) -> false, want true.
`
	if got := lost.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestHanging shows what does not return, and what is never called.
func TestHanging(t *testing.T) {
	x := lost
	x.Calls = []Call{{Thread: 0, Text: "Commit(x)", Answer: "waits for the lock", Called: true}, {Thread: 0, Text: "Begin"}}
	x.Moves = []Move{{Thread: 0, Call: 0, Kind: MoveCall}, {Thread: 0, Call: 0, Kind: MoveAccess}}
	text := x.String()
	for _, want := range []string{"Commit(x) begins", "… Commit(x) does not return: waits for the lock", "Begin is not called"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}
