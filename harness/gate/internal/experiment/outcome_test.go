package experiment

import (
	"encoding/json"
	"encoding/xml"
	"html"
	"io"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	renderer "github.com/yuin/goldmark/v2/renderer/html"
)

func reportText(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func (r *Result) WriteMarkdown(w io.Writer) error { return r.WriteMarkdownWithin(w, math.MaxInt) }

func reportSuite(t *testing.T, r *Result) (s junitSuite) {
	t.Helper()
	if err := xml.Unmarshal([]byte(reportText(t, r.WriteJUnit)), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

func everyOutcome() *Result {
	bench := func(pkg, name string, cpus int) Benchmark {
		return Benchmark{Package: pkg, Bench: "Benchmark" + name, CPUs: cpus}
	}
	measured := func(b Benchmark, v Verdict, slowdown float64, reason string, exact ...Exact) Report {
		return Report{
			Benchmark: b, Verdict: v, Reason: reason, Exact: exact,
			First: Tally{N: 7, Slowdown: slowdown, ForFail: 2, ForPass: 3}, Nanos: [2]float64{7000, 7000 * (1 + slowdown)},
		}
	}
	r := sample()
	r.Benchmarks = []Report{
		measured(bench("p", "Lock", 1), Pass, 0, "contention was not measured"),
		measured(bench("p", "Grow", 1), Pass, 0, "", Exact{Unit: "B/op", A: 8208, B: 8216, Exact: true, Grew: true, Tolerated: true}),
		{Benchmark: bench("p", "Late", 1), Verdict: Inconclusive, Reason: "time up"},
		{Benchmark: bench("p", "Boom", 1), Verdict: Error, Reason: "panic"},
		measured(bench("p", "S/x-2", 1), Fail, 0.5, "slow"),
		measured(bench("p", "S/x", 2), Fail, 748, "slower"),
	}
	r.New, r.NewNanos = []Benchmark{bench("q", "Lock", 1)}, map[string]float64{"q.Lock": 42}
	r.Removed = []Benchmark{bench("r", "Lock", 1)}
	r.Skipped = []Skipped{{Benchmark: bench("p", "Skip", 1)}, {Benchmark: bench("p", "Skip", 2)}}
	return r
}

func TestEveryOutcomeOnceInEveryFormat(t *testing.T) {
	r := everyOutcome()
	equal := func(what string, got []string, want ...string) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s:\n%s\nwant:\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	_, statistics, _ := strings.Cut(reportText(t, r.WriteMarkdown), "<details>")
	var rows []string
	for _, row := range regexp.MustCompile(`(?m)^\| [pqr]\..*`).FindAllString(statistics, -1) {
		rows = append(rows, strings.Join(strings.Fields(strings.ReplaceAll(row, "|", "")), " "))
	}
	equal("statistics", rows,
		"p.S/x-2 (2 CPUs) FAIL 7000 5,243,000 ×749 7 0 2.0 3.0 slower",
		"p.S/x-2 (1 CPU) FAIL 7000 10,500 +50.0 % 7 0 2.0 3.0 slow",
		"p.Boom ERROR panic",
		"p.Late INCONCLUSIVE time up",
		"p.Lock PASS 7000 7000 +0.0 % 7 0 2.0 3.0 contention was not measured",
		"p.Grow PASS 7000 7000 +0.0 % 7 0 2.0 3.0 8208 → 8216 B/op, within the tolerance",
		"q.Lock new 42.00 the base does not have it",
		"r.Lock removed the working tree does not have it",
		"p.Skip skipped the benchmark is skipped at run time on both sides",
		"p.Skip-2 skipped the benchmark is skipped at run time on both sides")
	equal("text", strings.Split(reportText(t, r.WriteTable), "\n")[:16],
		"FAIL: S/x-2 (2 CPUs) is 749× slower (7.00 µs → 5.24 ms); 1 more with this verdict", "",
		"benchmark       verdict               time   change  allocations and metrics",
		"S/x-2 (2 CPUs)  FAIL     7.00 µs → 5.24 ms     ×749",
		"S/x-2 (1 CPU)   FAIL        7.00 → 10.5 µs  +50.0 %",
		"Grow            PASS        7.00 → 7.00 µs   +0.0 %  8208 → 8216 B/op",
		"Not listed: 1 about as fast.", "",
		"S/x-2 (2 CPUs) (FAIL): slower", "S/x-2 (1 CPU) (FAIL): slow", "Boom (ERROR): panic",
		"Late (INCONCLUSIVE): time up", "p.Lock (PASS): contention was not measured",
		"q.Lock (new): the base does not have it", "r.Lock (removed): the working tree does not have it",
		"Skip, Skip-2 (skipped): the benchmark is skipped at run time on both sides")
	equal("annotations", strings.Split(reportText(t, r.WriteAnnotations), "\n"),
		"::error title=FAIL%3A S/x-2 (2 CPUs)::S/x-2 (2 CPUs) is 749× slower (7.00 µs → 5.24 ms) (in p)%0Aslower",
		"::error title=FAIL%3A S/x-2 (1 CPU)::S/x-2 (1 CPU) is 50 %25 slower (7.00 → 10.5 µs) (in p)%0Aslow",
		"::error title=ERROR%3A Boom::panic (in p)",
		"::notice title=PASS%3A Grow::Grow measured +0.0 %25 (7.00 → 7.00 µs, 8208 → 8216 B/op) (in p)",
		"::notice title=INCONCLUSIVE%3A Late::time up (in p)",
		"::notice title=PASS%3A p.Lock::contention was not measured (in p)",
		"::notice title=new%3A q.Lock::the base does not have it (in q)",
		"::notice title=removed%3A r.Lock::the working tree does not have it (in r)",
		"::notice title=skipped%3A Skip and 1 more::Skip, Skip-2 (skipped): "+
			"the benchmark is skipped at run time on both sides (in p)", "")

	suite := reportSuite(t, r)
	var cases []string
	for _, c := range suite.Cases {
		text := c.Out
		for element, m := range map[string]*junitMessage{"<failure>": c.Failure, "<error>": c.Error, "<skipped>": c.Skipped} {
			if m != nil {
				text = element + m.Body
			}
		}
		cases = append(cases, c.Class+" "+c.Name+" "+text)
	}
	equal("JUnit", cases,
		"p BenchmarkLock 7000 ns/op, 7000 before (+0.0 %), 7 blocks of 4 samples\ncontention was not measured",
		"p BenchmarkGrow 7000 ns/op, 7000 before (+0.0 %), 7 blocks of 4 samples\n8208 → 8216 B/op, within the tolerance",
		"p BenchmarkLate <skipped>INCONCLUSIVE: time up",
		"p BenchmarkBoom <error>ERROR: panic",
		"p BenchmarkS/x-2 (1 CPU) <failure>FAIL: slow\n10500 ns/op, 7000 before (+50.0 %), 7 blocks of 4 samples",
		"p BenchmarkS/x-2 (2 CPUs) <failure>FAIL: slower\n5243000 ns/op, 7000 before (+74800.0 %), 7 blocks of 4 samples",
		"q BenchmarkLock <skipped>new: the base does not have it\n42.00 ns/op, one sample",
		"r BenchmarkLock <skipped>removed: the working tree does not have it",
		"p BenchmarkSkip <skipped>skipped: the benchmark is skipped at run time on both sides",
		"p BenchmarkSkip-2 <skipped>skipped: the benchmark is skipped at run time on both sides")
	if got := [4]int{suite.Tests, suite.Failures, suite.Errors, suite.Skipped}; got != [4]int{10, 2, 1, 5} {
		t.Errorf("tests, failures, errors, skipped: %v", got)
	}
	if m := suite.Cases[4].Failure.Message; m != "slow" || !strings.Contains(reportText(t, sample().WriteJUnit), `errors="0"`) {
		t.Errorf("a failure has the message %q, or a count of 0 is left out", m)
	}
	equal("JUnit output", strings.Split(suite.Out, "\n"),
		"FAIL: against main (0123456789ab), 2 of 6 benchmarks pass, 2 fail, 1 are inconclusive, 1 error, 1 new, 1 removed, 2 skipped", "note: a note")

	var back Result
	if err := json.Unmarshal([]byte(reportText(t, r.WriteJSON)), &back); err != nil || !reflect.DeepEqual(&back, r) {
		t.Errorf("JSON: %v, %+v", err, back)
	}
}

func TestReportWithNothingCompared(t *testing.T) {
	r := sample()
	r.Verdict, r.Benchmarks = Pass, nil
	if got := r.Headline(); got != "PASS: against main (0123456789ab), no benchmark was compared, 1 new" {
		t.Error(got)
	}
	r.Verdict, r.New = Error, nil
	r.Benchmarks = []Report{{Benchmark: Benchmark{Package: "example.com/p"}, Verdict: Error, Reason: "does not build"}}
	got := reportText(t, r.WriteTable)
	if !strings.Contains(got, "\nexample.com/p") || !strings.HasSuffix(got, "no benchmark was compared, 1 error\n") || strings.Contains(got, "evidence") {
		t.Error(got)
	}
}

// resultWithText has text as a name, a reason, a note and the base.
func resultWithText(text string) *Result {
	r := sample()
	r.Base, r.Notes, r.New = text, []string{text}, nil
	r.Benchmarks = []Report{{Benchmark: Benchmark{Package: "p", Bench: "Benchmark" + text, CPUs: 1}, Verdict: Error, Reason: text}}
	return r
}

func TestMarkdownKeepsText(t *testing.T) {
	md := parser.New(parser.WithExtensions(extension.NewGFMParser()))
	toHTML := renderer.New(renderer.WithExtensions(extension.NewGFMHTMLRenderer()))
	// GitHub expands these after rendering, except in code.
	expanded, code := regexp.MustCompile(`[$@#]|:\S+:|GH-1`), regexp.MustCompile(`<code>.*?</code>`)
	for _, text := range []string{
		"<nil>", "*a*", "__x__", "_a b_", "a_b_c", "~~a~~", "a|b", "*|*", `a\|b`, `a\`, "`a`", "`` a ```", "[a](b)", "![a](b)", "[ ] a",
		"&amp;", "<!-- a", "$x$", ":smile:", "x.go:100: a", "@me", "#1", "GH-1", "a@example.com", "https://example.com", "(www.example.com)",
		"# a #", "> a", "- a", "+ a", "1. a", "---", "HEAD~1",
	} {
		page := reportText(t, func(w io.Writer) error {
			source := []byte(reportText(t, resultWithText(text).WriteMarkdown))
			return toHTML.Render(w, source, md.Parse(source))
		})
		plain, want := strings.NewReplacer("<code>", "", "</code>", "").Replace(page), html.EscapeString(text)
		if strings.Count(plain, "<td>"+want+"</td>") != 2 || !strings.Contains(plain, "<li>"+want+"</li>") ||
			!strings.Contains(plain, "against "+want+" (") || expanded.MatchString(code.ReplaceAllString(page, "")) {
			t.Errorf("%q renders as\n%s", text, page)
		}
	}
	if got := reportText(t, resultWithText("Sum/a_b/size=1000-2").WriteMarkdown); strings.ContainsAny(got, "`\\") {
		t.Errorf("a plain name is escaped:\n%s", got)
	}
}

func TestReportsEscapeControlsAndCommands(t *testing.T) {
	r := resultWithText("::error::a\n::error::b\r::error::c ##[error]d \x1b[2J\x00\xff\u009b\u202e\uffff]]>")
	const escaped = `\x1b[2J\x00\xff\u009b\u202e\uffff]]>`
	table, annotations := reportText(t, r.WriteTable)+r.Benchmarks[0].String(), reportText(t, r.WriteAnnotations)
	for _, text := range []string{table, annotations, reportText(t, r.WriteMarkdown), reportSuite(t, r).Cases[0].Error.Body} {
		if !strings.Contains(text, escaped) || !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
			t.Errorf("not escaped: %q", text)
		}
	}
	if regexp.MustCompile(`(?m)^\s*::|##\[`).MatchString(table) || strings.Count(annotations, "\n") != 1 {
		t.Errorf("a command got through:\n%s\n%s", table, annotations)
	}
}

func TestJUnitTimesAgreeWithTheChange(t *testing.T) {
	var o outcome
	o.First, o.Nanos = Tally{N: 7, Slowdown: 0.5}, [2]float64{A: 1000, B: 9000}
	if got, want := o.figures(), "1500 ns/op, 1000 before (+50.0 %)"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
