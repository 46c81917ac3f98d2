package command

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/report/plot"
	"xidlab/harness/result"
	"xidlab/harness/trace"
	"xidlab/harness/verdict"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// logFile is a csvlog of some seconds of pgbench.
const logFile = "../../../harness/trace/testdata/pgbench-mixed.csvlog.gz"

// readError returns this system's words for why it cannot read the file.
func readError(name string) string {
	_, err := os.ReadFile(name)
	return errors.Unwrap(err).Error()
}

var noSuchFile = readError("missing")

// brief are flags for a run of a fraction of a second.
func brief(dir string, more ...string) []string {
	if !slices.ContainsFunc(more, func(arg string) bool { return strings.HasPrefix(arg, "-threads") }) {
		more = append([]string{"-threads", "1"}, more...)
	}
	return append([]string{"run", "-o", dir, "-duration", "1ms", "-slices", "2", "-pinned=false", "-plots=false", "-check=false", "-endure=0", "-store=false"}, more...)
}

// resultFile returns the one result under dir.
func resultFile(t *testing.T, dir string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "*", "*.json"))
	if err != nil || len(found) != 1 {
		t.Fatalf("%d result files in %s (%v), want one", len(found), dir, err)
	}
	return found[0]
}

func TestRun(t *testing.T) {
	dir := t.TempDir()
	out, log := succeed(t, brief(dir, "-workload", "txn,txn-snapshot/active=16,txn-snapshot/active=0", "-plots", "-details")...)
	file := resultFile(t, dir)
	contains(t, out, "txn (op: transaction)", "÷rwmutex", "allocs/op", "active=16", "Latencies of single calls", file, strings.TrimSuffix(file, ".json")+".bench")
	contains(t, out, verdict.MainDesigns...)
	contains(t, log, "Expected duration: ")
	r := loadRun(t, file)
	if r.Partial || r.Finished.IsZero() || r.Seed != 1 || len(r.Command) == 0 || r.Command[0] != "xbench" {
		t.Errorf("partial %v, finished %v, seed %d, command %q", r.Partial, r.Finished, r.Seed, r.Command)
	}
	if want := 3 + 3*len(verdict.MainDesigns); len(r.Rows) != want {
		t.Errorf("%d rows, want %d", len(r.Rows), want)
	}
	want := []string{"throughput-txn", "throughput-txn-snapshot", "cost-txn-snapshot", "overview", "scorecard"}
	if pin.ProcessUsage().CPU != pin.Unknown { // only Linux reports the CPU time
		want = append(want, "corun")
	}
	for _, chart := range plot.Charts(r) {
		// How many calls are sampled in a millisecond, and what is allocated in it,
		// depends on the variants, and with it whether there is something to draw.
		if chart.Kind == "latency" || chart.Kind == "memory" {
			want = append(want, chart.Name)
		}
	}
	for _, name := range want {
		for _, ext := range []string{".svg", ".png"} {
			if _, err := os.Stat(strings.TrimSuffix(file, ".json") + "-" + name + ext); err != nil {
				t.Error(err)
			}
		}
	}

	pictures := filepath.Join(t.TempDir(), "new")
	if code, out, log := command(t, "plot", file, "-o", pictures); code != exit.OK || !strings.Contains(out, pictures) {
		t.Errorf("plot: exit code %d, output %q, log %q", code, out, log)
	}
	if drawn, _ := filepath.Glob(filepath.Join(pictures, "*.svg")); len(drawn) != len(want) {
		t.Errorf("plot drew %q, want those of %q", drawn, want)
	}
}

// TestOutputFails: whatever becomes of the output, all files are written, and
// the log says where.
func TestOutputFails(t *testing.T) {
	dir := t.TempDir()
	var log bytes.Buffer
	code := testInvocation(commandtest.FullDisk{}, &log, brief(dir, "-workload", "autocommit", "-variant", variants.All[0].Name, "-plots")...).execute(t.Context())
	file := resultFile(t, dir)
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	if last := lines[len(lines)-1]; code != exit.Environment || !strings.Contains(last, "disk full") || !strings.Contains(last, file) {
		t.Errorf("exit code %d, the last line of the log is %q; want the error, and %s", code, last, file)
	}
	if r, err := result.Load(file); err != nil || r.Partial {
		t.Errorf("%v: %+v; want a complete run", err, r)
	}
	if plots, _ := filepath.Glob(strings.TrimSuffix(file, ".json") + "-*.png"); len(plots) == 0 {
		t.Error("the plots are missing")
	}
	for _, args := range []string{"list", "env", "version", "help", "run -h", "-h"} {
		if code := testInvocation(commandtest.FullDisk{}, &log, strings.Fields(args)...).execute(t.Context()); code != exit.Environment {
			t.Errorf("xbench %s: exit code %d", args, code)
		}
	}
}

func TestImportAndReplay(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "shop.trace")
	code, out, log := command(t, "import", "pg-csvlog", logFile, "-o", file)
	if code != exit.OK || !strings.Contains(out, "xbench run -trace "+file) {
		t.Fatalf("exit code %d, output %q, log %q", code, out, log)
	}
	tr, err := trace.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	code, out, log = command(t, "import", "pg-csvlog", logFile, "-dump")
	if lines := strings.Count(out, "\n"); code != exit.OK || lines != 1+len(tr.Ops) || !strings.Contains(out, " begin serializable\n") || !strings.Contains(log, "1 files") {
		t.Errorf("exit code %d, %d lines for %d operations, log %q; want the trace, and the report in the log", code, lines, len(tr.Ops), log)
	}
	results := filepath.Join(dir, "results")
	code, out, log = command(t, brief(results, "-trace", file, "-details")...)
	if code != exit.OK || !strings.Contains(out, "shop (op: transaction)") || strings.Contains(out, "autocommit (op") {
		t.Errorf("exit code %d, output %s, log %q; want the trace alone", code, out, log)
	}
	r := loadRun(t, resultFile(t, results))
	if want := 3 + len(verdict.MainDesigns); len(r.Rows) != want {
		t.Errorf("%d rows, want %d", len(r.Rows), want)
	}
}

// TestBadInput: one line that says what to do, the documented exit code, and no
// results lost or begun.
func TestBadInput(t *testing.T) {
	dir := t.TempDir()
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		testfile.Write(t, path, content)
		return path
	}
	inFolder := file("a-file", "")
	corrupt := file("corrupt.json", `{"schema": 1, "rows": [`)
	future := file("future.json", `{"schema": 1000}`)
	foreign := file("foreign.json", `{"a": 1}`)
	noTrace := file("x.trace", "no trace at all")
	notLog := file("x.csv", "a,b,c\n")

	var zipped bytes.Buffer
	z := gzip.NewWriter(&zipped)
	z.Write(bytes.Repeat([]byte("2026-11-30 09:19:35.789 UTC,postgres\n"), 1000))
	z.Close()
	truncated := file("cut.csv.gz", zipped.String()[:zipped.Len()/2])

	tr, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	encoded := string(tr.Encode())
	cut := file("cut.trace", encoded[:len(encoded)-20])

	results := filepath.Join(dir, "results")
	for _, c := range []struct {
		args string
		code int
		want string // in the line, a regular expression
	}{
		{"run -variant rwmutx", exit.Usage, `unknown variant "rwmutx": did you mean "rwmutex"\?`},
		{"run -workload tnx", exit.Usage, `unknown workload "tnx": did you mean "txn"\?`},
		{"run -workload pgbench", exit.Usage, `did you mean "pgbench-mixed"\?`},
		{"run -workload txn-snapshot/active=many", exit.Usage, `must be between 0 and`},
		{"run -cpus 0,9999", exit.Usage, `CPU 9999 does not exist or is not allowed`},
		{"run -cpus zero", exit.Usage, `write it like 0-3,8`},
		{"run -threads 0", exit.Usage, `"0" is not a number of threads`},
		{"run -threads two", exit.Usage, `"two" is not a number of threads`},
		{"run -duration 0s", exit.Usage, `-duration 0s measures nothing`},
		{"run -duration -1s", exit.Usage, `measures nothing`},
		{"run -duration soon", exit.Usage, `invalid value "soon"`},
		{"run -slices -1", exit.Usage, `give a positive number`},
		{"run -gc sometimes", exit.Usage, `want off, ballast`},
		{"run -pinned=perhaps", exit.Usage, `want true, false or both`},
		{"run -pinned false", exit.Usage, `-flag=value`},
		{"run -pace fast", exit.Usage, `such as 1x`},
		{"run -pace 0", exit.Usage, `such as 1x`},
		{"run -duration 10", exit.Usage, `give a number with a unit, such as 30s`},
		{"run -workload txn -pace 1x", exit.Usage, `no trace is replayed; add -trace FILE`},
		{"-quick", exit.Usage, `flags come after the command`},
		{"import pg-csvlog " + notLog + " -o " + dir + "/./x.csv", exit.Usage, `would change an input`},
		{"run -tread 1", exit.Usage, `unknown flag "tread": did you mean "threads"\?`},
		{"run -endure 5", exit.Usage, `want a duration`},
		{"run -goroutines 0", exit.Usage, `from 1 to`},
		{"run -memory-cap -1", exit.Usage, `MiB`},
		{"run -rows 5", exit.Usage, `from 1000`},
		{"run -costs -endure 1s", exit.Usage, `no scorecard`},
		{"run -workload txn -goroutines 9", exit.Usage, `give -endure`},
		{"run -store=false -rows 5000", exit.Usage, `give -store`},
		{"run -workload tpc-b/rows=1", exit.Usage, `rows=N`},
		{"run -workload ycsb-a/ops=1,4k", exit.Usage, `ops is out of range`},
		{"run -workload txn/ops=10", exit.Usage, `only ycsb-a, ycsb-b, ycsb-c and tpc-b take`},
		{"run -workload ycsb-a/ops=0", exit.Usage, `from 1 to 1024`},
		{"run -costs -workload txn", exit.Usage, `leave out -workload`},
		{"run -costs -threads 1", exit.Usage, `leave out -threads`},
		{"run -costs -trace x", exit.Usage, `leave out -trace`},
		{"run -costs -pace 1x", exit.Usage, `leave out -pace`},
		{"run -costs -rate 1k", exit.Usage, `leave out -rate`},
		{"run -costs -pinned=both", exit.Usage, `one mode`},
		{"run -costs -gc off,ballast", exit.Usage, `one mode`},
		{"run -costs -variant rwmutx", exit.Usage, `did you mean "rwmutex"\?`},
		{"run -costs -duration -1s", exit.Usage, `measures nothing`},
		{"run -costs -variant epoch,x", exit.Usage, `unknown variant "x"`},
		{"run -rate 0", exit.Usage, `-rate "0": want ops per second, such as 50000, 200k or 1\.5M`},
		{"run -rate 1k -workload pgbench-mixed -pace 1x", exit.Usage, `-rate and -pace both set the request rate: leave one of them out`},
		{"run txn", exit.Usage, `unexpected "txn"`},
		{"run -trace " + noTrace, exit.Usage, `x\.trace.*not a trace file`},
		{"run -trace " + cut, exit.Usage, `cut\.trace.*(truncated|damaged)`},
		{"run -trace " + filepath.Join(dir, "missing"), exit.Usage, noSuchFile},
		{"run -workload txn -threads 1 -pinned=false -o " + inFolder, exit.Environment, `a-file.*choose another one with -o`},
		{"rnu", exit.Usage, `unknown command "rnu": did you mean "run"\?`},
		{"", exit.Usage, `no command: try run`},
		{"list all", exit.Usage, `unexpected "all"`},
		{"help rnu", exit.Usage, `did you mean "run"\?`},
		{"plot " + corrupt, exit.Usage, `corrupt\.json is damaged`},
		{"plot " + future, exit.Usage, `future\.json has schema 1000`},
		{"plot " + foreign, exit.Usage, `not a result of xbench`},
		{"plot " + filepath.Join(dir, "missing.json"), exit.Usage, noSuchFile},
		{"import", exit.Usage, `xbench import FILE`},
		{"import pg-csvlg " + notLog, exit.Usage, `did you mean "pg-csvlog"\?`},
		{"import pg-csvlog -o t.trace", exit.Usage, `no input files`},
		{"import pg-csvlog " + notLog, exit.Usage, `add -o FILE.trace, or -dump`},
		{"import pg-csvlog " + notLog + " -o " + dir + "/t.trace", exit.Usage, `x\.csv:1`},
		{"import pg-csvlog " + truncated + " -o " + dir + "/t.trace", exit.Usage, `cut\.csv\.gz:\d+`},
		{"import pg-csvlog " + notLog + " -q", exit.Usage, `unknown flag "q"`},
		{"import pg-csvlog " + logFile + " -o " + filepath.Join(inFolder, "t.trace"), exit.Environment, `a-file`},
	} {
		args := strings.Fields(c.args)
		if len(args) > 0 && args[0] == "run" && !strings.Contains(c.args, "-o ") {
			args = append(args[:1:1], append([]string{"-o", results}, args[1:]...)...)
		}
		code, out, log := command(t, args...)
		if code != c.code || out != "" && args[0] != "import" || strings.Count(log, "\n") != 1 || !regexp.MustCompile(c.want).MatchString(log) {
			t.Errorf("xbench %s: exit code %d, output %q, log %q; want %d and a line with %s", c.args, code, out, log, c.code, c.want)
		}
	}
	for _, name := range []string{"run", "check"} {
		refuses(t, exit.Usage, "names no CPU", name, "-cpus", " ")
	}
	for _, made := range []string{results, filepath.Join(dir, "t.trace")} {
		if _, err := os.Stat(made); err == nil {
			t.Errorf("%s was written in spite of the mistake", made)
		}
	}
	if content, err := os.ReadFile(corrupt); err != nil || !strings.HasPrefix(string(content), `{"schema"`) {
		t.Errorf("a file that could not be read was changed: %q, %v", content, err)
	}
}

func TestFutureTrace(t *testing.T) {
	tr, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	data := tr.Encode()
	refused := false
	for i := 0; i < 32 && !refused; i++ { // the version stands near the beginning
		later := bytes.Clone(data)
		later[i]++
		path := filepath.Join(t.TempDir(), "later.trace")
		if err := os.WriteFile(path, later, 0o666); err != nil {
			t.Fatal(err)
		}
		code, _, log := command(t, "run", "-o", t.TempDir(), "-trace", path)
		if code != exit.Usage {
			t.Fatalf("byte %d changed: exit code %d, %s", i, code, log)
		}
		refused = strings.Contains(log, "newer version")
	}
	if !refused {
		t.Error("no change of the first bytes was taken for a later version")
	}
}

func TestList(t *testing.T) {
	out, _ := succeed(t, "list")
	for _, v := range variants.All {
		contains(t, out, v.Name, v.Summary)
	}
	for _, e := range workloads.All() {
		contains(t, out, e.Name, e.Summary)
	}
}

func TestEnvAndVersion(t *testing.T) {
	code, out, _ := onHost(t, "env")
	contains(t, out, "fingerprint", "pinning", "governor", "benchmark clock")
	if code != exit.OK {
		t.Errorf("env: exit code %d", code)
	}
	if code, out, _ := command(t, "version"); code != exit.OK || !strings.Contains(out, "result schema") {
		t.Errorf("version: exit code %d, %q", code, out)
	}
}

func TestHelp(t *testing.T) {
	code, out, log := command(t, "help")
	if code != exit.OK || log != "" {
		t.Errorf("help: exit code %d, log %q", code, log)
	}
	for _, name := range []string{"list", "env", "run", "import", "plot", "version"} {
		contains(t, out, name)
		for _, args := range [][]string{{name, "-h"}, {name, "-help"}, {"help", name}} {
			code, out, log := command(t, args...)
			if code != exit.OK || log != "" || !strings.Contains(out, "EXAMPLES") || !strings.Contains(out, "xbench "+name) {
				t.Errorf("%q: exit code %d, log %q, output %q; want help with examples", args, code, log, out)
			}
		}
	}
	for _, args := range [][]string{{"help"}, {"run", "-h"}, {"import", "-h"}, {"plot", "-h"}, {"list", "-h"}} {
		_, out, _ := command(t, args...)
		for _, line := range strings.Split(out, "\n") {
			if n := utf8.RuneCountInString(line); n > 100 {
				t.Errorf("%q: %d columns: %s", args, n, line)
			}
		}
	}
	if code, out, _ := command(t, "import", "pg-csvlog", "x.csv", "-h"); code != exit.OK || !strings.Contains(out, "EXAMPLES") {
		t.Errorf("-h after a file: exit code %d, output %q", code, out)
	}
	if code, out, _ := command(t, "-h"); code != exit.OK || !strings.Contains(out, "EXIT CODES") {
		t.Errorf("-h: exit code %d, output %q", code, out)
	}
}

func TestHelpListsOwnExitCodes(t *testing.T) {
	for name, want := range map[string]string{
		"run": "0 1 2 4 130", "explore": "0 1 2 4 130", "mutants": "0 1 2 4 130", "predict": "0 1 2 4 130", "import": "0 2 4 130",
		"check": "0 1 2 3 4 130", "gate": "0 1 2 3 4 130", "compare": "0 1 2 3 4", "plot": "0 2 4", "report": "0 2 4", "env": "0 2 4",
	} {
		_, help, _ := command(t, "help", name)
		_, section, _ := strings.Cut(help, "EXIT CODES")
		var codes []string
		for _, match := range regexp.MustCompile(`(?m)^  (\d+) `).FindAllStringSubmatch(section, -1) {
			codes = append(codes, match[1])
		}
		if got := strings.Join(codes, " "); got != want {
			t.Errorf("the help of %s lists the exit codes %q, want %q", name, got, want)
		}
	}
}

func TestExitCodes(t *testing.T) {
	for _, c := range []struct {
		err  error
		want int
	}{
		{nil, exit.OK},
		{fmt.Errorf("a row: %w", exit.ErrBroken), exit.Failed},
		{exit.UsageError(errors.New("x")), exit.Usage},
		{fmt.Errorf("more: %w", exit.EnvironmentError(errors.New("x"))), exit.Environment},
		{errors.New("something unforeseen"), exit.Environment},
		{errors.Join(context.Canceled, exit.EnvironmentError(errors.New("x"))), exit.Interrupted},
	} {
		if got := exit.Code(c.err); got != c.want {
			t.Errorf("exitCode(%v) = %d, want %d", c.err, got, c.want)
		}
	}
}
