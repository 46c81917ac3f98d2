package experiment

import (
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testtext"
)

// sample is a result with everything in it.
func sample() *Result {
	bench := func(name string, v Verdict, reason string) Report {
		return Report{
			Benchmark: Benchmark{Package: "example.com/p", Bench: "Benchmark" + name, CPUs: 1}, Verdict: v, Reason: reason,
			First: Tally{N: 7, Slowdown: 0.123, ForFail: 31.875, ForPass: 0.04}, Nanos: [2]float64{17810, 20000},
			Interval: &[2]float64{0.1, 0.15},
		}
	}
	r := &Result{
		Schema: ResultSchema, Verdict: Fail, Base: "main", Commit: "0123456789abcdef", Rule: defaultRule(4), Seed: 5, Took: 1234 * time.Millisecond,
		Benchmarks: []Report{
			bench("Good", Pass, ""), bench("Bad/size=1", Fail, "12.3 % slower, confirmed: 100%, surely"),
			bench("Ugly", Inconclusive, "the time was up"), bench("Less", Pass, ""),
		},
		New: []Benchmark{{Package: "example.com/p", Bench: "BenchmarkNew", CPUs: 2}}, Notes: []string{"a note"},
	}
	r.Benchmarks[0].First.Slowdown, r.Benchmarks[3].First.Slowdown = 0, 0
	r.Benchmarks[3].Exact = []Exact{{Unit: "allocs/op", A: 2, B: 1, Exact: true, Shrank: true}}
	return r
}

func TestTable(t *testing.T) {
	got := reportText(t, sample().WriteTable)
	want := `FAIL: Bad/size=1 is 12 % slower (17.8 → 20.0 µs)

benchmark   verdict                 time   change       90 % interval
Bad/size=1  FAIL          17.8 → 20.0 µs  +12.3 %  +10.0 % to +15.0 %
Ugly        INCONCLUSIVE  17.8 → 20.0 µs  +12.3 %  +10.0 % to +15.0 %
Not listed: 1 with less allocation, 1 about as fast.

Bad/size=1 (FAIL): 12.3 % slower, confirmed: 100%, surely
Ugly (INCONCLUSIVE): the time was up
New-2 (new): the base does not have it
note: a note
seed 5, 1.2s; -summary FILE and -json have the statistics
FAIL: against main (0123456789ab), 2 of 4 benchmarks pass, 1 fail, 1 are inconclusive, 1 new
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	two := sample()
	two.Benchmarks[2].Package = "example.com/q"
	if got := reportText(t, two.WriteTable); !strings.Contains(got, "example.com/q.Ugly") {
		t.Errorf("two packages are not told apart in\n%s", got)
	}
	wide := sample()
	wide.Benchmarks[1].Interval = &[2]float64{0.973, 22.7}
	if got := reportText(t, wide.WriteTable); !strings.Contains(got, "×2.0 to ×23.7") {
		t.Errorf("the ends of an interval have different units in\n%s", got)
	}
}

func TestMarkdown(t *testing.T) {
	got := reportText(t, sample().WriteMarkdown)
	open, collapsed, _ := strings.Cut(got, "<details>")
	testtext.Matches(t, open, `^### FAIL: Bad/size=1 is 12 % slower .*\n\nFAIL: against main`, `\| Bad/size=1 \| FAIL \| 17.8`,
		`Not listed: 1 with`, `- Ugly \(INCONCLUSIVE\): the time was up\n`, `- a note\n`)
	testtext.Matches(t, collapsed, `\| Less \| PASS .* 7 \| 0 \| 31.88 \| .*<0.1.* 2 → 1 allocs/op`, `e-value`,
		`</details>\n\nSeed 5, 1.2s.\n$`)
	if strings.Contains(open, "31.88") || strings.Contains(open, "blocks") {
		t.Errorf("statistics are not collapsed:\n%s", open)
	}
}

func TestAnnotations(t *testing.T) {
	got := reportText(t, sample().WriteAnnotations)
	want := "::error title=FAIL%3A Bad/size=1::Bad/size=1 is 12 %25 slower (17.8 → 20.0 µs) (in example.com/p)" +
		"%0A12.3 %25 slower, confirmed: 100%25, surely\n" +
		"::notice title=INCONCLUSIVE%3A Ugly::a regression is not ruled out: " +
		"Ugly measured +12.3 %25 (17.8 → 20.0 µs) (in example.com/p)%0Athe time was up\n" +
		"::notice title=new%3A New-2::the base does not have it (in example.com/p)\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestAcceptedRegressionIsListed(t *testing.T) {
	r := sample()
	(&Experiment{Options: Options{Accept: []string{"Bad", "example.com/p.BenchmarkUgly"}}}).accept(r.Benchmarks, nil)
	r.Verdict = Overall(r.Benchmarks)
	testtext.Matches(t, printed(t, r)+reportText(t, r.WriteJUnit), `Bad/size=1 +accepted .*FAIL: 12.3 %`, `PASS: against .* 0 fail.* 2 accepted`, `::notice title=accepted`, `failures="0"`)
}
