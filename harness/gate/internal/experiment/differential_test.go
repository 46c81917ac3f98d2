package experiment

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testsize"
)

// TestAgreesWithGoTest checks the gate's rule: each side behaves as under go test in its own clone.
// Each benchmark observes one thing in which the two could differ, and reports a fixed time that
// depends on it. Its name starts with the right verdict.
func TestAgreesWithGoTest(t *testing.T) {
	testsize.Compiles(t)
	const included = `func BenchmarkFAIL(b *testing.B) { takes(b, 1000*int(rounds)) }`
	for _, c := range []struct {
		name, setup string
		env         map[string]string // $CLONE is the top of the side
		files       map[string]string
	}{
		{name: "files", files: map[string]string{"size": "«1|4444»", "p/p_test.go": observer(`
func up(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir + "/.git/objects"); err == nil && info.IsDir() { return dir }
	}
	return ""
}
func BenchmarkFAILWalkToGit(b *testing.B) { takes(b, size(up(wd)+"/size")) }
func BenchmarkPASSHiddenFolders(b *testing.B) { os.Stat(wd); takes(b, 9000/(1+strings.Count(wd, "/."))) }
func BenchmarkPASSPathLength(b *testing.B) { os.Stat(wd); takes(b, 1000); b.ReportMetric(float64(len(wd)), "B/op") }
func BenchmarkFAILRepositoryName(b *testing.B) { slowerIf(b, filepath.Base(filepath.Dir(wd)) == "001") }
func BenchmarkFAILExecutable(b *testing.B) { slowerIf(b, up(os.Args[0]) == "" && filepath.Base(os.Args[0]) == "p.test") }
func BenchmarkFAILHistory(b *testing.B) { takes(b, 1000*len(output("git", "show", "HEAD:size"))) }
func BenchmarkFAILAllocations(b *testing.B) { takes(b, 1000); b.ReportMetric(float64(size("../size")), "B/op") }
func BenchmarkFAILTesting(b *testing.B) { slowerIf(b, testing.Testing() && !testing.Short()) }`)}},

		{name: "environment", setup: "go install ./tool",
			env: map[string]string{"GOROOT": "", "DATA": "$CLONE/size", "PATH": "$CLONE/scripts:" + os.Getenv("PATH"), "GOFLAGS": "-exec=$CLONE/scripts/wrapper"},
			files: map[string]string{
				"size": "«1|4444»", "tool/main.go": `package main; func main() { print("«1|4444»") }`,
				"scripts/script": "#!/bin/sh\necho «1|4444»", "scripts/wrapper": "#!/bin/sh\nWRAPPED=«1|4444» exec \"$@\"",
				"p/p_test.go": observer(`
func BenchmarkFAILGOROOT(b *testing.B) { slowerIf(b, size(runtime.GOROOT()+"/VERSION") > 1) }
func BenchmarkFAILGoOnPATH(b *testing.B) { file, _ := exec.LookPath("go"); slowerIf(b, file == runtime.GOROOT()+"/bin/go") }
func BenchmarkFAILPWD(b *testing.B) { takes(b, size(os.Getenv("PWD")+"/../size")) }
func BenchmarkFAILVariable(b *testing.B) { takes(b, size(os.Getenv("DATA"))) }
func BenchmarkFAILInstalledTool(b *testing.B) { takes(b, 1000*len(output("tool"))) }
func BenchmarkFAILScriptOnPATH(b *testing.B) { takes(b, 1000*len(output("script"))) }
func BenchmarkFAILWrapper(b *testing.B) { takes(b, 1000+1000*len(os.Getenv("WRAPPED"))) }`)}},

		{name: "source paths", files: map[string]string{"p/size": "«1|4444»", "p/p_test.go": observer(`
func BenchmarkFAILStack(b *testing.B) {
	stack := make([]byte, 4096)
	file, _, _ := strings.Cut(strings.Split(string(stack[:runtime.Stack(stack, false)]), "\t")[1], "p_test.go")
	takes(b, size(file+"size"))
}`)}},

		{name: "assembly", env: map[string]string{"GOFLAGS": "-cover"}, files: map[string]string{
			"inc/rounds.inc": "#define ROUNDS «1|4»\n", "p/p.go": "package p\nvar rounds int64", "p/p_test.go": testFile(included),
			"p/p.s": "#include \"../inc/rounds.inc\"\nDATA ·rounds+0(SB)/8, $ROUNDS\nGLOBL ·rounds(SB), 16, $8\n"}},

		{name: "cgo", env: map[string]string{"CGO_ENABLED": "1"}, files: map[string]string{
			"inc/rounds.h": "#define ROUNDS «1|4»\n", "p/p_test.go": testFile(included),
			"p/p.go":         "package p\n// #cgo CFLAGS: -I../inc\n// #define FILE <rounds.h>\n// #include FILE\nimport \"C\"\nconst rounds = C.ROUNDS",
			"same/p.go":      "package p\n// #define ROUNDS 1\nimport \"C\"\nconst rounds = C.ROUNDS",
			"same/p_test.go": testFile(`func BenchmarkPASS(b *testing.B) { takes(b, 1000*rounds) }`)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := change(t, c.files)
			o.Base, o.Setup = "HEAD~1", c.setup
			for name, value := range c.env {
				t.Setenv(name, strings.ReplaceAll(value, "$CLONE", o.Dir))
			}
			// An earlier job has left the base in the build cache. A package is compiled anew with its tests.
			repotest.Git(t, o.Dir, "stash", "-q")
			command(t, o.Dir, nil, nil, "go test -c -trimpath -vet=off -o /dev/null ./p")
			repotest.Git(t, o.Dir, "stash", "pop", "-q")
			repotest.Commit(t, o.Dir)
			r := runGate(t, o)
			for _, b := range r.Benchmarks {
				if !strings.HasPrefix(b.Bench, "Benchmark"+string(b.Verdict)) || b.Identical { // each benchmark can look at files
					t.Errorf("%s: %s, identical %v: %s", b.ID(), b.Verdict, b.Identical, b.Reason)
				}
			}
			if n := strings.Count(fmt.Sprint(c.files), "func Benchmark"); len(r.Benchmarks) != n {
				t.Errorf("%d of %d benchmarks were compared", len(r.Benchmarks), n)
			}
			wantGoTestToAgree(t, o, r)
		})
	}
}

// observer is a test file with helpers for looking around.
func observer(body string) string {
	return strings.Replace(testFile(`var wd, _ = os.Getwd()
var _, _, _ = runtime.GOOS, strings.Cut, filepath.Dir
func size(file string) int { data, _ := os.ReadFile(file); return 1 + 1000*len(data) }
func slowerIf(b *testing.B, ok bool) { if takes(b, 1000); ok { takes(b, size("../size")) } }
func output(name string, args ...string) []byte { out, _ := exec.Command(name, args...).CombinedOutput(); return out }
`+body), `"os";`, `"os"; "os/exec"; "path/filepath"; "runtime"; "strings";`, 1)
}

// wantGoTestToAgree runs go test -bench in a clone of each side, and checks every PASS and FAIL of r.
func wantGoTestToAgree(t *testing.T, o Options, r *Result) {
	t.Helper()
	var figures [2]map[Benchmark]benchout.Metrics
	judged := slices.DeleteFunc(slices.Clone(r.Benchmarks), func(b Report) bool { return b.Verdict != Pass && b.Verdict != Fail })
	if len(judged) == 0 {
		return
	}
	for side := range figures {
		top := filepath.Join(t.TempDir(), filepath.Base(o.Dir))
		repotest.Git(t, o.Dir, "clone", "-q", ".", top)
		if Side(side) == A {
			repotest.Git(t, top, "checkout", "-q", r.Commit)
		} else { // uncommitted and ignored files count
			command(t, o.Dir, nil, nil, "git ls-files -z -mo | xargs -0 -I% sh -c 'mkdir -p \"$1/$(dirname \"$0\")\" && cp \"$0\" \"$1/$0\"' % "+top)
		}
		figures[side] = goTest(t, o, top, judged)
	}
	for _, b := range judged {
		base, work, want := figures[A][b.Benchmark], figures[B][b.Benchmark], Pass
		if work["ns/op"] >= base["ns/op"]*(1+o.Rule.Threshold) || work["B/op"] > base["B/op"]*(1+o.AllocTolerance) {
			want = Fail
		}
		if base == nil || work == nil || b.Verdict != want {
			t.Errorf("%s: the gate says %s, but go test gives %v and %v", b.ID(), b.Verdict, base, work)
		}
	}
}

// goTest returns the results of the benchmarks in the clone at top.
func goTest(t *testing.T, o Options, top string, reports []Report) map[Benchmark]benchout.Metrics {
	t.Helper()
	var env []string
	for _, variable := range os.Environ() {
		env = append(env, strings.ReplaceAll(variable, o.Dir, top))
	}
	bin := t.TempDir()
	env = append(env, "GOBIN="+bin, "PATH="+bin+":"+strings.ReplaceAll(os.Getenv("PATH"), o.Dir, top))
	command(t, top, env, nil, o.Setup)
	runs, found := map[Benchmark][]Benchmark{}, map[Benchmark]benchout.Metrics{}
	for _, b := range reports {
		run := Benchmark{Package: b.Package, CPUs: b.CPUs}
		runs[run] = append(runs[run], b.Benchmark)
	}
	for run, benchmarks := range runs {
		var patterns []string
		for _, b := range benchmarks {
			patterns = append(patterns, b.pattern())
		}
		script := fmt.Sprintf("GOMAXPROCS=%d go test -vet=off -run '^$' -benchtime 100x -benchmem -bench '%s' %s", run.CPUs, strings.Join(patterns, "|"), run.Package)
		b := run
		for line := range strings.Lines(command(t, top, env, o.CPUs, script)) {
			// A benchmark's own output may surround its name.
			if m := printedName.FindStringSubmatch(line); m != nil {
				b.Bench = strings.TrimSuffix(m[1], fmt.Sprint("-", b.CPUs))
			}
			if strings.HasSuffix(line, " allocs/op\n") {
				found[b] = benchout.ParseMetrics(line)
			}
		}
	}
	return found
}

var printedName = regexp.MustCompile(`(Benchmark\S+) *\t`)

// command runs a shell command on the CPUs, if any are given, and returns its output.
func command(t *testing.T, dir string, env []string, cpus []int, script string) string {
	t.Helper()
	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, env, &out, &out
	err := start(cmd, cpus)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, &out)
	}
	return out.String()
}
