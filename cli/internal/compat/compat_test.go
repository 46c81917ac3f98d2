// Package compat checks that files written by a released commit are still read whole.
package compat

//ci:skip-package race

import (
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/predict/profile"
	"xidlab/harness/result"
	"xidlab/harness/trace"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
)

func unpack(t *testing.T, release string) { testfile.Unpack(t, "testdata/"+release+".zip") }

func load[T any](t *testing.T, name string, read func(string) (*T, error)) *T {
	t.Helper()
	v, err := read(name)
	if err != nil || v == nil {
		t.Fatalf("%s was not read: %v", name, err)
	}
	return v
}

// retired has the keys that only selected a release's rules for ranking and resuming. They describe no measurement.
var retired = []string{
	".ranks_by_store", ".facts.one_rule", ".facts.store_first", ".facts.reduces", ".facts.work_curve", ".facts.thinned",
	".facts.own_threads",
}

func holds[T any](t *testing.T, v T, stored string) {
	t.Helper()
	testfile.Holds(t, v, stored, retired...)
}

// writes requires that write reproduces the named file.
func writes(t *testing.T, write func(io.Writer) error, name string) {
	t.Helper()
	var got strings.Builder
	if err := write(&got); err != nil || got.String() != testfile.Read(t, name) {
		t.Errorf("%s is not reproduced (%v); got\n%s", name, err, &got)
	}
}

// rewritten requires that a migrated file means the same after it has been written and read again.
func rewritten[T any](t *testing.T, v *T, read func(string) (*T, error)) {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, "again.json", string(text))
	again := load(t, "again.json", read)
	if second, err := json.Marshal(again); err != nil || string(second) != string(text) {
		t.Errorf("%s\nbecame %s (%v)", text, second, err)
	}
}

// eachRelease runs a test on the files of each of the releases.
func eachRelease(t *testing.T, test func(*testing.T), releases ...string) {
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			unpack(t, release)
			test(t)
		})
	}
}

func TestResult(t *testing.T) {
	eachRelease(t, func(t *testing.T) {
		run := load(t, "result.json", result.Load)
		holds(t, run, testfile.Read(t, "result.json"))
		writes(t, func(w io.Writer) error { return result.WriteBench(w, run) }, "result.bench")
		rewritten(t, run, result.Load)
	}, "8fed4c3", "90c6cc2", "59fa929", "9177428", "088adb4e", "e7292471", "a40abbea", "5779202a", "894b85f9")
}

func TestCompressedResult(t *testing.T) {
	unpack(t, "90c6cc2")
	holds(t, load(t, "result.json.gz", result.Load), testfile.Read(t, "result.json"))
}

func TestResultWithCurve(t *testing.T) {
	unpack(t, "088adb4e")
	holds(t, load(t, "curve-result.json", result.Load), testfile.Read(t, "curve-result.json"))
}

func TestResultWithWork(t *testing.T) {
	unpack(t, "e7292471")
	holds(t, load(t, "work-result.json", result.Load), testfile.Read(t, "work-result.json"))
}

func TestResultWithExclusion(t *testing.T) {
	unpack(t, "a40abbea")
	holds(t, load(t, "excluded-result.json", result.Load), testfile.Read(t, "excluded-result.json"))
}

func TestResultWithPattern(t *testing.T) {
	unpack(t, "894b85f9")
	holds(t, load(t, "pattern-result.json", result.Load), testfile.Read(t, "pattern-result.json"))
}

func TestEvidence(t *testing.T) {
	for release, kinds := range map[string][]string{
		"8fed4c3":  {"explore", "mistakes", "mutants", "check", "isolation", "selftest"},
		"90c6cc2":  {"explore", "check", "selftest"},
		"59fa929":  {"explore", "check", "prediction"},
		"9177428":  {"check"},
		"088adb4e": {"check"},
		"e7292471": {"check"},
		"a40abbea": {"explore", "check", "prediction"},
		"5779202a": {"check"},
		"894b85f9": {"check", "prediction"},
	} {
		eachRelease(t, func(t *testing.T) {
			for _, kind := range kinds {
				name := "evidence-" + kind + ".json"
				t.Run(kind, func(t *testing.T) { opensEvidence(t, name) })
			}
		}, release)
	}
}

// opensEvidence requires that a file opens whole, except that its curves may end where the migration says so.
func opensEvidence(t *testing.T, name string) {
	t.Helper()
	f, stored := load(t, name, result.LoadEvidence), testfile.Read(t, name)
	rewritten(t, f, result.LoadEvidence)
	if p := f.Prediction; p != nil {
		var whole evidence.File
		if err := json.Unmarshal([]byte(stored), &whole); err != nil {
			t.Fatal(err)
		}
		restoreCurves(t, p, whole.Prediction)
	}
	holds(t, f, stored)
}

// restoreCurves gives p the points of the stored prediction that it declares as withheld.
func restoreCurves(t *testing.T, p, stored *evidence.Prediction) {
	for _, w := range p.Withheld[len(stored.Withheld):] {
		is := func(c evidence.Curve) bool { return c.Variant == w.Variant && c.Workload == w.Workload }
		at := slices.IndexFunc(stored.Curves, is)
		whole := stored.Curves[at]
		if !slices.ContainsFunc(p.Curves, is) {
			p.Curves = slices.Insert(p.Curves, at, whole)
			p.Curves[at].Points = nil
		}
		from := slices.IndexFunc(whole.Points, func(pt evidence.Point) bool { return pt.Cores == w.From })
		if p.Curves[at].Points = append(p.Curves[at].Points, whole.Points[from:]...); w.To != whole.Last().Cores {
			t.Errorf("%+v does not reach the end of its curve", w)
		}
	}
	for i, other := range p.Others {
		restoreCurves(t, other, stored.Others[i])
	}
}

func TestTrace(t *testing.T) {
	unpack(t, "8fed4c3")
	tr := load(t, "small.trace", trace.ReadFile)
	writes(t, tr.Dump, "small.trace.txt")
	if string(tr.Encode()) != testfile.Read(t, "small.trace") {
		t.Error("small.trace is not reproduced")
	}
}

// The calls in this recording are correct. Only its header says that the manager has failed.
func TestFailedRecording(t *testing.T) {
	unpack(t, "9177428")
	var out strings.Builder
	inv := commandtest.Invocation(&out, &out, "check", "failed.history")
	if code := command.Execute(t.Context(), inv); code != exit.Failed {
		t.Errorf("exit code %d, want %d\n%s", code, exit.Failed, &out)
	}
	testtext.Contains(t, out.String(), "Horizon is 1")
}

func TestPredictor(t *testing.T) { eachRelease(t, opensPredictorFiles, "c417ce7", "90c6cc2") }

func opensPredictorFiles(t *testing.T) {
	for _, name := range []string{"evidence-prediction.json", "evidence-validation.json"} {
		opensEvidence(t, name)
	}
	p, err := profile.Load("profile.json")
	if err != nil {
		t.Fatal(err)
	}
	p.Basis = strings.TrimPrefix(p.Basis, `Read from the file "profile.json", which says: `)
	holds(t, p, testfile.Read(t, "profile.json"))
}

// The release predicted epoch-tsc on graviton2 without a label.
func TestStoredPredictionIsHypothetical(t *testing.T) {
	unpack(t, "90c6cc2")
	caveats := strings.Join(load(t, "evidence-prediction.json", result.LoadEvidence).PredictionCaveats(), "\n")
	testtext.Contains(t, caveats, "epoch-tsc is hypothetical")
}

func TestOutsideVariant(t *testing.T) {
	unpack(t, "c417ce7")
	run := load(t, "with-result.json", result.Load)
	holds(t, run, testfile.Read(t, "with-result.json"))
	writes(t, func(w io.Writer) error { return result.WriteBench(w, run) }, "with-result.bench")
	holds(t, load(t, "with-check.json", result.LoadEvidence), testfile.Read(t, "with-check.json"))
}
