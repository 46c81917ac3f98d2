package gatecmd

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/gate"
	"xidlab/internal/test/testfile"
)

// These are for the test that runs whole command lines.
var WriteReports, NoVerdictHeading = writeGateReports, noVerdictHeading

func writeGateReports(t *testing.T, r *gate.Result) {
	t.Helper()
	var out bytes.Buffer
	if err := (&gateFlags{junit: "gate.xml", summary: "gate.md"}).report(commandtest.Invocation(&out, &out), r, 0); err != nil {
		t.Fatal(err)
	}
}

func TestStepSummaryFits(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	testfile.Write(t, "gate.md", strings.Repeat("\n", stepSummaryLimit-4000))
	r := &gate.Result{Verdict: gate.Fail}
	for i := range 200 {
		b := gate.Report{Verdict: gate.Inconclusive, First: gate.Tally{N: 1}}
		b.Bench = fmt.Sprint("X", i)
		r.Benchmarks = append(r.Benchmarks, b)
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
	_, o, _, err := parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD -pkg . -accept X/a,b -accept= -better q=lower,MB/s=higher -test-flags -short -test-flags -size=1")
	if err != nil {
		t.Fatal(err)
	}
	if !o.Identity || o.Long.Seconds() != 1 || len(o.Accept) != 1 || o.Better["MB/s"] != gate.Higher || !reflect.DeepEqual(o.TestArgs, []string{"-test.short", "-size=1"}) {
		t.Errorf("%+v", o)
	}
}

func TestLongCauseKeepsWordsWhole(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := WithdrawReports([]string{"-summary=gate.md"}, strings.Repeat("secret ", 1000)); err != nil {
		t.Fatal(err)
	}
	if text := testfile.Read(t, "gate.md"); !strings.HasSuffix(text, " secret …\n\n") || len(text) > 4100 {
		t.Errorf("the summary has %d bytes, and ends with %q", len(text), text[len(text)-20:])
	}
}
