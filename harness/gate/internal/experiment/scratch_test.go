package experiment

import (
	"errors"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func options(dir string) Options {
	return Options{
		Dir: dir, Base: "HEAD", Targets: []Target{{Packages: []string{"./..."}, Bench: ".", CPUs: 1}},
		Slice: time.Millisecond, Disturbed: true, Layouts: 1, Seed: 1, Rule: defaultRule(1),
		Now: func() time.Time { return time.Time{} },
	}
}

func open(t *testing.T, o Options) (*Experiment, error) {
	t.Helper()
	e, err := Open(t.Context(), o)
	if err == nil {
		t.Cleanup(func() {
			if err := e.Close(false); err != nil {
				t.Error(err)
			}
		})
	}
	return e, err
}

func mustOpen(t *testing.T, o Options) *Experiment {
	t.Helper()
	e, err := open(t, o)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func mustStart(t *testing.T, e *Experiment) *State {
	t.Helper()
	s, err := e.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestExperiment: both sides are what they should be, are run with the work that
// they should do, and nothing is left behind.
func TestExperiment(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	repotest.Edit(t, filepath.Join(dir, "work.go"), "out := make([]byte, len(text))", "out := append(make([]byte, 0, len(text)+100), text...)")
	testfile.Write(t, filepath.Join(dir, "untracked.txt"), "")
	e := mustOpen(t, options(dir))
	if e.Dirty != 2 {
		t.Errorf("%d files are dirty, want 2", e.Dirty)
	}
	if n := len(e.Benchmarks); n != 2 || e.Benchmarks[0].Bench != "BenchmarkSum/size=1000" || e.Rule.Benchmarks != 2 {
		t.Fatalf("%v; want the leaves Sum/size=1000 and Reverse", e.Benchmarks)
	}
	s := mustStart(t, e)
	bytes := map[Side]float64{}
	for _, b := range s.Subjects {
		if b.Iterations != 1000 {
			t.Errorf("%v: %d iterations in %v", b.Benchmark, b.Iterations, e.Slice)
		}
		b.Iterations = 50_000 // the runtime's own allocations round to 0 B/op
		for _, side := range []Side{A, B} {
			slice, err := e.measure(t.Context(), b, side, e.First[0])
			if err != nil || !(slice.Nanoseconds > 0) {
				t.Fatalf("%+v, %v", slice, err)
			}
			if b.Bench == "BenchmarkReverse" {
				bytes[side] = slice.Bytes
			}
		}
	}
	if bytes[A] != 1048 || bytes[B] <= bytes[A] {
		t.Errorf("%v bytes per Reverse; want 1024 and a header of the base, and more", bytes)
	}
	if a, b := e.sides.Binary(int(A), e.sides.Pairs[0].Path, 1), e.sides.Binary(int(B), e.sides.Pairs[0].Path, 4e9); len(a) != len(b) {
		t.Errorf("the paths %s and %s are not equally long", a, b)
	}
	if _, err := Open(t.Context(), options(dir)); err == nil || !strings.Contains(err.Error(), "another xbench gate") {
		t.Errorf("a second gate in the same tree: %v", err)
	}
	if err := e.Close(false); err != nil {
		t.Fatal(err)
	}
	if left := repotest.Git(t, dir, "worktree", "list"); strings.Contains(left, "\n") || host.Exists(e.base.Top) || host.Exists(e.sides.Scratch) {
		t.Errorf("%s is left behind, or one of %s", e.base.Top, left)
	}
}

// TestEqualSides: what is equal is built to equal files, in each link order, and
// confirmed in others. Nothing but the coin tells the sides apart.
func TestEqualSides(t *testing.T) {
	testsize.Compiles(t)
	o := options(repotest.Scratch(t))
	o.Layouts = 2
	e := mustOpen(t, o)
	if !e.Unchanged {
		t.Error("the working tree is the base, and nobody says so")
	}
	seen := map[string]bool{}
	for _, layout := range e.First {
		a, b := testfile.Read(t, e.sides.Binary(int(A), e.sides.Pairs[0].Path, layout)), testfile.Read(t, e.sides.Binary(int(B), e.sides.Pairs[0].Path, layout))
		if a != b || seen[a] {
			t.Errorf("link order %d: equal %v, as another one %v", layout, a == b, seen[a])
		}
		seen[a] = true
		if slices.Contains(e.Confirm, layout) {
			t.Errorf("link order %d is that of a confirmation too", layout)
		}
	}
}

// TestInjectedSlowdown: what a self-test injects shows in the times as it should. The
// benchmark says itself what it has taken, so that nothing else does: a part of it once,
// and the rest for each iteration.
func TestInjectedSlowdown(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	testfile.Write(t, filepath.Join(dir, "priced_test.go"), `package scratch
import "testing"
func BenchmarkPriced(b *testing.B) { b.ReportMetric(1000+1e6/float64(b.N), "ns/op") }
`)
	o := options(dir)
	o.Base, o.Targets[0].Bench = "", "Priced"
	e := mustOpen(t, o)
	b := &Subject{Benchmark: e.Benchmarks[0], Iterations: 4000}
	e.injection.shares = map[Benchmark]float64{b.Benchmark: 0.12}
	x := Block{}
	for k := range sliceCount {
		slice, err := e.measure(t.Context(), b, x.Side(k), e.First[0])
		if err != nil {
			t.Fatal(err)
		}
		x.Slices = append(x.Slices, slice)
	}
	if got := math.Expm1(x.X()); math.Abs(got-0.12) > 0.005 {
		t.Errorf("the slowed side takes %.3f of the time more, want 0.12", got)
	}
}

// TestRefusals: what cannot be compared is refused, or gets the verdict ERROR, with what is wrong.
func TestRefusals(t *testing.T) {
	testsize.Compiles(t)
	work := func(dir string) string { return filepath.Join(dir, "work.go") }
	tests := func(dir string) string { return filepath.Join(dir, "work_test.go") }
	for _, c := range []struct {
		name    string
		change  func(t *testing.T, dir string, o *Options)
		refused bool // by the environment
		want    string
	}{
		{"a base that does not build", func(t *testing.T, dir string, o *Options) {
			repotest.Edit(t, work(dir), "return sum", "return summ")
			repotest.Commit(t, dir)
			repotest.Edit(t, work(dir), "return summ", "return sum")
		}, false, "the base .* does not build: the log has(?s:.*)undefined: summ"},
		{"a base that does not build with today's ruler", func(t *testing.T, dir string, o *Options) {
			testfile.Write(t, filepath.Join(dir, "ruler/ruler_test.go"), "package ruler\nimport scratch \"example.com/scratch\"\nimport \"testing\"\nfunc BenchmarkX(*testing.B) { _ = scratch.New }\n")
			testfile.Write(t, filepath.Join(dir, "new.go"), "package scratch\nconst New = 1\n")
			o.Same = []string{"ruler"}
		}, false, `the base .* \(with ruler of the working tree\) does not build: .*; -pkg PATTERN(?s:.*)scratch.New`},
		{"a benchmark that is gone", func(t *testing.T, dir string, o *Options) {
			repotest.Edit(t, tests(dir), "size=1000", "n=1000")
		}, false, "Sum/size=1000: the benchmark is in the base .*, but not in the working tree.*renamed"},
		{"a benchmark that is new", func(t *testing.T, dir string, o *Options) {
			testfile.Write(t, filepath.Join(dir, "new_test.go"), "package scratch\nimport \"testing\"\nfunc BenchmarkNew(b *testing.B) {}\n")
		}, false, "New: the benchmark is in the working tree, but not in the base .*-allow-new"},
		{"a package that is gone", func(t *testing.T, dir string, o *Options) {
			testfile.Write(t, filepath.Join(dir, "sub/x_test.go"), "package sub\nimport \"testing\"\nfunc BenchmarkX(b *testing.B) {}\n")
			repotest.Commit(t, dir)
			os.RemoveAll(filepath.Join(dir, "sub"))
		}, false, "X: the benchmark is in the base"},
		{"a benchmark that is skipped now", func(t *testing.T, dir string, o *Options) {
			repotest.Edit(t, tests(dir), "total := 0", `b.Skip("no paper"); total := 0`)
		}, false, "Sum/size=1000: the benchmark is skipped at run time in the working tree, but not in the base"},
		{"a benchmark that is not skipped any more", func(t *testing.T, dir string, o *Options) {
			repotest.Edit(t, tests(dir), "total := 0", `b.Skip("no paper"); total := 0`)
			repotest.Commit(t, dir)
			repotest.Edit(t, tests(dir), `b.Skip("no paper"); total := 0`, "total := 0")
		}, false, `Sum/size=1000: the benchmark is skipped at run time in the base .*\(the log has the reason\)(?s:.*): no paper\n`},
		{"nothing but what is skipped", func(t *testing.T, dir string, o *Options) {
			repotest.Edit(t, tests(dir), "total := 0", `b.Skip("no paper"); total := 0`)
			repotest.Commit(t, dir)
			o.Targets[0].Bench = "Sum"
		}, false, "every benchmark is skipped at run time"},
		{"nothing that matches", func(t *testing.T, dir string, o *Options) { o.Targets[0].Bench = "Nothing" }, false, "no benchmark present on both sides matches Nothing"},
		{"no such commit", func(t *testing.T, dir string, o *Options) { o.Base = "nowhere" }, false, `there is no commit "nowhere"`},
		{"a history of its own", func(t *testing.T, dir string, o *Options) {
			repotest.Git(t, dir, "checkout", "-q", "--orphan", "other")
			testfile.Write(t, filepath.Join(dir, "other.txt"), "")
			repotest.Commit(t, dir)
			o.Base = "main"
		}, false, "main and HEAD have no commit in common"},
		{"no repository", func(t *testing.T, dir string, o *Options) { os.RemoveAll(filepath.Join(dir, ".git")) }, false, "is not in a git repository"},
		{"no git", func(t *testing.T, dir string, o *Options) { t.Setenv("PATH", t.TempDir()) }, true, "git is needed"},
		{"no go", func(t *testing.T, dir string, o *Options) {
			git, err := exec.LookPath("git")
			if err != nil {
				t.Fatal(err)
			}
			bin := t.TempDir()
			if err := os.Symlink(git, filepath.Join(bin, "git")); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin)
		}, true, "the go command is needed"},
		{"a full disk", func(t *testing.T, dir string, o *Options) {
			bin := t.TempDir()
			testfile.Write(t, filepath.Join(bin, "go"), "#!/bin/sh\necho '# example.com/scratch' >&2\necho 'write /tmp/x.a: no space left on device' >&2\nexit 1\n")
			if err := os.Chmod(filepath.Join(bin, "go"), 0o777); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
		}, true, "cannot build the working tree here: no space left on device(?s:.*)write /tmp/x.a"},
		{"no package", func(t *testing.T, dir string, o *Options) { o.Targets[0].Packages = []string{"./nowhere"} }, false, "nowhere"},
		{"no module", func(t *testing.T, dir string, o *Options) { os.Remove(filepath.Join(dir, "go.mod")) }, false, "the working tree does not build: (?s:.*)main module"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !c.refused { // those change PATH
				t.Parallel()
			}
			dir := repotest.Scratch(t)
			o := options(dir)
			c.change(t, dir, &o)
			log := logOf(&o)
			e, err := open(t, o)
			if err == nil {
				if r := e.Result(&State{}); r.Verdict == Error {
					err = errors.Join(errors.New(r.Cause()), e.Close(false))
				}
			}
			o.Log.PrintErrors(err)
			var refused *host.Error
			if err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()+log.String()) || strings.Contains(err.Error(), "\n") || errors.As(err, &refused) != c.refused {
				t.Errorf("got %v; want %s", err, c.want)
			}
			if left, _ := filepath.Glob(filepath.Join(dir, ".git/xbench-gate/*")); slices.ContainsFunc(left, func(s string) bool { return filepath.Base(s) != "lock" }) {
				t.Errorf("left behind: %v", left)
			}
		})
	}
}

// -allow-new compares the others, even if the whole folder is new and asked for by name.
func TestNewBenchmark(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	testfile.Write(t, filepath.Join(dir, "sub/new_test.go"), "package scratch\nimport \"testing\"\nfunc BenchmarkNew(b *testing.B) {}\n")
	o := options(dir)
	o.AllowNew, o.Targets[0].Packages = true, []string{".", "./sub", "./sub/..."}
	if e, err := open(t, o); err != nil || len(e.Benchmarks) != 2 || len(e.New) != 1 || e.New[0].Bench != "BenchmarkNew" {
		t.Errorf("%+v, %v", e, err)
	}
}

// TestSkipped: what skips itself on both sides is named, and the others are compared.
func TestSkipped(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	testfile.Write(t, filepath.Join(dir, "skip_test.go"), `package scratch
import "testing"
func BenchmarkPaper(b *testing.B) { b.Skip("no paper") }
func BenchmarkMute(b *testing.B) { b.SkipNow() }
func BenchmarkParts(b *testing.B) {
	b.Run("ink", func(b *testing.B) { b.Skip("no ink: it is dry") })
	b.Run("rest", func(b *testing.B) { for b.Loop() { sink = Reverse(text) } })
}
`)
	repotest.Commit(t, dir)
	testfile.Write(t, filepath.Join(dir, "skip_test.go"), "\n"+testfile.Read(t, filepath.Join(dir, "skip_test.go"))) // another line
	o := options(dir)
	o.Targets = append(o.Targets, o.Targets[0])
	log := logOf(&o)
	e := mustOpen(t, o)
	testtext.Matches(t, log.String(), `Paper in the working tree printed:\n.*: no paper\n`, `Parts/ink .*\n.*: no ink: it is dry\n`)
	got := map[string]string{}
	for _, s := range e.Skipped {
		got[s.Benchmark.String()] = s.Reason
	}
	if want := map[string]string{"Paper": "the log has the reason", "Mute": "", "Parts/ink": "the log has the reason"}; !maps.Equal(got, want) || len(e.Skipped) != 3 {
		t.Errorf("%q, want %q", got, want)
	}
	if len(e.Benchmarks) != 3 || e.Rule.Benchmarks != 3 {
		t.Errorf("%v", e.Benchmarks)
	}
	r := e.Result(&State{})
	testtext.Matches(t, reportText(t, r.WriteTable), `Parts/ink \(skipped\): the benchmark is skipped at run time on both sides: the log has the reason`)
	testtext.Matches(t, reportText(t, r.WriteJUnit), `skipped="3"`)
}

// TestNoTime: a benchmark that prints no time is inconclusive, and says why; the
// others have their verdicts.
func TestNoTime(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	testfile.Write(t, filepath.Join(dir, "zero_test.go"), `package scratch
import "testing"
func BenchmarkZero(b *testing.B) { b.ReportMetric(200/max(float64(b.N), 1e9), "ns/op") } // as an empty one does
func BenchmarkOther(b *testing.B) { for b.Loop() { sink = Reverse(text) }; b.ReportMetric(0, "ns/op") }
`)
	repotest.Commit(t, dir)
	e := mustOpen(t, options(dir))
	s := mustStart(t, e)
	cfg := e.Config()
	cfg.Rule.Blocks, cfg.Budget = 2, ample
	finish(t, cfg, s)
	r := e.Result(s)
	if len(r.Benchmarks) != 4 || r.Verdict == Pass {
		t.Fatalf("%+v", r)
	}
	for _, b := range r.Benchmarks {
		untimed := b.Bench == "BenchmarkZero" || b.Bench == "BenchmarkOther"
		if untimed != strings.HasPrefix(b.Reason, "printed no time") || untimed && (b.Verdict != Inconclusive || b.First.N > 0) || !untimed && b.First.N+b.Dropped == 0 {
			t.Errorf("%+v", b)
		}
	}
	if file := filepath.Join(t.TempDir(), "state"); s.Save(file) != nil {
		t.Error("not saved")
	} else if again, err := LoadState(file); err != nil || !reflect.DeepEqual(again.Subjects, s.Subjects) {
		t.Errorf("resumed with %+v, %v", again, err)
	}
}

// TestTimeGone: a time that the base has and the working tree has not is an error, like
// a benchmark that is gone.
func TestTimeGone(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	repotest.Edit(t, filepath.Join(dir, "work_test.go"), "sink = total", `sink = total; b.ReportMetric(0, "ns/op")`)
	e := mustOpen(t, options(dir))
	const want = "Sum/size=1000: the working tree: printed no time: the gate needs a result in ns/op"
	if r := e.Result(mustStart(t, e)); r.Verdict != Error || r.Cause() != want {
		t.Errorf("%s: %s", r.Verdict, r.Cause())
	}
}

// TestSame: what measures is the working tree's on both sides.
func TestSame(t *testing.T) {
	testsize.Compiles(t)
	dir := repotest.Scratch(t)
	sub := filepath.Join(dir, "ruler")
	old := filepath.Join(sub, "old.go")
	testfile.Write(t, old, "package ruler\nvar _ = gone\n")
	repotest.Commit(t, dir)
	os.Remove(old) // on both sides, or the base does not build
	testfile.Write(t, filepath.Join(sub, "ruler_test.go"), "package ruler\nimport (\"testing\"; scratch \"example.com/scratch\")\nfunc BenchmarkRuler(b *testing.B) { for b.Loop() { scratch.Sum(nil) } }\n")
	o := options(dir)
	o.Same = []string{"ruler"}
	o.Targets[0].Bench = "Ruler"
	e := mustOpen(t, o)
	if len(e.Benchmarks) != 1 {
		t.Errorf("%v; want the one that only the working tree has", e.Benchmarks)
	}
	testtext.Matches(t, reportText(t, e.Result(&State{}).WriteTable),
		"^INCONCLUSIVE: .*both sides use the working tree's ruler, so the changes there are not .* -accept harness")
}

// TestStateSurvives: what an interrupted run has left is there still after one that
// could not begin.
func TestStateSurvives(t *testing.T) {
	dir := repotest.Scratch(t)
	work := filepath.Join(dir, ".git", workFolder)
	testfile.Write(t, filepath.Join(work, stateFile), "{}")
	o := options(dir)
	o.Targets[0].Packages = []string{"./nowhere"}
	if _, err := open(t, o); err == nil {
		t.Fatal("no error")
	}
	if !host.Exists(filepath.Join(work, stateFile)) {
		t.Error("the state is gone")
	}
}

// TestKey: with other test data, another base or another collector it is another
// experiment, though the binaries are the same.
func TestKey(t *testing.T) {
	dir := repotest.Scratch(t)
	e := &Experiment{Options: options(dir), First: []uint64{1}}
	defer e.Close(false)
	if err := e.prepareSides(t.Context()); err != nil {
		t.Fatal(err)
	}
	binary := func(side Side) string { return e.sides.Binary(int(side), e.sides.Pairs[0].Path, 1) }
	testfile.Write(t, binary(A), "binary")
	testfile.Write(t, binary(B), "binary")
	seen := map[string]string{}
	for _, c := range []struct {
		name   string
		change func()
	}{
		{"as it is", func() {}},
		{"binary", func() { testfile.Write(t, binary(B), "another") }},
		{"tool", func() { testfile.Write(t, filepath.Join(e.sides.Scratch, "work/tools/x"), "") }},
		{"changed data", func() { e.base.Changed = []string{"data"} }},
		{"its content", func() { testfile.Write(t, filepath.Join(dir, "data"), "") }},
		{"changed submodule", func() { e.base.Changed = []string{"sub"} }},
		{"a file in it", func() { testfile.Write(t, filepath.Join(dir, "sub/data"), "1") }},
		{"that file's content", func() { testfile.Write(t, filepath.Join(dir, "sub/data"), "2") }},
		{"base", func() { e.Commit = "2" }},
		{"disturbed", func() { e.Disturbed = false }},
		{"slice", func() { e.Slice = time.Second }},
		{"CPUs", func() { e.CPUs = []int{1} }},
		{"rule", func() { e.Rule.Threshold = 0.1 }},
		{"link orders", func() { e.Confirm = []uint64{2} }},
		{"benchmarks", func() { e.Benchmarks = []Benchmark{{Bench: "BenchmarkX"}} }},
		{"environment", func() { t.Setenv("GOGC", "17") }},
		{"test data", func() {
			testfile.Write(t, filepath.Join(dir, "testdata/x"), "1")
		}},
		{"test data changed", func() { testfile.Write(t, filepath.Join(dir, "testdata/x"), "2") }},
	} {
		c.change()
		key, err := e.Key()
		if again, _ := e.Key(); err != nil || key != again || seen[key] != "" {
			t.Errorf("%s: %v, %s and %s, the key of %q", c.name, err, key, again, seen[key])
		}
		seen[key] = c.name
	}
}

func TestNames(t *testing.T) {
	b := Benchmark{Package: "example.com/p", Bench: "BenchmarkX/a+b/size=(1)", CPUs: 2}
	if got, want := b.pattern(), `^BenchmarkX$/^a\+b$/^size=\(1\)$`; got != want {
		t.Errorf("pattern %s, want %s", got, want)
	}
	if got := (Benchmark{Bench: "Benchmark", CPUs: 1}).String(); got != "Benchmark" {
		t.Errorf("a benchmark without a name of its own is %q", got)
	}
	if b.String() != "X/a+b/size=(1)-2" || b.ID() != "example.com/p.X/a+b/size=(1)-2" {
		t.Errorf("%s, %s", b, b.ID())
	}
}
