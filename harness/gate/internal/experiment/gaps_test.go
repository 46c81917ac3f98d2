package experiment

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// lateReader has a benchmark for each file. It reads the file only in a sample or a run of 2 ms,
// so the listing and the first look see no difference.
func lateReader(files map[string]string) string {
	source := `func late(b *testing.B, file string) {
	takes(b, 1000)
	for _, arg := range os.Args {
		if b.N > 1 && (arg[len(arg)-1] == 'x' || arg == "-test.benchtime=2ms") { data, _ := os.ReadFile(file); takes(b, 1000+1000*len(data)) }
	}
}
func BenchmarkPlain(b *testing.B) { takes(b, 1000) }
`
	for name, file := range files {
		source += "func Benchmark" + name + "(b *testing.B) { late(b, `" + file + "`) }\n"
	}
	return testFile(source)
}

func TestAnyFileMayBeData(t *testing.T) {
	testsize.Compiles(t)
	files := map[string]string{
		"Markdown": "x.md", "Hidden": ".ci/x", "Source": "other/x.go", "Module": "other/go.mod", "Tools": "node_modules/x",
		"Ignored": "x.bin", "Untracked": "x.txt", "Profile": "out/x.pprof",
	}
	tracked := map[string]string{".gitignore": "*.bin", "same": "", "p_test.go": lateReader(files) + `
func BenchmarkSame(b *testing.B) { late(b, "same") }
func BenchmarkSize(b *testing.B) { info, _ := os.Stat("x.md"); takes(b, 1000+1000*int(info.Size())) }`}
	for _, name := range []string{"Markdown", "Hidden", "Source", "Module", "Tools"} {
		tracked[files[name]] = "«|// more»"
	}
	o := change(t, tracked)
	o.Long = 2 * time.Millisecond
	repotest.Files{"x.bin": "more", "x.txt": "more", "out/x.pprof": "more"}.Write(t, o.Dir)
	want := map[string]string{"Plain": "PASS", "Same": "PASS", "Size": "FAIL"}
	for name := range files {
		want[name] = "FAIL"
	}
	r := runGate(t, o)
	wantOutcomes(t, r, Fail, want)
	testtext.Matches(t, printed(t, r), `Plain +PASS .*identical`, `they can look at files .* in m.BenchmarkSize\n`)
	same := `Same +PASS .* 7 `
	if runtime.GOOS == "linux" {
		same = `(?s)Same +PASS [^\n]*identical.*open a file that differs between the sides: .ci/x, .*1 benchmark with unchanged code can open files, but opened none that differs in a run of 2ms`
	}
	testtext.Matches(t, printed(t, r), same)
}

func TestWatchIsAsLongAsTheBudgetAllows(t *testing.T) {
	for _, c := range []struct {
		suspects, changed, sides int
		want                     time.Duration
	}{
		{1, 0, 1, time.Second}, {100, 0, 1, 600 * time.Millisecond}, {100, 0, 2, 300 * time.Millisecond},
		{100, 15, 1, 400 * time.Millisecond}, {1000, 1000, 1, 22222 * time.Microsecond}, {10_000, 0, 1, 10 * time.Millisecond},
	} {
		now := func() time.Time { return time.Time{} }
		e := &Experiment{Options: Options{Slice: 10 * time.Millisecond, Long: time.Second}, budget: &budget{total: 100 * time.Second, now: now}}
		g := &group{}
		for range c.suspects + c.changed {
			g.candidates = append(g.candidates, &candidate{sides: [2]entry{{status: works}, {status: works}}})
		}
		e.groups = []*group{g}
		if got, _ := e.planWatch(g.candidates[:c.suspects], c.sides); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// The working tree opens no file that differs.
func TestRemovedFilesAndLinksAreDifferences(t *testing.T) {
	testsize.Compiles(t)
	for name, edit := range map[string]repotest.Files{"removed": nil, "link": {"data": "-> other"}} {
		t.Run(name, func(t *testing.T) {
			o := change(t, map[string]string{"data": "", "other": "", "p_test.go": lateReader(map[string]string{"Data": "data"})})
			if err := os.Remove(filepath.Join(o.Dir, "data")); err != nil {
				t.Fatal(err)
			}
			edit.Write(t, o.Dir)
			o.Long = 2 * time.Millisecond
			testtext.Matches(t, printed(t, runGate(t, o)), `Data +PASS .* 7 `, `Plain +PASS .*identical`)
		})
	}
}

func TestResumingNoticesFilesOutsideGit(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{".gitignore": "*.bin", "p_test.go": lateReader(map[string]string{"Data": "x.bin"})})
	o.Long = 2 * time.Millisecond
	key := func(file, content string, written time.Time) string {
		t.Helper()
		testfile.Write(t, filepath.Join(o.Dir, file), content)
		if err := os.Chtimes(filepath.Join(o.Dir, file), written, written); err != nil {
			t.Fatal(err)
		}
		e := mustOpen(t, o)
		key, err := e.Key()
		if err != nil || e.Close(false) != nil {
			t.Fatal(err)
		}
		return key
	}
	before, during := time.Unix(1e9, 0), time.Now().AddDate(1, 0, 0)
	key("x.bin", "", before)
	if key("gate.log", "a", during) != key("gate.log", "bb", during) {
		t.Error("the gate's own log keeps it from resuming")
	}
	if key("x.bin", "a", before) == key("x.bin", "b", before.Add(time.Hour)) {
		t.Error("a run resumes with the samples of other data")
	}
}

func TestGapIsInconclusiveInEveryReport(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"go.mod": "module m\ngo 1.24\ntoolchain go1.24.«0|1»\n", "p_test.go": lateReader(nil)})
	e, s := mustMeasure(t, o)
	r := e.Result(s)
	wantOutcomes(t, r, Inconclusive, map[string]string{"Plain": "PASS"})
	for _, write := range []func(io.Writer) error{r.WriteTable, r.WriteMarkdown, r.WriteJUnit, r.WriteJSON, r.WriteAnnotations} {
		testtext.Matches(t, reportText(t, write), `INCONCLUSIVE`, `the toolchain line changed from go1.24.0 to go1.24.1.*-accept toolchain`)
	}
	testtext.Matches(t, reportText(t, r.WriteTable), `^INCONCLUSIVE: a part of the change is not measured: the toolchain`,
		`1 of 1 benchmarks pass, 0 fail, 0 are inconclusive.*; not measured: toolchain\n$`)
	for name, want := range map[string]Verdict{"ignored": Inconclusive, "toolchain": Pass} {
		e.Accept, e.Notes = []string{name}, nil
		r := e.Result(s)
		if unused := strings.Contains(printed(t, r), "has no effect"); r.Verdict != want || unused != (want != Pass) {
			t.Errorf("with -accept %s:\n%s", name, printed(t, r))
		}
	}
	e.Accept = []string{"toolchain"}
	testtext.Matches(t, reportText(t, e.Result(s).WriteTable), `^PASS: .*-accept allows toolchain`)
}

func TestPathsIntoTheWorkingTree(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{
		".gitignore": "made", "pages/x": "«|more»",
		"p_test.go": testFile(`func BenchmarkPlain(b *testing.B) { takes(b, 1000) }
func BenchmarkFlag(b *testing.B) { data, _ := os.ReadFile(os.Args[len(os.Args)-1] + "/x"); takes(b, 1000+1000*len(data)) }`),
	})
	repotest.Files{"made/x": ""}.Write(t, o.Dir)
	made := filepath.Join(o.Dir, "made")
	t.Setenv("PATH", os.Getenv("PATH")+string(filepath.ListSeparator)+made) // no benchmark starts a process
	o.TestArgs = []string{"-test.outputdir", filepath.Join(o.Dir, "pages")}
	r := runGate(t, o)
	wantOutcomes(t, r, Fail, map[string]string{"Plain": "PASS", "Flag": "FAIL"})
	if r.Gaps != nil {
		t.Errorf("each side has its own pages, but the gaps are %v", r.Gaps)
	}

	o.TestArgs[1] = made
	t.Setenv("DATA", made)
	testtext.Matches(t, printed(t, runGate(t, o)), `INCONCLUSIVE: .*-test-flags, DATA leads both sides to git-ignored .*-accept ignored`)
	o.Targets[0].Bench = "Plain"
	wantOutcomes(t, runGate(t, o), Pass, map[string]string{"Plain": "PASS"})
}

func TestWhichNestedModulesTheChangeMayAffect(t *testing.T) {
	testsize.Compiles(t)
	files := map[string]string{
		"p_test.go": lateReader(nil), "README.md": "«a|b»",
		"slow/p.go": "package p // «a|b»", "same/p.go": "package p",
		"embeds/p.go": "package p\nimport _ \"embed\"\n//go:embed x.md\nvar x string", "embeds/x.md": "«a|b»",
		"workspace/go.work": "go 1.24\nuse .\nuse ..\n",
	}
	const replaced = "\nrequire m v0.0.0\nreplace m => ../"
	for dir, c := range map[string]struct{ mod, source string }{
		"benchmarks": {"go 1.24" + replaced, `import _ "m/slow"`},
		"_hidden":    {"go 1.24" + replaced, `import _ "m/slow"`},
		"embedding":  {"go 1.24" + replaced, `import _ "m/embeds"`},
		"workspace":  {"go 1.24", `import _ "m/slow"`},
		"reads":      {"go 1.24", "import \"os\"\nvar _, _ = os.Open(\"../README.md\")"},
		"broken":     {"go 1.24", `import _ "no/such/package"`},
		"toolchain":  {"go 1.24\ntoolchain go1.24.«0|1»", ""},
		"tagged":     {"go 1.24" + replaced, ""},
		"unaffected": {"go 1.24" + replaced, `import _ "m/same"`},
	} {
		files[dir+"/go.mod"] = "module n\n" + c.mod
		files[dir+"/p.go"] = "package p\n" + c.source
		files[dir+"/p_test.go"] = testFile("func Benchmark_" + dir + "(*testing.B) {}")
	}
	files["tagged/p_test.go"] = "//go:build bench\n\n" + files["tagged/p_test.go"]
	t.Setenv("GOFLAGS", "")
	o := change(t, files)
	for _, pattern := range []string{"./...", "m/..."} {
		want := map[string]string{"Plain": "PASS"}
		for _, dir := range strings.Fields("benchmarks _hidden embedding workspace reads broken toolchain tagged") {
			want["_"+dir] = "INCONCLUSIVE: .* -accept ./" + dir + " here"
		}
		o.Targets[0].Packages = []string{pattern}
		wantOutcomes(t, runGate(t, o), Inconclusive, want)
	}
}
