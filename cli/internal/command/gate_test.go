package command

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/xml"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/gatecmd"
	"xidlab/internal/exit"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// inScratch makes a scratch repository the working directory.
func inScratch(t *testing.T) (dir string) {
	dir = repotest.Scratch(t)
	t.Chdir(dir)
	return dir
}

// scratchFlags are for the scratch module. Its benchmarks report fixed times, and with
// -disturbed every block counts, so there is only one possible verdict.
var scratchFlags = strings.Fields("-pkg ./... -disturbed -pinned=false -slice 1ms -long 10ms -measure-identical -layouts 1 -budget 100h -annotate=false -summary=")

func gateArgs(more ...string) []string {
	return slices.Concat([]string{"gate", "-base", "HEAD"}, scratchFlags, more)
}

// gateResult has the keys of the gate's JSON that these tests read.
type gateResult struct {
	Verdict     string
	Seed, Dirty int
	Resumed     bool
	Benchmarks  []struct {
		Verdict string
		First   struct{ N int }
	}
}

// TestGate judges a module that is not ours, with a slowdown in one of its two
// benchmarks that is in no commit yet, and reports it in every form.
func TestGate(t *testing.T) {
	testsize.Compiles(t)
	dir := inScratch(t)
	repotest.Edit(t, filepath.Join(dir, "work.go"), "var rounds = 1", "var rounds = 8")
	junit, summary := filepath.Join(dir, "junit.xml"), filepath.Join(dir, "summary.md")
	code, out, log := command(t, gateArgs("-junit", junit, "-summary", summary, "-annotate", "-accept", "None")...)
	for _, note := range []string{"1 uncommitted change", "-accept None has no effect"} { // an early and a late one
		if strings.Count(out+log, note) != 1 || !strings.Contains(testfile.Read(t, summary), strings.TrimPrefix(note, "-")) {
			t.Errorf("want %q in the summary, and once in\n%s%s", note, out, log)
		}
	}
	if code != exit.Failed || !strings.Contains(log, "note: the comparison includes 1 uncommitted change in the working tree") || !strings.Contains(log, "FAIL: against HEAD (") {
		t.Errorf("exit code %d, log %s", code, log)
	}
	testtext.Matches(t, out,
		`^FAIL: Sum/size=1000 is .* slower .*scratch\.`, `Sum/size=1000 +FAIL`, `1 about as fast`, `seed \d+`,
		`::error title=FAIL%3A Sum/size=1000,file=work(_test)?\.go,line=\d+::`, `What grew in Sum/size=1000`)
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
	inScratch(t)
	code, out, log := command(t, gateArgs("-json", "-seed", "7")...)
	var r gateResult
	if err := json.Unmarshal([]byte(out), &r); code != exit.OK || err != nil {
		t.Fatalf("exit code %d, %v: %s", code, err, log)
	}
	if r.Verdict != "PASS" || len(r.Benchmarks) != 2 || r.Seed != 7 || r.Dirty != 0 || strings.Count(log, "note:") != 1 || !strings.Contains(log, "note: the working tree equals the base") {
		t.Errorf("%+v; log %s", r, log)
	}
}

// An error row has exit code 2. The other benchmarks are judged and the reports written.
func TestGateErrorRow(t *testing.T) {
	testsize.Compiles(t)
	inScratch(t)
	repotest.Edit(t, "work_test.go", "sink = Reverse(text)", `panic("no route")`)
	code, out, log := command(t, gateArgs("-json", "-junit", "gate.xml", "-summary", "gate.md")...)
	var r gateResult
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exit.Usage || r.Verdict != "ERROR" || r.Benchmarks[0].Verdict != "PASS" {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, out, log)
	}
	contains(t, log, "\n| panic: no route\n")
	for _, report := range []string{out, testfile.Read(t, "gate.xml"), testfile.Read(t, "gate.md")} {
		if contains(t, report, "the log has its output"); strings.Contains(report, "no route") {
			t.Errorf("a report has what the benchmark printed:\n%s", report)
		}
	}
	code, out, log = command(t, gateArgs("-summary", "gate.md", "-setup", "echo no $XBENCH_SIDE route; false")...)
	if summary := testfile.Read(t, "gate.md"); code != exit.Usage || strings.Count(out+log+summary, "no work route") != 1 {
		t.Errorf("exit code %d\n%s%s%s", code, out, log, summary)
	}
	contains(t, log, "\n| no work route\n")
}

// TestGateRefusals: one line that says what is wrong, and the documented code.
// (What the sources or git may refuse is tested in package gate.)
func TestGateRefusals(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := inScratch(t)
	for _, c := range []struct {
		dir, args string
		code      int
		want      string
	}{
		{here, "", exit.Usage, `no base: add -base REF`},
		{here, "-base HEAD extra", exit.Usage, `unexpected "extra"`},
		{here, "-base HEAD -self-test", exit.Usage, `leave -base out`},
		{here, "-base HEAD -bench X", exit.Usage, `name packages`},
		{here, "-base HEAD -pkg . -variant epoch", exit.Usage, `leave them out, or leave out -pkg`},
		{here, "-base HEAD -variant epch", exit.Usage, `did you mean "epoch"`},
		{here, "-base HEAD -workload tnx", exit.Usage, `did you mean "txn"`},
		{here, "-base HEAD -cpu 9999", exit.Usage, `-cpu 9999.* the number of available CPUs`},
		{here, "-base HEAD -cpu none", exit.Usage, `not a number from 1 to`},
		{here, "-base HEAD -threshold 0", exit.Usage, `threshold`},
		{here, "-base HEAD -alpha 2", exit.Usage, `alpha`},
		{here, "-base HEAD -blocks 0", exit.Usage, `blocks`},
		{here, "-base HEAD -layouts 0", exit.Usage, `layouts`},
		{here, "-base HEAD -budget 0s", exit.Usage, `-budget and -slice must be positive`},
		{here, "-base HEAD -slice 1s -budget 20s", exit.Usage, `a verdict needs at least 28 samples`},
		{here, "-base HEAD -timeout -1s", exit.Usage, `-timeout -1s: want`},
		{here, "-base HEAD -alloc-tolerance NaN", exit.Usage, `-alloc-tolerance NaN: want`},
		{elsewhere, "-base HEAD -pkg . -skip (", exit.Usage, `-skip: error parsing regexp`},
		{here, "-base HEAD -pinned=both", exit.Usage, `want true or false`},
		{here, "-base HEAD -o x", exit.Usage, `-o requires -self-test`},
		{here, "-base HEAD -better=q", exit.Usage, `want UNIT=lower`},
		{here, "-base HEAD -test-flags=-count=2", exit.Usage, `the gate controls -count`},
		{here, "-base HEAD -test-flags=short", exit.Usage, `start with a dash`},
		{here, "-base HEAD -long=-1s", exit.Usage, `want a duration`},
		{here, "-base HEAD -tread 1", exit.Usage, `unknown flag "tread"`},
		{here, "-self-test -runs 0 -slowed 0", exit.Usage, `nothing to run`},
		{here, "-self-test -slowdown 0", exit.Usage, `a percentage above 0`},
		{elsewhere, "-base HEAD", exit.Usage, `not in the module of .*add -pkg`},
		{elsewhere, "-base HEAD -pkg . -bench (", exit.Usage, `-bench: error parsing regexp`},
		{elsewhere, "-base nowhere -pkg .", exit.Usage, `there is no commit "nowhere"`},
		{elsewhere, "-base HEAD -pkg . -bench Nothing", exit.Usage, `matches Nothing`},
	} {
		t.Chdir(c.dir)
		code, out, log := command(t, append([]string{"gate"}, strings.Fields(c.args)...)...)
		if code != c.code || out != "" || strings.Count(log, "\n") != 1 || !regexp.MustCompile(c.want).MatchString(log) {
			t.Errorf("xbench gate %s: exit code %d, output %q, log %q; want %d and a line with %s", c.args, code, out, log, c.code, c.want)
		}
	}
	t.Chdir(elsewhere)
	t.Setenv("PATH", t.TempDir())
	refuses(t, exit.Environment, "git is needed", "gate", "-base", "HEAD", "-pkg", ".")
}

// The reports are withdrawn whether the parser, the command or the job refuses.
func TestGateLeavesNoStaleReports(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, flag := range []string{"-unknown", "-layouts=0", "-base=nowhere"} {
		testfile.Write(t, "gate.xml", `<testsuite name="xbench gate"`)
		testfile.Write(t, "gate.md", "Other text\n### PASS: against main\n\nSeed 1, 2s.\n")
		code, _, _ := command(t, "gate", flag, "-pkg", ".", "-junit", "gate.xml", "--summary=gate.md")
		_, err := os.Stat("gate.xml")
		if text := testfile.Read(t, "gate.md"); code != exit.Usage || err == nil || !strings.HasPrefix(text, "Other text\n### ERROR") {
			t.Errorf("%s: exit code %d, JUnit %v, summary\n%s", flag, code, err, text)
		}
	}
	t.Setenv("GITHUB_STEP_SUMMARY", "step.md")
	command(t, "gate", "-unknown")
	contains(t, testfile.Read(t, "step.md"), "### ERROR")
}

// TestGateSelfTest runs the gate on two copies of the scratch module, and resumes it.
func TestGateSelfTest(t *testing.T) {
	testsize.Compiles(t)
	file := filepath.Join(t.TempDir(), "self.jsonl")
	inScratch(t)
	args := slices.Concat([]string{"gate", "-self-test", "-bench", "Sum", "-slowdown", "60", "-o", file}, scratchFlags) // the seed is in the file
	code, out, log := command(t, append(args, "-runs", "1", "-slowed", "1")...)
	if code != exit.OK || !strings.Contains(out, "runs, A against A slowed") {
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
	if code, _, log = command(t, append(args, "-runs", "1", "-slowed", "1", "-save", saved)...); code != exit.OK || strings.Count(log, " of 2 ") != 1 {
		t.Errorf("resumed: exit code %d, %s; want one run more", code, log)
	}
	if f := savedFile(t, saved); f.Partial || f.SelfTest.SameRuns.All() != 1 || f.SelfTest.SlowedRuns.All() != 1 || strings.Contains(strings.Join(f.Command, " "), "-save") {
		t.Errorf("saved: %+v, %+v; want both runs, and the command that began them", f, f.SelfTest)
	}
	after, err := os.ReadFile(file)
	if err != nil || strings.Count(string(after), "\n") != 3 || !strings.HasPrefix(string(after), string(before[:strings.LastIndexByte(strings.TrimSpace(string(before)), '\n')])) {
		t.Errorf("%v; resumed:\n%s\nfrom\n%s", err, after, before)
	}
	refuses(t, exit.Usage, "choose another file with -o", append(args, "-slowdown", "30")...)
}

// TestGateInterrupted: an interruption while both sides are found and built has one
// line and its code, and does not cost what an earlier run has saved.
func TestGateInterrupted(t *testing.T) {
	inScratch(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var out, log bytes.Buffer
	if code := testInvocation(&out, &log, gateArgs()...).execute(ctx); code != exit.Interrupted || log.String() != "xbench gate: interrupted before anything was measured\n" {
		t.Errorf("exit code %d, %s", code, log.String())
	}
}

// TestGateSelfTestBuiltIn measures the built-in workloads. The machine decides
// whether that is conclusive; with this alpha, equal sides never fail.
func TestGateSelfTestBuiltIn(t *testing.T) {
	if !testsize.Long() {
		t.Skip("measures real time; runs only with XIDLAB_LONG=1")
	}
	code, out, log := onHost(t, strings.Fields("gate -self-test -quick -slice 5ms -layouts 1 -budget 3s -variant rwmutex -slowdown 60 -alpha 1e-9 -runs 1 -slowed 1")...)
	if code != exit.OK && code != exit.Inconclusive || !strings.Contains(out, "runs, A against A slowed") {
		t.Errorf("exit code %d\n%s%s", code, out, log)
	}
}

func TestGateHelp(t *testing.T) {
	_, help, _ := command(t, "help", "gate")
	if _, same, _ := command(t, "gate", "-h"); strings.TrimSpace(same) != strings.TrimSpace(help) {
		t.Errorf("gate -h differs from help gate:\n%s", same)
	}
	gatecmd.Command(commandtest.Invocation(nil, nil)).FlagSet.VisitAll(func(f *flag.Flag) {
		if n := len(regexp.MustCompile(`(?m)^  -`+f.Name+`[ =]`).FindAllString(help, -1)); n != 1 {
			t.Errorf("the help lists -%s %d times: put it into one of gateFlagGroups", f.Name, n)
		}
	})
	if first := regexp.MustCompile(`(?s)MAIN FLAGS\n.*?\n\n`).FindString(help); strings.Count(first, "\n  -") != 10 {
		t.Errorf("want ten main flags:\n%s", help)
	}
}
