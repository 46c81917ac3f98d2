package command

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"xidlab/harness/gate"
	"xidlab/internal/test/testfile"
)

func writeGateReports(t *testing.T, r *gate.Result) {
	t.Helper()
	var out bytes.Buffer
	if err := (&gateFlags{junit: "gate.xml", summary: "gate.md"}).report(testInvocation(&out, &out), r, 0); err != nil {
		t.Fatal(err)
	}
}

func TestGateLeavesNoStaleReports(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "gate.md", "Other text\n")
	for _, flag := range []string{"-unknown", "-layouts=0", "-base=nowhere"} {
		writeGateReports(t, &gate.Result{Verdict: gate.Pass})
		contains(t, testfile.Read(t, "gate.md"), "Other text\n### PASS") // without the last run's error
		code, _, _ := command(t, "gate", flag, "-pkg", ".", "-junit", "gate.xml", "--summary=gate.md")
		_, err := os.Stat("gate.xml")
		if text := testfile.Read(t, "gate.md"); code != exitUsage || err == nil || !strings.HasPrefix(text, "Other text\n"+noVerdictHeading) || strings.Count(text, "###") != 1 {
			t.Errorf("%s: exit code %d, JUnit %v, summary\n%s", flag, code, err, text)
		}
	}
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	writeGateReports(t, &gate.Result{Verdict: gate.Pass})
	command(t, "gate", "-junit", "gate.md")
	contains(t, testfile.Read(t, "gate.md"), "### PASS") // of the same step, and no JUnit report
}

func TestStepSummaryFits(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	testfile.Write(t, "gate.md", strings.Repeat("\n", stepSummaryLimit-4000))
	r := &gate.Result{}
	for i := range 200 {
		r.Benchmarks = append(r.Benchmarks, gate.Report{Benchmark: gate.Benchmark{Bench: fmt.Sprint("X", i)}, Verdict: gate.Pass})
		r.Notes = append(r.Notes, "a note")
	}
	r.Benchmarks[199].Verdict = gate.Fail
	writeGateReports(t, r)
	text := testfile.Read(t, "gate.md")
	if len(text) > stepSummaryLimit || !strings.Contains(text, "| X199 | FAIL |") || !strings.Contains(text, "rows and 150 notes") {
		t.Errorf("%d bytes: %s", len(text), strings.TrimSpace(text))
	}
}

func TestGateSteadyStateFlags(t *testing.T) {
	_, o, _, err := parseGate(t, testInvocation(nil, nil), "-base HEAD -pkg . -accept X/a,b -accept= -better q=lower,MB/s=higher -test-flags -short -test-flags -size=1")
	if err != nil {
		t.Fatal(err)
	}
	if !o.Identity || o.Long.Seconds() != 1 || len(o.Accept) != 1 || o.Better["MB/s"] != gate.Higher || !reflect.DeepEqual(o.TestArgs, []string{"-test.short", "-size=1"}) {
		t.Errorf("%+v", o)
	}
	for flag, want := range map[string]string{
		"-better=q": "want UNIT=lower", "-test-flags=-count=2": "the gate controls -count", "-test-flags=short": "start with a dash", "-long=-1s": "want a duration",
	} {
		refuses(t, exitUsage, want, "gate", "-base", "HEAD", "-summary=", flag)
	}
}
