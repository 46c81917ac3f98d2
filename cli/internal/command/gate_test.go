package command

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate"
	"xidlab/harness/pin"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// scratchModule is a module of somebody else's with two benchmarks, in a git
// repository with one commit. It becomes the working folder.
func scratchModule(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../harness/gate/testdata/scratch")); err != nil {
		t.Fatal(err)
	}
	gitIn(t, dir, "init", "-q", "-b", "main")
	commitAll(t, dir)
	t.Chdir(dir)
	return dir
}

func gitIn(t *testing.T, dir string, args ...string) {
	t.Helper()
	args = append([]string{"-C", dir, "-c", "user.name=x", "-c", "user.email=x@example.com", "-c", "commit.gpgsign=false"}, args...)
	if out, err := exec.CommandContext(t.Context(), "git", args...).CombinedOutput(); err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
}

func commitAll(t *testing.T, dir string) {
	t.Helper()
	gitIn(t, dir, "add", "-A")
	gitIn(t, dir, "commit", "-q", "-m", "x")
}

// replaceIn replaces a text in a file.
func replaceIn(t *testing.T, file, old, new string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(data), old) {
		t.Fatalf("%s has no %q: %v", file, old, err)
	}
	testfile.Write(t, file, strings.Replace(string(data), old, new, 1))
}

// scratchFlags are for the scratch module. Its benchmarks report fixed times, and with
// -disturbed every block counts, so there is only one possible verdict.
var scratchFlags = strings.Fields("-pkg ./... -disturbed -pinned=false -slice 1ms -long 10ms -measure-identical -layouts 1 -budget 100h -annotate=false -summary=")

func gateArgs(more ...string) []string {
	return slices.Concat([]string{"gate", "-base", "HEAD"}, scratchFlags, more)
}

// parseGate parses the flags of xbench gate.
func parseGate(t *testing.T, inv *invocation, args string) (*gateFlags, *gate.Options, []string, error) {
	t.Helper()
	f, fs := &gateFlags{}, newFlagSet("gate", nil)
	f.define(fs)
	if err := fs.Parse(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	o, notes, err := f.options(t.Context(), inv, fs)
	return f, o, notes, err
}

// leaveState writes the state of an interrupted gate of other sources, with seed 5.
func leaveState(t *testing.T) {
	testfile.Write(t, ".git/xbench-gate/state.json", `{"schema": 1, "key": "another", "seed": 5, "benchmarks": [{}]}`)
}

// TestGate judges a module that is not ours, with a slowdown in one of its two
// benchmarks that is in no commit yet, and reports it in every form.
func TestGate(t *testing.T) {
	testsize.Compiles(t)
	dir := scratchModule(t)
	replaceIn(t, filepath.Join(dir, "work.go"), "var rounds = 1", "var rounds = 8")
	junit, summary := filepath.Join(dir, "junit.xml"), filepath.Join(dir, "summary.md")
	code, out, log := command(t, gateArgs("-junit", junit, "-summary", summary, "-annotate", "-accept", "None")...)
	for _, note := range []string{"1 uncommitted change", "-accept None has no effect"} { // an early and a late one
		if strings.Count(out+log, note) != 1 || !strings.Contains(testfile.Read(t, summary), strings.TrimPrefix(note, "-")) {
			t.Errorf("want %q in the summary, and once in\n%s%s", note, out, log)
		}
	}
	if code != exitFailed || !strings.Contains(log, "note: the comparison includes 1 uncommitted change in the working tree") || !strings.Contains(log, "FAIL: against HEAD (") {
		t.Errorf("exit code %d, log %s", code, log)
	}
	for _, want := range []string{`Sum/size=1000 +FAIL`, `Reverse +PASS`, `::error title=FAIL%3A Sum/size=1000,file=work(_test)?\.go,line=\d+::`, `What grew in Sum/size=1000`, `seed \d+`} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("no %s in\n%s", want, out)
		}
	}
	var suite struct {
		Failures int `xml:"failures,attr"`
	}
	if data, err := os.ReadFile(junit); err != nil || xml.Unmarshal(data, &suite) != nil || suite.Failures != 1 {
		t.Errorf("JUnit: %v, %+v", err, suite)
	}
	if data, err := os.ReadFile(summary); err != nil || !strings.Contains(string(data), "| Sum/size=1000 | FAIL |") {
		t.Errorf("summary: %v, %s", err, data)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".git/xbench-gate/*")); len(left) > 1 {
		t.Errorf("left behind: %v", left)
	}
}

// TestGatePasses: what has not changed passes, as JSON too.
func TestGatePasses(t *testing.T) {
	testsize.Compiles(t)
	scratchModule(t)
	code, out, log := command(t, gateArgs("-json", "-seed", "7")...)
	var r gate.Result
	if err := json.Unmarshal([]byte(out), &r); code != exitOK || err != nil {
		t.Fatalf("exit code %d, %v: %s", code, err, log)
	}
	if r.Verdict != gate.Pass || len(r.Benchmarks) != 2 || r.Seed != 7 || r.Dirty != 0 || strings.Count(log, "note:") != 1 || !strings.Contains(log, "note: the working tree equals the base") {
		t.Errorf("%+v; log %s", r, log)
	}
}

// An error row has exit code 2. The other benchmarks are judged and the reports written.
func TestGateErrorRow(t *testing.T) {
	testsize.Compiles(t)
	scratchModule(t)
	replaceIn(t, "work_test.go", "sink = Reverse(text)", `panic("no route")`)
	code, out, log := command(t, gateArgs("-json", "-junit", "gate.xml", "-summary", "gate.md")...)
	var r gate.Result
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exitUsage || r.Verdict != gate.Error || r.Benchmarks[0].Verdict != gate.Pass {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, out, log)
	}
	for _, report := range []string{out, log, testfile.Read(t, "gate.xml"), testfile.Read(t, "gate.md")} {
		contains(t, report, "no route")
	}
}

func TestGateOptions(t *testing.T) {
	for _, c := range []struct {
		args       string
		cpus, want int
	}{{"", 8, 2}, {"", 1, 1}, {"-cpu 1", 8, 1}} {
		inv := testInvocation(nil, nil)
		inv.topology = func() (top pin.Topology) {
			for i := range c.cpus {
				top.CPUs = append(top.CPUs, pin.CPU{ID: i, Core: i})
			}
			return top
		}
		_, o, _, err := parseGate(t, inv, "-base HEAD -pkg . -allow-removed -skip X -tags a,b -setup make "+c.args)
		if err != nil || o.ContentionCPUs != c.want || !o.AllowRemoved || o.Skip != "X" || o.Tags != "a,b" || o.Setup != "make" || o.AllocTolerance != 0.01 || o.Timeout != 30*time.Second {
			t.Errorf("%+v: %+v, %v", c, o, err)
		}
	}
}

// TestGateRefusals: one line that says what is wrong, and the documented code.
// (What the sources or git may refuse is tested in package gate.)
func TestGateRefusals(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := scratchModule(t)
	for _, c := range []struct {
		dir, args string
		code      int
		want      string
	}{
		{here, "", exitUsage, `no base: add -base REF`},
		{here, "-base HEAD extra", exitUsage, `unexpected "extra"`},
		{here, "-base HEAD -self-test", exitUsage, `leave -base out`},
		{here, "-base HEAD -bench X", exitUsage, `name packages`},
		{here, "-base HEAD -pkg . -variant epoch", exitUsage, `leave them out, or leave out -pkg`},
		{here, "-base HEAD -variant epch", exitUsage, `did you mean "epoch"`},
		{here, "-base HEAD -workload tnx", exitUsage, `did you mean "txn"`},
		{here, "-base HEAD -cpu 9999", exitUsage, `-cpu 9999.* the number of available CPUs`},
		{here, "-base HEAD -cpu none", exitUsage, `not a number from 1 to`},
		{here, "-base HEAD -threshold 0", exitUsage, `threshold`},
		{here, "-base HEAD -alpha 2", exitUsage, `alpha`},
		{here, "-base HEAD -blocks 0", exitUsage, `blocks`},
		{here, "-base HEAD -layouts 0", exitUsage, `layouts`},
		{here, "-base HEAD -budget 0s", exitUsage, `-budget and -slice must be positive`},
		{here, "-base HEAD -slice 1s -budget 20s", exitUsage, `a verdict needs at least 28 samples`},
		{here, "-base HEAD -timeout -1s", exitUsage, `-timeout -1s: want`},
		{here, "-base HEAD -alloc-tolerance NaN", exitUsage, `-alloc-tolerance NaN: want`},
		{elsewhere, "-base HEAD -pkg . -skip (", exitUsage, `-skip: error parsing regexp`},
		{here, "-base HEAD -pinned=both", exitUsage, `want true or false`},
		{here, "-base HEAD -o x", exitUsage, `-o requires -self-test`},
		{here, "-base HEAD -tread 1", exitUsage, `unknown flag "tread"`},
		{here, "-self-test -runs 0 -slowed 0", exitUsage, `nothing to run`},
		{here, "-self-test -slowdown 0", exitUsage, `a percentage above 0`},
		{elsewhere, "-base HEAD", exitUsage, `not in the module of .*add -pkg`},
		{elsewhere, "-base HEAD -pkg . -bench (", exitUsage, `-bench: error parsing regexp`},
		{elsewhere, "-base nowhere -pkg .", exitUsage, `there is no commit "nowhere"`},
		{elsewhere, "-base HEAD -pkg . -bench Nothing", exitUsage, `matches Nothing`},
	} {
		t.Chdir(c.dir)
		code, out, log := command(t, append([]string{"gate"}, strings.Fields(c.args)...)...)
		if code != c.code || out != "" || strings.Count(log, "\n") != 1 || !regexp.MustCompile(c.want).MatchString(log) {
			t.Errorf("xbench gate %s: exit code %d, output %q, log %q; want %d and a line with %s", c.args, code, out, log, c.code, c.want)
		}
	}
	t.Chdir(elsewhere)
	t.Setenv("PATH", t.TempDir())
	refuses(t, exitEnvironment, "git is needed", "gate", "-base", "HEAD", "-pkg", ".")
}

// TestGateUnpinned: where pinning is not permitted it is done without, and said; or
// refused, if it was asked for.
func TestGateUnpinned(t *testing.T) {
	inv := testInvocation(nil, nil)
	inv.tryPins = func([]int) error { return errors.New("no permission") }
	for _, c := range []struct {
		pinned string
		code   int
	}{{"", exitOK}, {"-pinned=true", exitEnvironment}, {"-pinned=false", exitOK}} {
		_, o, notes, err := parseGate(t, inv, "-base HEAD "+c.pinned)
		if exitCode(err) != c.code {
			t.Errorf("%q: %v; want exit code %d", c.pinned, err, c.code)
		}
		if c.code == exitOK && (o == nil || o.CPUs != nil || (len(notes) == 1) != (c.pinned == "")) {
			t.Errorf("%q: %+v, notes %q", c.pinned, o, notes)
		}
	}
}

// TestGateTargets: by default a gate knows every variant, and with -variant the
// others are not run.
func TestGateTargets(t *testing.T) {
	for _, c := range []struct {
		flags gateFlags
		cpus  int
		match []string // each a part of the patterns
		count int
	}{
		{gateFlags{}, 4, []string{`^BenchmarkWorkload$/^txn$`, `^txn-snapshot$/^active=256$`}, len(gateLoads) + len(twoThreadLoads) + 1},
		{gateFlags{}, 1, []string{`^BenchmarkWorkload$/^txn$`, `^stalled-vacuum$/^variant=(epoch)$`}, len(gateLoads) + 1},
		{gateFlags{quick: true}, 4, []string{`^txn$`}, len(quickGateLoads)},
		{gateFlags{variant: "epoch,rwmutex"}, 1, []string{`/^variant=(rwmutex|epoch)$`}, len(gateLoads) + 1},
		{gateFlags{variant: "rwmutex"}, 1, nil, len(gateLoads)},
		{gateFlags{workload: "txn-snapshot,pgbench-mixed", cpu: "1,2"}, 2, []string{`^active=0$`, `^pgbench-mixed$`}, 10},
		{gateFlags{pkg: "./a,./b", bench: "X"}, 2, []string{"X"}, 1},
		{gateFlags{pkg: "./...", cpu: "2"}, 2, []string{"."}, 1},
	} {
		targets, err := c.flags.targets(testInvocation(nil, nil), c.cpus)
		if err != nil {
			t.Errorf("%+v: %v", c.flags, err)
			continue
		}
		var patterns []string
		for _, target := range targets {
			patterns = append(patterns, target.Bench)
		}
		for _, want := range c.match {
			if !slices.ContainsFunc(patterns, func(p string) bool { return strings.Contains(p, want) }) {
				t.Errorf("%+v: no %s in %q", c.flags, want, patterns)
			}
		}
		if len(targets) != c.count {
			t.Errorf("%+v: %d targets, want %d", c.flags, len(targets), c.count)
		}
	}
}

// TestGateSelfTest runs the gate on two copies of the scratch module, and resumes it.
func TestGateSelfTest(t *testing.T) {
	testsize.Compiles(t)
	file := filepath.Join(t.TempDir(), "self.jsonl")
	scratchModule(t)
	args := slices.Concat([]string{"gate", "-self-test", "-bench", "Sum", "-slowdown", "60", "-o", file}, scratchFlags) // the seed is in the file
	code, out, log := command(t, append(args, "-runs", "1", "-slowed", "1")...)
	if code != exitOK || !strings.Contains(out, "runs, A against A slowed") {
		t.Fatalf("exit code %d\n%s%s", code, out, log)
	}
	before, err := os.ReadFile(file)
	if err != nil || strings.Count(string(before), "\n") != 3 {
		t.Fatalf("%v; the file has a header and two runs:\n%s", err, before)
	}
	// A record that was cut off is run again; whole ones are not.
	if err := os.WriteFile(file, before[:len(before)-20], 0o666); err != nil {
		t.Fatal(err)
	}
	saved := t.TempDir()
	if code, _, log = command(t, append(args, "-runs", "1", "-slowed", "1", "-save", saved)...); code != exitOK || strings.Count(log, " of 2 ") != 1 {
		t.Errorf("resumed: exit code %d, %s; want one run more", code, log)
	}
	if f := savedFile(t, saved); f.Partial || f.SelfTest.SameRuns.All() != 1 || f.SelfTest.SlowedRuns.All() != 1 || strings.Contains(strings.Join(f.Command, " "), "-save") {
		t.Errorf("saved: %+v, %+v; want both runs, and the command that began them", f, f.SelfTest)
	}
	after, err := os.ReadFile(file)
	if err != nil || strings.Count(string(after), "\n") != 3 || !strings.HasPrefix(string(after), string(before[:strings.LastIndexByte(strings.TrimSpace(string(before)), '\n')])) {
		t.Errorf("%v; resumed:\n%s\nfrom\n%s", err, after, before)
	}
	refuses(t, exitUsage, "choose another file with -o", append(args, "-slowdown", "30")...)
}

// TestGateDefaultBudget: a gate on the built-in benchmarks stops after the block in
// which the budget ends, and what is undecided by then is inconclusive.
func TestGateDefaultBudget(t *testing.T) {
	testsize.Compiles(t)
	inv := testInvocation(nil, nil)
	f, o, _, err := parseGate(t, inv, "-self-test -disturbed -pinned=false -slice 1ms -layouts 1 -seed 1")
	if err != nil {
		t.Fatal(err)
	}
	e, err := gate.Open(t.Context(), *o)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close(false)
	fellBack := 0 // skipped on a machine whose counter fails its check
	for _, s := range e.Skipped {
		if strings.Contains(s.Reason, "not the hardware clock") {
			fellBack++
		}
	}
	if len(e.Benchmarks)+fellBack < len(gateLoads)*len(variants.All) {
		t.Fatalf("%d benchmarks; want every variant in %d workloads", len(e.Benchmarks), len(gateLoads))
	}
	e.Benchmarks = e.Benchmarks[:testsize.Pick(3, len(e.Benchmarks))] // to calibrate
	s, err := e.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cfg := e.Config()
	cfg.Budget = f.budget
	if err := inv.gate(t.Context(), cfg, s); err != nil || s.Spent != 8*time.Minute {
		t.Fatalf("a budget of %v took %v (%v); want two blocks of four minutes", f.budget, s.Spent, err)
	}
	for _, b := range e.Result(s).Benchmarks {
		if b.Verdict != gate.Inconclusive || !strings.HasPrefix(b.Reason, "out of time after ") {
			t.Errorf("%v (%s); want it inconclusive for lack of time", b, b.Reason)
		}
	}
}

func TestVerdictError(t *testing.T) {
	for v, want := range map[gate.Verdict]int{gate.Pass: exitOK, gate.Fail: exitFailed, gate.Inconclusive: exitInconclusive} {
		if got := exitCode(verdictError(v, "x")); got != want {
			t.Errorf("%s: exit code %d, want %d", v, got, want)
		}
	}
}

// TestGateInterrupted: an interruption while both sides are found and built has one
// line and its code, and does not cost what an earlier run has saved.
func TestGateInterrupted(t *testing.T) {
	scratchModule(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var out, log bytes.Buffer
	if code := testInvocation(&out, &log, gateArgs()...).execute(ctx); code != exitInterrupted || log.String() != "xbench gate: interrupted before anything was measured\n" {
		t.Errorf("exit code %d, %s", code, log.String())
	}
}

// TestGateSeed: what an interrupted run left is gone on with by its own seed, unless
// another one is asked for.
func TestGateSeed(t *testing.T) {
	scratchModule(t)
	leaveState(t)
	for _, c := range []struct {
		args string
		want uint64
	}{{"-base HEAD -pkg .", 5}, {"-base HEAD -pkg . -seed 9", 9}} {
		f, o, _, err := parseGate(t, testInvocation(nil, nil), c.args)
		if err != nil {
			t.Fatal(err)
		}
		if s, o, err := f.resumable(t.Context(), *o); err != nil || s == nil || o.Seed != c.want {
			t.Errorf("%s: %+v, %v; want seed %d", c.args, o, err, c.want)
		}
	}
}

// TestGateAnnotatesJSON: annotations and JSON do not mix.
func TestGateAnnotatesJSON(t *testing.T) {
	r := &gate.Result{Benchmarks: []gate.Report{{Verdict: gate.Fail, Reason: "slow"}}}
	var out, log bytes.Buffer
	f := &gateFlags{json: true, annotate: true}
	if err := f.report(testInvocation(&out, &log), r, 0); err != nil || !json.Valid(out.Bytes()) || !strings.HasPrefix(log.String(), "::error title=FAIL") {
		t.Errorf("%v\n%s%s", err, out.String(), log.String())
	}
}

// TestGateSelfTestBuiltIn measures the built-in workloads. The machine decides
// whether that is conclusive; with this alpha, equal sides never fail.
func TestGateSelfTestBuiltIn(t *testing.T) {
	if !testsize.Long() {
		t.Skip("measures real time; runs only with XIDLAB_LONG=1")
	}
	code, out, log := onHost(t, strings.Fields("gate -self-test -quick -slice 5ms -layouts 1 -budget 3s -variant rwmutex -slowdown 60 -alpha 1e-9 -runs 1 -slowed 1")...)
	if code != exitOK && code != exitInconclusive || !strings.Contains(out, "runs, A against A slowed") {
		t.Errorf("exit code %d\n%s%s", code, out, log)
	}
}

func TestGateHelp(t *testing.T) {
	_, help, _ := command(t, "help", "gate")
	if _, same, _ := command(t, "gate", "-h"); strings.TrimSpace(same) != strings.TrimSpace(help) {
		t.Errorf("gate -h differs from help gate:\n%s", same)
	}
	fs := newFlagSet("gate", nil)
	new(gateFlags).define(fs)
	fs.VisitAll(func(f *flag.Flag) {
		if n := len(regexp.MustCompile(`(?m)^  -`+f.Name+`[ =]`).FindAllString(help, -1)); n != 1 {
			t.Errorf("the help lists -%s %d times: put it into one of gateFlagGroups", f.Name, n)
		}
	})
	if first := regexp.MustCompile(`(?s)MAIN FLAGS\n.*?\n\n`).FindString(help); strings.Count(first, "\n  -") != 10 {
		t.Errorf("want ten main flags:\n%s", help)
	}
}
