package experiment

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/internal/foreign"
	"xidlab/internal/pin"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// casesOptions compares the two sides of testdata/cases. Time passes only when that
// module says so.
func casesOptions(t *testing.T, bench string) Options {
	t.Helper()
	dir, clock := t.TempDir(), filepath.Join(t.TempDir(), "clock")
	if err := os.CopyFS(dir, os.DirFS("testdata/cases")); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, ".gitignore"), "data.bin\n")
	testfile.Write(t, filepath.Join(dir, "data.bin"), "")
	repotest.Git(t, dir, "init", "-q", "-b", "main")
	repotest.Commit(t, dir)
	testfile.Write(t, clock, "")
	t.Setenv("CASES_CLOCK", clock)
	o := options(dir)
	o.Targets[0].Bench, o.Timeout, o.Rule.Alpha = bench, 10*time.Second, 0.5
	o.Now = func() time.Time {
		info, err := os.Stat(clock)
		if err != nil {
			t.Error(err)
			return time.Time{}
		}
		return time.Unix(info.Size(), 0)
	}
	return o
}

// judge runs a whole gate. In long test runs, go test must agree with its verdicts.
func judge(t *testing.T, o Options) *Result {
	t.Helper()
	r := runGate(t, o)
	if testsize.Long() {
		wantGoTestToAgree(t, o, r)
	}
	return r
}

func runGate(t *testing.T, o Options) *Result {
	t.Helper()
	e, s := mustMeasure(t, o)
	if err := e.Close(false); err != nil {
		t.Fatal(err)
	}
	return e.Result(s)
}

func mustMeasure(t *testing.T, o Options) (*Experiment, *State) {
	t.Helper()
	e := mustOpen(t, o)
	s := mustStart(t, e)
	cfg := e.Config()
	cfg.Budget = e.Left()
	cfg.Progress = func(p Progress) {
		if c := e.candidate(p.Report.Benchmark); p.Report.Verdict == Pass &&
			(c.look.dependent() || c.concurrent && o.LacksCPU) {
			t.Errorf("the progress shows a PASS that the result will not have: %v", p.Report)
		}
	}
	finish(t, cfg, s)
	return e, s
}

// wantOutcomes checks that the result has each benchmark once, and no other. The values
// are expressions for the start of "OUTCOME: reason".
func wantOutcomes(t *testing.T, r *Result, verdict Verdict, want map[string]string) {
	t.Helper()
	check := func(b Benchmark, got string) {
		t.Helper()
		if pattern, ok := want[b.String()]; !ok || !regexp.MustCompile("^"+pattern).MatchString(got) {
			t.Errorf("%v is %q; want %q", b, got, pattern)
		}
		delete(want, b.String())
	}
	for _, b := range r.Benchmarks {
		check(b.Benchmark, string(b.Verdict)+": "+b.Reason)
	}
	for _, b := range r.New {
		check(b, "new")
	}
	for _, b := range r.Removed {
		check(b, "removed")
	}
	for _, s := range r.Skipped {
		check(s.Benchmark, "skipped: "+s.Reason)
	}
	if len(want) > 0 || r.Verdict != verdict {
		t.Errorf("verdict %s, want %s; without an outcome: %q", r.Verdict, verdict, want)
	}
}

const seeLog, crashed = ", and the log has its output", "it ended with exit status 2" + seeLog

// logOf collects what the gate passes on of the benchmarks' own output.
func logOf(o *Options) *strings.Builder {
	log := new(strings.Builder)
	o.Log = foreign.NewLog(log)
	return log
}

func TestOrdinaryBenchmarks(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, ".")
	o.Skip, o.AllowNew, o.AllocTolerance, o.ContentionCPUs = "NumCPU", true, 0.01, 2
	log := logOf(&o)
	defer func() {
		testtext.Matches(t, log.String(), `Data/small in the base \w+ printed:\n.*: no data.bin\n`,
			`Skips in the working tree printed:\n.*: no GPU\n`, `Broken/panics in the working tree printed:\n\| panic: no route\n`,
			`Broken/base in the base \w+ printed:\n.*: loading\n.*: bad checksum\n`, `\n\| panic: second iteration\n`)
	}()
	wantOutcomes(t, judge(t, o), Fail, map[string]string{
		"Healthy":            "PASS",
		"Print":              "FAIL: 300.0 % slower, confirmed",
		"Println":            "PASS",
		"Sleep":              "FAIL",
		"Route//users":       "PASS",
		"Route//users/1":     "FAIL: 100.0 % slower",
		"Bytes":              "PASS",
		"Data/small":         `ERROR: the benchmark is skipped at run time in the base .*\(the log has the reason\): .*create them with -setup`,
		"Twin":               "ERROR: .*another benchmark has its name",
		"Glob/empty":         "PASS",
		"Glob/file=data.bin": "ERROR: .*its name refers to the file data.bin.*-setup",
		"Skips":              "skipped: the log has the reason$",
		"Renamed/false":      "ERROR: .*-allow-removed",
		"Renamed/true":       "new",
		"Broken/panics":      "ERROR: the working tree: " + crashed + "$",
		"Broken/base":        "ERROR: the base .*it failed" + seeLog + "; -skip",
		"Broken/hangs":       "ERROR: the working tree: it did not end within 10s.*-timeout",
		"Broken/exits":       "ERROR: .*exit status 0.*; -skip",
		"Broken/late":        "ERROR: the working tree: " + crashed + "$",
		"Broken/sound":       "PASS",
		"Procs/procs=1":      "PASS",
		"Procs/procs=2-2":    "PASS",
		"Mutex":              "PASS: $",
		"Mutex-2":            "FAIL: 100.0 % slower",
	})
}

func TestOneCPU(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Mutex|NumCPU|Renamed|Bytes")
	o.AllowRemoved, o.ContentionCPUs = true, 1
	cpus := runtime.NumCPU()
	one, probe := pin.ReadTopology().Order()[:1], exec.CommandContext(t.Context(), "git", "version")
	if start(probe, one) == nil && probe.Wait() == nil {
		o.CPUs, cpus = one, 1
	} else {
		t.Log("pinning is not permitted: the name is checked unpinned")
	}
	wantOutcomes(t, judge(t, o), Fail, map[string]string{
		"Mutex":                          "PASS: contention was not measured",
		fmt.Sprint("NumCPU/cpus=", cpus): "PASS: $",
		"Renamed/false":                  "removed",
		"Renamed/true":                   "ERROR: .*-allow-new",
		"Bytes":                          "FAIL: 8208 → 8216 B/op", // no tolerance
	})
	o.Targets[0].Bench, o.LacksCPU = "Mutex|Healthy", true
	const gap = "INCONCLUSIVE: contention was not measured.* -cpu 1$"
	wantOutcomes(t, runGate(t, o), Inconclusive, map[string]string{"Mutex": gap, "Healthy": "PASS: $"})
	o.Targets[0].Bench, o.ContentionCPUs = "Healthy|Print$", 0 // as for the built-in workloads
	wantOutcomes(t, runGate(t, o), Fail, map[string]string{"Healthy": gap, "Print": "FAIL"})
}

func TestFailingTestMain(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Healthy")
	for _, c := range []struct{ main, want, printed string }{
		{"fails", "ERROR: the working tree: it ended with exit status 1", "no database"},
		{"returns", "ERROR: the benchmark is skipped at run time in the working tree.*TestMain did not run it", "no docker"},
	} {
		t.Setenv("CASES_MAIN", c.main)
		log := logOf(&o)
		wantOutcomes(t, judge(t, o), Error, map[string]string{"Healthy": c.want + seeLog})
		testtext.Matches(t, log.String(), c.printed)
	}
}

// A budget holds with a slow TestMain, and the budget that the note names is enough.
func TestSlowTestMain(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Print$")
	t.Setenv("CASES_MAIN", "slow")
	o.Budget, o.ContentionCPUs = 10*time.Second, 2
	r := judge(t, o)
	wantOutcomes(t, r, Inconclusive, map[string]string{"Print": "INCONCLUSIVE: not measured: -budget"})
	advice := regexp.MustCompile(`-budget (\S+) should do`).FindStringSubmatch(strings.Join(r.Notes, "\n"))
	if took := o.Now().Unix(); took != 6 || advice == nil {
		t.Fatalf("%d s, notes %q; want one process of each side, and a budget", took, r.Notes)
	}
	var err error
	if o.Budget, err = time.ParseDuration(advice[1]); err != nil {
		t.Fatal(err)
	}
	wantOutcomes(t, judge(t, o), Fail, map[string]string{"Print": "FAIL: .*confirmed"})
}

func TestBrokenPackage(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Healthy|Other")
	testfile.Write(t, filepath.Join(o.Dir, "other/o_test.go"), "package other\nimport \"testing\"\nfunc BenchmarkOther(*testing.B) { missing() }\n")
	testfile.Write(t, filepath.Join(o.Dir, "unit/u_test.go"), "package unit\nfunc init() { panic(\"has no benchmarks\") }\n")
	repotest.Commit(t, o.Dir)
	log := logOf(&o)
	r := judge(t, o)
	wantOutcomes(t, r, Error, map[string]string{"Healthy": "PASS", "Other": "ERROR: the working tree does not build: the log has"})
	testtext.Matches(t, log.String(), `^the go command in the working tree printed:\n(\| .*\n)*\| .*undefined: missing\n`)
	if reports := printed(t, r) + reportText(t, r.WriteJSON); strings.Contains(reports, "undefined") {
		t.Errorf("a report quotes the compiler:\n%s", reports)
	}
}

func TestFirstBenchmark(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Healthy")
	repotest.Git(t, o.Dir, "rm", "-q", "--cached", "*_test.go")
	repotest.Git(t, o.Dir, "commit", "-q", "-m", "x")
	o.AllowNew = true
	r := judge(t, o)
	wantOutcomes(t, r, Pass, map[string]string{"Healthy": "new"})
	if ns := r.NewNanos["example.com/cases.Healthy"]; ns != 1e4 {
		t.Errorf("%v ns/op, want 10000", ns)
	}
	o.Targets[0].Bench = "Broken/late"
	wantOutcomes(t, judge(t, o), Error, map[string]string{"Broken/late": "ERROR: .*" + crashed})
	o.Targets[0].Bench = "Skips"
	wantOutcomes(t, judge(t, o), Error, map[string]string{"Skips": "new"})
}

// A resumed run tries a failed benchmark again.
func TestResumeAfterError(t *testing.T) {
	testsize.Compiles(t)
	e := mustOpen(t, casesOptions(t, "Healthy"))
	t.Setenv("CASES_MAIN", "fails")
	s := mustStart(t, e)
	wantOutcomes(t, e.Result(s), Error, map[string]string{"Healthy": "ERROR: .*exit status 1" + seeLog})
	t.Setenv("CASES_MAIN", "")
	if err := e.Calibrate(t.Context(), s); err != nil || s.Subjects[0].Error != "" || s.Subjects[0].Iterations != 100 {
		t.Errorf("%+v, %v", s.Subjects[0], err)
	}
}

func TestAllBenchmarksRenamed(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Renamed")
	o.AllowNew, o.AllowRemoved = true, true
	wantOutcomes(t, judge(t, o), Inconclusive, map[string]string{"Renamed/false": "removed", "Renamed/true": "new"})
}

func TestRemedyReplacesSkip(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Broken/(panics|base|exits|late)")
	o.Remedy = "mend it"
	wantOutcomes(t, runGate(t, o), Error, map[string]string{
		"Broken/panics": "ERROR: the working tree: " + crashed + "; mend it$",
		"Broken/base":   "ERROR: the base .*it failed" + seeLog + "; mend it",
		"Broken/exits":  `ERROR: .*; mend it \(both sides`,
		"Broken/late":   "ERROR: the working tree: " + crashed + "; mend it$",
	})
}

// A long sample that times out leaves a FAIL as it is, but is an ERROR if the run could otherwise pass.
func TestLongSampleTimesOut(t *testing.T) {
	testsize.Compiles(t)
	e := mustOpen(t, casesOptions(t, "Healthy"))
	t.Setenv("CASES_MAIN", "hangs")
	for _, c := range []struct {
		nanos        float64
		accept, want string
	}{{1, "", "^ERROR: "}, {3, "Other", "^FAIL: .*short samples only: "}, {3, "Healthy", "^ERROR: "}} {
		e.Accept = strings.Fields(c.accept)
		base, work := Slice{Nanoseconds: 1}, Slice{Nanoseconds: c.nanos}
		b := &Subject{Benchmark: e.Benchmarks[0], Long: LongSamples{Length: 1, Iterations: 1},
			First: slices.Repeat([]Block{{Slices: []Slice{base, work, work, base}}}, leastBlocks)}
		if err := e.Config().block(t.Context(), b, longPhase); err != nil {
			t.Fatal(err)
		}
		r := e.report(b)
		testtext.Matches(t, string(r.Verdict)+": "+r.words(), c.want+".*did not end")
	}
}
