package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/pin"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/testsize"
)

const rivalsOutput = `BenchmarkRivals/epoch/osic 61 0.9812 ratio 0.9700 low 0.9900 high
BenchmarkRivals/epoch/osic/ycsb-a/workers=2 61 1.0100 ratio
BenchmarkRivals/epoch/osic/ycsb-a/workers=256 61 0.9200 ratio
BenchmarkRivals/epoch/free 61 0.8700 ratio 0.8600 low 0.8800 high
BenchmarkRivals/epoch/free/ycsb-a/workers=256 61 0.7500 ratio
BenchmarkRivals/epoch/free/ycsb-a/workers=2 61 0.9600 ratio
`

func benchmarkEngine(t *testing.T, step, output string) *engine {
	t.Helper()
	f, err := parseBenchmark("x"+benchmarkSuffix, originPrefix+"{}\n"+output+"PASS\n")
	if err != nil {
		t.Fatal(err)
	}
	f.step = &plan[slices.Index(order(), step)]
	return &engine{store: &store{files: []*file{f}}}
}

func TestBenchmarkKeys(t *testing.T) {
	e := benchmarkEngine(t, "rivals", rivalsOutput+"BenchmarkRivals/epoch/mine-64 61 2 ratio\n")
	for key, want := range map[string]string{
		"mine": "2.00",
		"osic": "0.981", "osic low": "0.970", "osic high": "0.990", "osic interval digits=2": "0.97 to 0.99",
		"osic/ycsb-a/workers=256": "0.920", "osic/ycsb-a/workers=2": "1.01",
		"osic/ycsb-a/workers=2 interval": "", "osic time": "", "os": "", "osic unit=low": "0.970",
		"osic low high": "",
	} {
		if v, err := e.eval("bench rivals Rivals/epoch/" + key); v.text != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", key, v.text, err, want)
		}
	}
}

func TestBenchmarkTables(t *testing.T) {
	var badger strings.Builder
	for _, line := range []string{"oracle/%s 9 1.2 ratio 1.1 low 1.3 high", "watermarks/%s 9 1.5 ratio 1.4 low 1.6 high",
		"predicted/%s 9 1.7 ratio", "bare/%s 9 5.5 ratio", "work/%s 1 3.7e-05 sec"} {
		fmt.Fprintf(&badger, "BenchmarkTransfer/"+line+"\n", "ycsb-a/ops=4/reads=50/skew=0.99/workers=16")
	}
	for _, c := range []struct{ name, output, want string }{
		{"rivals", rivalsOutput, "| workload | workers | `osic` | `free` |\n|---|--:|--:|--:|\n" +
			"| `ycsb-a` | 2 | 1.01 | 0.96 |\n| `ycsb-a` | 256 | 0.92 | 0.75 |\n" +
			"| geometric mean |  | 0.98 (0.97–0.99) | 0.87 (0.86–0.88) |"},
		{"badger", badger.String(),
			"| 4, 50 %, 0.99 | 16 | 1.20 (1.10–1.30) | 1.50 (1.40–1.60) | 37 µs | 1.70 | 5.50 |"},
	} {
		key := "table " + c.name + ` "C."`
		v, err := benchmarkEngine(t, c.name, c.output).eval(key)
		if err != nil || !strings.HasSuffix(strings.ReplaceAll(v.text, nbsp, " "), c.want) {
			t.Errorf("%v\n%s\nwant\n%s", err, v.text, c.want)
		}
		for line := range strings.Lines(c.output) {
			if strings.Contains(line, "workers=") {
				if v, err := benchmarkEngine(t, c.name, strings.Replace(c.output, line, "", 1)).eval(key); err == nil {
					t.Errorf("without %sthe table is\n%s", line, v.text)
				}
			}
		}
	}
}

func TestDamagedBenchmarkIsRefused(t *testing.T) {
	const header = originPrefix + "{}\n"
	for text, want := range map[string]string{
		"":                                     "damaged first line",
		rivalsOutput + "PASS\n":                "damaged first line",
		header + rivalsOutput:                  "is incomplete",
		header + rivalsOutput + "PASS\nFAIL\n": "failed",
		header + rivalsOutput + rivalsOutput + "PASS\n": "appears twice",
		header + "BenchmarkX 1 2 low 1 high\nPASS\n":    "reversed interval",
		header + "PASS\n":                         "has no results",
		header + "BenchmarkX 1 x ratio\nPASS\n":   "x.txt:2",
		header + "BenchmarkX 1 NaN ratio\nPASS\n": "not finite",
	} {
		if _, err := parseBenchmark("x.txt", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// A benchmark is a measurement of speed, so it must come from the machine of the runs.
func TestBenchmarkOfAnotherMachineIsRefused(t *testing.T) {
	for cpu, want := range map[string]string{sample.Machine.CPU: "", "Another": "two machines"} {
		dir := filepath.ToSlash(t.TempDir())
		sampleResults(t, dir)
		origin := result.Origin{Command: plan[slices.Index(order(), "rivals")].command(dir), Env: sample.Machine}
		origin.Env.CPU = cpu
		header, err := json.Marshal(origin)
		if err != nil {
			t.Fatal(err)
		}
		put(t, dir, origin.Env.Fingerprint()+"/rivals"+benchmarkSuffix, originPrefix+string(header)+"\n"+rivalsOutput+"PASS\n")
		if _, err := openStore(dir); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", cpu, err, want)
		}
	}
}

// TestMeasureBenchmark runs the step rivals in a module whose benchmark prints a file.
func TestMeasureBenchmark(t *testing.T) {
	testsize.Compiles(t)
	root := t.TempDir()
	put(t, root, "go.mod", "module xidlab\n\ngo 1.26\n")
	put(t, root, "harness/internal/oltp/a_test.go", `package oltp
import ("flag"; "os"; "testing")
var _ = flag.String("rivals", "", "")
func BenchmarkRivals(b *testing.B) {
	for b.Loop() {}
	text, err := os.ReadFile("output")
	if os.Stdout.Write(text); err != nil { b.Fatal("it failed") }
}`)
	put(t, root, paperText, "# P\n\nIt is <!--=bench rivals Rivals/epoch/free--><!--/-->.\n")
	t.Chdir(root)
	call := func(wantCode int, wantOutput, wantText string, args ...string) {
		t.Helper()
		var out bytes.Buffer
		code := run(t.Context(), append([]string{"-measure", "-only", "rivals"}, args...), &out, &out)
		if text := get(t, root, paperText); code != wantCode || !strings.Contains(out.String(), wantOutput) ||
			!strings.Contains(text, wantText) {
			t.Errorf("%q: exit code %d\n%s\n%s", args, code, &out, text)
		}
	}
	put(t, root, "harness/internal/oltp/output", rivalsOutput)
	cpus := len(pin.ReadTopology().Order())
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cpus + 1))
	call(exitOK, "", "0.870")
	f, err := openBenchmark(mustGlob(t, root, "results/paper/*/*"+benchmarkSuffix))
	if err != nil || f.Env.GOMAXPROCS != cpus {
		t.Errorf("%+v, %v; want the %d CPUs that xbench records, whatever GOMAXPROCS is", f, err, cpus)
	}
	if page := get(t, root, "results/README.md"); !strings.Contains(page, "`go test ./harness/internal/oltp -run=- ") {
		t.Errorf("the command is missing from\n%s", page)
	}
	if err := os.Remove(filepath.Join(root, "harness/internal/oltp/output")); err != nil {
		t.Fatal(err)
	}
	call(exitEnvironment, "it failed", "0.870", "-anew")
	call(exitOK, "exists", "0.870")
	put(t, root, "harness/internal/oltp/output", strings.ReplaceAll(rivalsOutput, "0.8700", "0.8650"))
	call(exitOK, "", "0.865", "-anew")
}
