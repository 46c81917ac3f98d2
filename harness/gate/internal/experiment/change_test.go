package experiment

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/internal/format"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// change commits a module and then edits it. In its files, «a|b» is a on the base and b afterwards.
func change(t *testing.T, files map[string]string) Options {
	t.Helper()
	dir := t.TempDir()
	repotest.Git(t, dir, "init", "-q", "-b", "main")
	testfile.Write(t, filepath.Join(dir, "go.mod"), "module m\ngo 1.24\n")
	for _, side := range []string{"$1", "$2"} {
		for name, text := range files {
			if side == "$1" || alternatives.MatchString(text) {
				repotest.Files{name: alternatives.ReplaceAllString(text, side)}.Write(t, dir)
			}
		}
		if side == "$1" {
			repotest.Commit(t, dir)
		}
	}
	o := options(dir)
	o.Identity, o.Rule.Alpha = true, 0.5
	return o
}

var alternatives = regexp.MustCompile(`«([^|]*)\|([^»]*)»`)

// testFile has benchmarks that report fixed figures through takes.
func testFile(body string) string {
	return `package p
import ("os"; "testing")
var _ = os.Args
func takes(b *testing.B, ns int) { b.ReportMetric(float64(ns), "ns/op"); b.ReportMetric(0, "B/op"); b.ReportMetric(0, "allocs/op") }
` + body
}

// printed returns the table with the statistics, the text and the annotations.
func printed(t *testing.T, r *Result) string {
	t.Helper()
	var b strings.Builder
	b.WriteString(r.table(fullTable, r.ordered(), format.Line).String())
	if err := errors.Join(r.WriteTable(&b), r.WriteAnnotations(&b)); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestIdentity(t *testing.T) {
	testsize.Compiles(t)
	fixed := testFile("func BenchmarkX(b *testing.B) { takes(b, 1000) }")
	o := change(t, map[string]string{
		"README.md":        "«four|seven»",
		"same/p_test.go":   fixed,
		"paths/p_test.go":  fixed,
		"paths/p.go":       `package p; import "runtime"; var _, File, _, _ = runtime.Caller(0)`,
		"init/p_test.go":   testFile(`var text, _ = os.ReadFile("../README.md"); func BenchmarkX(b *testing.B) { takes(b, 1000*len(text)) }`),
		"embed/x.md":       "«a|b»",
		"embed/p.go":       "package p\nimport _ \"embed\"\n//go:embed x.md\nvar x string",
		"embed/p_test.go":  testFile("func BenchmarkX(b *testing.B) { takes(b, 1000*len(x)) }"),
		"linked/p_test.go": fixed, "linked/testdata": "-> ../pages", "pages/x.md": "«a|b»",
	})
	testtext.Matches(t, printed(t, judge(t, o)),
		`same.X +PASS +1000 +1000 +identical`, `paths.X +PASS +1000 +1000 +identical`,
		`linked.X +PASS .* 7 `, `embed.X +PASS .* 7 `,
		`init.X +FAIL`, `measured in full, because they (can )?open`)
	o.Targets[0].Packages, o.Setup = []string{"./same"}, "true"
	testtext.Matches(t, printed(t, judge(t, o)), `X +PASS .* 7 `, `measured in full, because -setup`)
	o.Targets[0].Packages, o.Setup, o.ReadsNoFiles = []string{"./init"}, "", true // the look finds that this is false
	testtext.Matches(t, printed(t, judge(t, o)), `X +FAIL .*measured in full: its binaries are equal, but its first samples did not agree`)
}

func TestSteadyStateOfProcesses(t *testing.T) {
	testsize.Compiles(t)
	t.Setenv("GOFLAGS", "-short -benchtime=5s")
	o := change(t, map[string]string{
		"p.go": `package p
const changed = «0|1»
var sink []byte
func Grow() { sink = make([]byte, «64|640») }
func Async() { done := make(chan int); go close(done); <-done }`,
		"p_test.go": testFile(`func BenchmarkPeriodic(b *testing.B) { takes(b, 1000+changed*(b.N/10_000)*5e6/b.N) }
func BenchmarkOnce(b *testing.B) { takes(b, 1000+changed*3e5/b.N) }
func BenchmarkLimited(b *testing.B) { if takes(b, 1000); b.N > 9000 { b.Fatal("full") } }
func BenchmarkCrash(b *testing.B) { if takes(b, 1000); b.N*changed > 9000 { panic("late") } }
func BenchmarkQueries(b *testing.B) { os.Stdout.WriteString("Unit q better=lower\n"); takes(b, 1000); b.ReportMetric(1+changed, "q") }
func BenchmarkInput(b *testing.B) { takes(b, 1000); b.ReportMetric(«8|4», "MB/s") }
func BenchmarkGoroutine(b *testing.B) { b.Run("sub", async) }
func async(b *testing.B) { Async(); takes(b, 1000) }
func BenchmarkDatabase(b *testing.B) { if testing.Short() { b.Skip() }; b.Fail() }
func BenchmarkAlloc(b *testing.B) { for range b.N { Grow() }; takes(b, 1000); b.ReportMetric(float64(len(sink)), "B/op") }`),
	})
	o.Long, o.ContentionCPUs, o.Accept = 30*time.Millisecond, 2, []string{"Periodic", "m.BenchmarkQueries", "Crash", "All"}
	e, s := mustMeasure(t, o)
	r := e.Result(s)
	if err := errors.Join(e.Explain(t.Context(), s, r, ""), e.Close(false)); err != nil {
		t.Fatal(err)
	}
	testtext.Matches(t, printed(t, r),
		`Periodic +accepted +1000 +1500 .*FAIL: long samples decide`, `Once +PASS .*long samples decide.*\)\n`,
		`Limited +PASS .*short samples only: a long one fails on the base .*status 1, and the log.*\)\n`, `Crash +ERROR .*exit status 2`,
		`Queries +accepted .*FAIL: worse: 1 → 2 q\n`, `Input +PASS .*8 → 4 MB/s; the benchmark's source changed \(p_test.go\)\n`,
		`Goroutine/sub-2 +PASS`, `Database +skipped`, `1 with short samples only`, `ignores -benchtime=5s`, `-accept All has no effect`,
		`m.Grow: 6\d.\d+ → 6\d\d B/op \(p.go:4\)`, `::error title=FAIL%3A Alloc,file=p.go,line=4::`,
		`title=ERROR%3A Crash,file=p_test.go,line=8::`)
	if kept, _ := filepath.Glob(filepath.Join(o.Dir, ".git/*/Alloc-*.mem.pprof")); len(kept) != 2 {
		t.Errorf("profiles %q", kept)
	}
}

func TestRepairs(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{
		".gitignore": "*.bin\ngen.go\n", "data/x.bin": "", "generated/gen.go": "package p; const ns = 1000",
		"fatal/p_test.go": testFile(`func BenchmarkFatal(b *testing.B) { «b.Fail()|takes(b, 1000)» }
func BenchmarkLate(b *testing.B) { if takes(b, 1000); b.N > 1 { «b.Fail()|» } }
func BenchmarkStill(b *testing.B) { if takes(b, 1000); b.N > 1 { b.Fail() } }`),
		"typo/p_test.go":      testFile(`func BenchmarkTypo(b *testing.B) { «take|takes»(b, 1000) }`),
		"generated/p_test.go": testFile(`func BenchmarkGenerated(b *testing.B) { takes(b, «1|2»*ns) }`),
		"silent/p_test.go":    testFile(`func BenchmarkSilent(b *testing.B) { if _, err := os.ReadFile("../data/x.bin"); err != nil { b.Fail() }; takes(b, «1|2») }`),
		"limit":               "«|1»", "input/p_test.go": testFile(`func BenchmarkInput(b *testing.B) { if data, _ := os.ReadFile("../limit"); len(data) == 0 { b.Fail() }; takes(b, 1000) }`),
		"beside/p_test.go": testFile(`func BenchmarkBeside(b *testing.B) { if _, err := os.Stat("../../fixture"); err != nil { b.Fatal(err) }; takes(b, «1|2») }`),
		"reads/p_test.go":  testFile(`func BenchmarkData(b *testing.B) { if _, err := os.ReadFile("../data/x.bin"); err != nil { b.Fatal(err) }; takes(b, «1|2») }`),
	})
	testfile.Write(t, filepath.Join(o.Dir, "../fixture"), "")
	o.AllowNew = true
	r := judge(t, o)
	wantOutcomes(t, r, Error, map[string]string{
		"Fatal": "new", "Late": "new", "Typo": "new", "Input": "new", "Beside": "ERROR: .*outside the repository", "Silent": "ERROR: .*the base lacks data/", "Still": "ERROR",
		"Generated": "ERROR: .*the base lacks generated/gen.go", "Data": "ERROR: .*the base lacks data/x.bin",
	})
	testtext.Matches(t, printed(t, r), `Late +new +1000 +it fails on the base`)
	o.AllowNew, o.Targets[0].Bench = false, "Fatal"
	wantOutcomes(t, judge(t, o), Error, map[string]string{"Fatal": "ERROR: .*add -allow-new"})
}

func TestWorkspaceRootHint(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"go.work": "go 1.24\nuse ./a\nuse ./b\n", "a/go.mod": "module a\n", "b/go.mod": "module b\n"})
	repotest.Git(t, o.Dir, "rm", "-q", "go.mod")
	t.Setenv("GOFLAGS", "")
	if _, err := open(t, o); err == nil || !strings.HasSuffix(err.Error(), "-pkg ./a/...,./b/...") {
		t.Error(err)
	}
}

func TestInjectedCosts(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"p_test.go": testFile("func BenchmarkX(b *testing.B) { takes(b, 1000) }")})
	o.Base, o.Long = "", 30*time.Millisecond
	records, err := (&SelfTest{Costs: 1, Slowdown: 0.12, Budget: ample}).Run(t.Context(), mustOpen(t, o))
	if err != nil || len(records) != 2 {
		t.Fatal(records, err)
	}
	for i, r := range records {
		right := map[Cost]Verdict{Periodic: Fail, OneTime: Pass}[r.Cost]
		if r.Verdict != right || r.Benchmarks[0].Long != LongDecided || judgeRates(Count(Header{}, records)) != Pass {
			t.Errorf("%+v; want long samples to decide %s", r, right)
		}
		if r.Verdict = records[1-i].Verdict; judgeRates(Count(Header{}, []Record{r})) != Fail {
			t.Errorf("the self-test accepts %s with a %s cost", r.Verdict, r.Cost)
		}
	}
}

// Each of these goes from 9 to 10 allocs/op, with B/op within the tolerance.
func TestRoundedAllocations(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"p_test.go": testFile(`var sink []byte
func allocate(b *testing.B, last func(i int) int) {
	for i := range b.N {
		for range 9 { sink = make([]byte, 256) }
		sink = make([]byte, last(i))
	}
	b.ReportMetric(200, "ns/op")
}
func BenchmarkRounded(b *testing.B) { allocate(b, func(i int) int { return 1024 * «min(i%200, 1)|1» }) }
func BenchmarkSmall(b *testing.B) { allocate(b, func(int) int { return «0|16» }) }
func BenchmarkTiny(b *testing.B) { allocate(b, func(int) int { return «0|2» }) }`)})
	o.AllocTolerance = 0.01
	wantOutcomes(t, runGate(t, o), Fail, map[string]string{"Rounded": "PASS", "Small": "FAIL: 9 → 10 allocs/op$", "Tiny": "FAIL: 9 → 10 allocs/op$"})
}

// The benchmarks report fixed times, so a CPU profile need not show a slowdown.
func TestEveryFailSaysWhy(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"data": "«a|b»", "p.go": `package p
var sink []byte
//go:noinline
func Grow() { sink = make([]byte, «64|640») }
//go:noinline
func Cost() int { return «1|4» }`, "p_test.go": testFile(`
func BenchmarkBoth(b *testing.B) {
	for range b.N { Grow() }
	takes(b, 16*len(sink)); b.ReportMetric(float64(len(sink)), "B/op")
}
func BenchmarkTime(b *testing.B) { takes(b, 1000*Cost()) }
func BenchmarkMetric(b *testing.B) { takes(b, 1000); b.ReportMetric(float64(Cost()), "q") }`)})
	o.Reach, o.Better = true, map[string]Direction{"q": Lower}
	e, s := mustMeasure(t, o)
	r := e.Result(s)
	if err := e.Explain(t.Context(), s, r, ""); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, b := range r.Benchmarks {
		got = append(got, fmt.Sprint(b.Bench, b.Changed, b.Profile != nil, b.MemoryProfile != nil))
	}
	testtext.Matches(t, strings.Join(got, "\n"), `Both\[m.Grow\] true true`, `Time\[m.Cost\] true false`,
		`Metric\[m.Cost\] false false`)
	for _, write := range []func(io.Writer) error{r.WriteTable, r.WriteMarkdown, r.WriteAnnotations} {
		testtext.Matches(t, reportText(t, write), `Both is 10.0× slower .*m.Grow, p.go:4`, `m.Grow: .* B/op \(p.go:4\)`,
			`it reaches changed code in m.Cost`)
	}
}

func TestAfterSetup(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"p.go": "package p"})
	o.Setup, o.Tests = "echo Chosen >generated.txt", map[string][]byte{}
	o.AfterSetup = func(o *Options) error {
		name := strings.TrimSpace(testfile.Read(t, filepath.Join(o.Dir, "generated.txt")))
		o.Targets = []Target{{Packages: o.Targets[0].Packages, Bench: name, CPUs: 1}}
		o.Tests[o.Dir] = []byte(testFile("func Benchmark" + name + "(*testing.B) {}\nfunc BenchmarkOther(*testing.B) {}"))
		return nil
	}
	if e := mustOpen(t, o); len(e.Benchmarks) != 1 || e.Benchmarks[0].String() != "Chosen" {
		t.Errorf("the benchmarks are %v", e.Benchmarks)
	}
}
