package gate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/test/testfile"
)

func writeGateReports(t *testing.T, r *experiment.Result) {
	t.Helper()
	if err := (&Config{JUnit: "gate.xml", Summary: "gate.md", Out: io.Discard}).report(r, 0); err != nil {
		t.Fatal(err)
	}
}

func TestStepSummaryFits(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	testfile.Write(t, "gate.md", strings.Repeat("\n", stepSummaryLimit-4000))
	r := &experiment.Result{Verdict: experiment.Fail}
	for i := range 200 {
		b := experiment.Report{Verdict: experiment.Inconclusive, First: experiment.Tally{N: 1}}
		b.Bench = fmt.Sprint("X", i)
		r.Benchmarks = append(r.Benchmarks, b)
		r.Notes = append(r.Notes, "a note")
	}
	r.Benchmarks[199].Verdict = experiment.Fail
	writeGateReports(t, r)
	text := testfile.Read(t, "gate.md")
	if len(text) > stepSummaryLimit || !strings.Contains(text, "| X199 | FAIL |") || !strings.Contains(text, "rows and 150 notes") {
		t.Errorf("%d bytes: %s", len(text), strings.TrimSpace(text))
	}
}

func TestLongCauseKeepsWordsWhole(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := Withdraw("", "gate.md", strings.Repeat("secret ", 1000)); err != nil {
		t.Fatal(err)
	}
	if text := testfile.Read(t, "gate.md"); !strings.HasSuffix(text, " secret …\n\n") || len(text) > 4100 {
		t.Errorf("the summary has %d bytes, and ends with %q", len(text), text[len(text)-20:])
	}
}

func TestAnnotationsStayOutOfJSON(t *testing.T) {
	r := &experiment.Result{Benchmarks: []experiment.Report{{Verdict: experiment.Fail, Reason: "slow"}}}
	var out, log bytes.Buffer
	c := &Config{JSON: true, Annotate: true, Out: &out, Log: &log}
	if err := c.report(r, 0); err != nil || !json.Valid(out.Bytes()) || !strings.HasPrefix(log.String(), "::error title=FAIL") {
		t.Errorf("%v\n%s%s", err, out.String(), log.String())
	}
}

func TestWithdrawLeavesNoStaleReports(t *testing.T) {
	t.Chdir(t.TempDir())
	withdraw := func(junit, want string) {
		t.Helper()
		if err, text := Withdraw(junit, "gate.md", "why"), testfile.Read(t, "gate.md"); err != nil || text != want+noVerdictHeading+"\n\nwhy\n\n" {
			t.Errorf("%v; the summary is\n%s", err, text)
		}
	}
	const own = "### NOTE: mine\n\nText\n"
	testfile.Write(t, "gate.md", own+"### PASS: against main, as an earlier release wrote it\n\nSeed 1, 2s.\n")
	withdraw("", own)
	writeGateReports(t, &experiment.Result{Verdict: experiment.Pass})
	if text := testfile.Read(t, "gate.md"); !strings.HasPrefix(text, own+"### PASS") {
		t.Errorf("the last run's error is left in\n%s", text)
	}
	if withdraw("gate.xml", own); host.Exists("gate.xml") {
		t.Error("the JUnit file is left")
	}
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	writeGateReports(t, &experiment.Result{Verdict: experiment.Pass})
	withdraw("gate.md", testfile.Read(t, "gate.md")) // of the same step, and no JUnit report
}
