package gate

import (
	"fmt"
	"strings"
	"testing"
)

func TestLargeSuiteShowsFindings(t *testing.T) {
	r := &Result{Verdict: Fail}
	add := func(n int, name string, b Report) {
		for i := range n {
			b.Bench = fmt.Sprint(name, "/", i)
			r.Benchmarks = append(r.Benchmarks, b)
		}
	}
	blocks := Tally{N: 7}
	add(200, "Unchanged", Report{Verdict: Pass, Identical: true, Unreached: true})
	add(30, "Unmeasured", Report{Verdict: Inconclusive})
	add(20, "Plain", Report{Verdict: Pass, First: blocks})
	add(12, "Slower", Report{Verdict: Fail, First: blocks})
	add(1, "Broken", Report{Verdict: Error})
	add(1, "Accepted", Report{Verdict: Fail, Accepted: true})
	add(2, "Noisy", Report{Verdict: Inconclusive, First: blocks})
	add(3, "Noted", Report{Verdict: Pass, First: blocks, Notes: []string{"a note"}})
	want := func(text, rows, rest string) {
		t.Helper()
		var got []int
		for name := range strings.FieldsSeq("Unchanged Unmeasured Plain Slower Broken Accepted Noisy Noted") {
			got = append(got, strings.Count(text, name+"/"))
		}
		if fmt.Sprint(got) != rows || !strings.Contains(text, "Not listed: "+rest+". ") {
			t.Errorf("rows %v, want %s and %q in\n%s", got, rows, rest, text)
		}
	}
	want(reportText(t, r.WriteTable), "[0 30 20 12 1 1 2 3]", "200 PASS with unchanged code")
	want(reportText(t, r.WriteMarkdown), "[0 0 0 12 1 1 2 3]",
		"30 INCONCLUSIVE and not measured, 200 PASS with unchanged code, 20 PASS")
	want(reportText(t, r.WriteAnnotations), "[0 0 0 12 1 1 2 3]", "30 INCONCLUSIVE and not measured")
	matches(t, r.Headline(), "223 of 269 benchmarks pass.*; 37 measured, 200 with unchanged code$")
	if n := reportSuite(t, r).Tests; n != len(r.Benchmarks) {
		t.Errorf("JUnit has %d tests", n)
	}
	add(5, "More/Noted", Report{Verdict: Pass, First: blocks, Notes: []string{"a note"}})
	want(reportText(t, r.WriteAnnotations), "[0 0 0 12 1 1 2 6]", "2 PASS, 30 INCONCLUSIVE and not measured")
}
