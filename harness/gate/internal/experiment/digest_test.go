package experiment

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/build"
	"xidlab/internal/test/testtext"
)

func TestLargeSuiteShowsFindings(t *testing.T) {
	r := &Result{Verdict: Fail, Rule: defaultRule(1)}
	add := func(n int, name string, b Report) {
		for i := range n {
			b.Bench = fmt.Sprint(name, "/", i)
			r.Benchmarks = append(r.Benchmarks, b)
		}
	}
	blocks := Tally{N: 7}
	add(200, "Unchanged", Report{Verdict: Pass, Identical: true, Unreached: true})
	add(30, "Unmeasured", Report{Verdict: Inconclusive, Reason: "no time"})
	add(20, "Plain", Report{Verdict: Pass, First: blocks})
	add(12, "Slower", Report{Verdict: Fail, First: blocks})
	add(4, "Broken", Report{Verdict: Error, Reason: "no build"})
	add(1, "Accepted", Report{Verdict: Fail, Accepted: true, First: blocks, causes: []string{}})
	add(2, "Noisy", Report{Verdict: Inconclusive, First: blocks})
	add(3, "Noted", Report{Verdict: Pass, First: blocks, Notes: []string{"a note"}})
	want := func(text, names string, patterns ...string) {
		t.Helper()
		var got []int
		for name := range strings.FieldsSeq("Unchanged Unmeasured Plain Slower Broken Accepted Noisy Noted") {
			got = append(got, strings.Count(text, name+"/"))
		}
		if testtext.Matches(t, text, patterns...); fmt.Sprint(got) != names {
			t.Errorf("the names occur %v times, want %s in\n%s", got, names, text)
		}
		for _, cause := range []string{"no time", "no build", "a note"} {
			if strings.Count(text, cause) != 1 {
				t.Errorf("want %q once in\n%s", cause, text)
			}
		}
	}
	open, statistics, _ := strings.Cut(reportText(t, r.WriteMarkdown), "<details>")
	for _, text := range []string{reportText(t, r.WriteTable), open} { // the first line repeats two names
		want(text, "[0 10 0 13 4 2 2 3]", "Not listed: 23 about as fast, 200 with unchanged code", "/9 and 20 more")
	}
	if rows := strings.Count(statistics, "\n| ") - 1; rows != len(r.Benchmarks)-200 {
		t.Errorf("the statistics have %d rows", rows)
	}
	want(reportText(t, r.WriteAnnotations), "[0 11 0 24 5 2 4 4]", "::error title=ERROR%3A Broken/0 and 3 more::")
	testtext.Matches(t, r.Headline(), "223 of 272 benchmarks pass.*; 38 measured, 200 with unchanged code$")
	if n := reportSuite(t, r).Tests; n != len(r.Benchmarks) {
		t.Errorf("JUnit has %d tests", n)
	}
	add(20, "More/Noisy", Report{Verdict: Inconclusive, First: blocks})
	text := reportText(t, r.WriteAnnotations)
	if want(text, "[0 11 0 24 5 0 14 4]", "have 16 more findings.\n$"); strings.Count(text, "::notice") != mostNotices {
		t.Errorf("want %d notices in\n%s", mostNotices, text)
	}
}

func TestWhichPassesAreListed(t *testing.T) {
	metric := func(unit string, a, b float64, v Verdict) []Metric {
		return []Metric{{Unit: unit, A: &a, B: &b, Verdict: v}}
	}
	for name, c := range map[string]struct {
		slowdown, atMost float64
		exact            Exact
		metrics          []Metric
		want             string
	}{
		"below the threshold":   {slowdown: 0.049, want: noClearChange},
		"at the threshold":      {slowdown: 0.05},
		"faster":                {slowdown: -0.05, atMost: -0.01, want: faster},
		"a little faster":       {slowdown: -0.04, atMost: -0.01, want: noClearChange},
		"perhaps faster":        {slowdown: -0.2, atMost: 0.01, want: perhapsFaster},
		"faster with more":      {slowdown: -0.2, atMost: -0.1, exact: Exact{Grew: true, Tolerated: true}},
		"fewer allocations":     {exact: Exact{Shrank: true}, want: fewerAllocations},
		"a metric has moved":    {metrics: metric("q", 100, 89, Undecided)},
		"a metric is near":      {metrics: metric("q", 100, 109, Undecided), want: noClearChange},
		"a metric passes":       {metrics: metric("q", 100, 50, Pass), want: noClearChange},
		"a metric is gone":      {metrics: []Metric{{Unit: "q", A: new(1.0)}}},
		"MB/s follows the time": {slowdown: -0.5, atMost: -0.4, metrics: metric("MB/s", 4, 8, Undecided), want: faster},
		"a smaller input":       {slowdown: -0.5, atMost: -0.4, metrics: metric("MB/s", 4, 4, Undecided)},
	} {
		o := outcome{Report: Report{Verdict: Pass, First: Tally{N: 7, Slowdown: c.slowdown},
			Interval: &[2]float64{-1, c.atMost}, Exact: []Exact{c.exact}, Metrics: c.metrics}}
		if got := o.passKind(0.05); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// concluded runs the models, and returns the result.
func concluded(t *testing.T, budget time.Duration, models ...model) *Result {
	t.Helper()
	cfg, s := modelled(1, 0, budget, models...)
	finish(t, cfg, s)
	e := &Experiment{Options: Options{Rule: cfg.Rule, Base: "main", Long: time.Second}, Commit: "abc"}
	e.sides = &build.Sides{Pairs: []build.Pair{{Path: "p"}}}
	return e.Result(s)
}

func TestTextOfARun(t *testing.T) {
	allocates := func(side Side, _ float64) Slice { return Slice{Nanoseconds: 1000, Allocs: float64(2 + side)} }
	both := func(side Side, n float64) Slice {
		return Slice{Nanoseconds: 1000 + 1000*float64(side), Allocs: allocates(side, n).Allocs}
	}
	gross := extra(func(n float64) float64 { return 3000 * n })
	busy := func(Side, float64) Slice { return Slice{Nanoseconds: 1000, Disturbed: "busy"} }
	const next = `\n\n(.+\n)+\n` // the table
	for name, c := range map[string]struct {
		budget time.Duration
		models []model
		want   string
	}{
		"pass": {ample, []model{unchanged, unchanged},
			`PASS: no slowdown of 10 % or more against main in 2 benchmarks\n\nPassing: 2 about as fast.\n\nseed`},
		"slower": {ample, []model{unchanged, slower},
			`FAIL: 1 is 30 % slower \(1.00 → 1.30 µs\)\n\n.*\n1 .* \+30.0 % to \+30.0 %\n.*\n\nseed`},
		"gross": {ample, []model{slower, gross},
			`FAIL: 1 is 4.0× slower \(1.00 → 4.00 µs\); 1 more with.*\n\n.*\n1 .* \(range of 4\)\n.*\n\nseed`},
		"allocates": {ample, []model{allocates}, `FAIL: 0 allocates more \(2 → 3 allocs/op\)` + next + `seed`},
		"both":      {ample, []model{both}, `FAIL: 0 is 2.0× slower .*\n\n.*\n0 .* 2 → 3 allocs/op\n\nseed`},
		"long samples decide": {ample, []model{periodicWork},
			`FAIL: 0 is 40 % slower .*\n\n.*\n0 .* \+40.0 % to \+40.0 %\n\n0 \(FAIL\): long samples decide`},
		"unconfirmed": {1700 * time.Millisecond, []model{slower}, `FAIL: 0 is 30 % slower .*` + next +
			`0 \(FAIL\): no time was left to confirm the slowdown\nnote: the budget had no room for long.*\nseed`},
		"one cause": {700 * time.Millisecond, []model{unchanged, unchanged, unchanged},
			`INCONCLUSIVE: a regression of 0 is not ruled out: out of time.*; 2 more with this verdict` + next +
				`0, 1, 2 \(INCONCLUSIVE\): out of time: raise -budget.*\nnote: no slowdown is ruled out.*\nseed`},
		"load": {time.Second, []model{busy},
			`INCONCLUSIVE: a regression of 0 is not ruled out: external load .*\n\n0 \(INCONCLUSIVE\): external load`},
		"slower so far": {500 * time.Millisecond, []model{slower},
			`INCONCLUSIVE: a regression is not ruled out: 0 measured \+30.0 % \(1.00 → 1.30 µs\)\n`},
	} {
		t.Run(name, func(t *testing.T) {
			testtext.Matches(t, reportText(t, concluded(t, c.budget, c.models...).WriteTable), "^"+c.want)
		})
	}
}

func TestFirstLine(t *testing.T) {
	grew := func(function, callee, file string) *Profile {
		return &Profile{Grew: []Growth{{Function: function, Callee: callee, File: file, Line: 8}}}
	}
	fails := func(b Report) Result {
		b.Bench, b.Verdict, b.Nanos = "BenchmarkX", Fail, [2]float64{1500, 3000}
		b.First.N, b.First.Slowdown = 7, 1
		return Result{Verdict: Fail, Benchmarks: []Report{b}}
	}
	const slow = "FAIL: X is 2.0× slower (1.50 → 3.00 µs)"
	collector, more := grew("runtime.gc", "", ""), []Exact{{Unit: "B/op", A: 1, B: 2, Exact: true, Grew: true}}
	x, y := Benchmark{Bench: "X"}, Benchmark{Bench: "Y"}
	foreign := func(ns float64) Report {
		return Report{Profile: &Profile{Unit: timeUnit, Grew: []Growth{{Function: "runtime.main", A: 900, B: 900 + ns}}}}
	}
	if little, much := fails(foreign(100)), fails(foreign(200)); little.Benchmarks[0].place() != "" ||
		much.Benchmarks[0].place() != ", in runtime.main" {
		t.Error("a function outside the repository must be named if it explains a tenth of the slowdown, and only then")
	}
	for want, r := range map[string]Result{
		slow + ", in f.G, called by m.F, m.go:8": fails(Report{
			Profile: grew("m.F", "f.G", "m.go"), MemoryProfile: grew("m.H", "", "h.go")}),
		slow + ", in m.H, h.go:8": fails(Report{
			Profile: collector, MemoryProfile: grew("m.H", "", "h.go"), Changed: []string{"m.A"}}),
		slow + ", and reaches changed code in m.A, m.B and 1 more": fails(Report{
			Profile: collector, Changed: []string{"m.A", "m.B", "m.C"}}),
		slow + ", in runtime.gc":                  fails(Report{Profile: collector}),
		slow + " and allocates more (1 → 2 B/op)": fails(Report{Exact: more, Interval: &[2]float64{1.01, 2}}),
		slow + ", allocates more (1 → 2 B/op) and is worse (1 → 2 q)": fails(Report{Exact: more,
			Interval: &[2]float64{1.01, 2}, Metrics: []Metric{{"q", new(1.0), new(2.0), Lower, Fail}}}),
		"FAIL: X allocates more (1 → 2 B/op)": fails(Report{Exact: more, Interval: &[2]float64{0.5, 2}}),
		"FAIL: X is worse (1 → 2 q)": fails(Report{
			Metrics: []Metric{{"q", new(1.0), new(2.0), Lower, Fail}}}),
		"PASS: no benchmark was compared": {Verdict: Pass, New: []Benchmark{x}},
		"PASS: -accept allows X": {Verdict: Pass,
			Benchmarks: []Report{{Benchmark: x, Accepted: true}}},
		"PASS: X measured +50.0 % (2.00 → 3.00 ns), but -accept allows X; the code of 1 benchmark is unchanged": {
			Verdict: Pass, Benchmarks: []Report{{Benchmark: y, Verdict: Pass, Identical: true},
				{Benchmark: x, Accepted: true, First: Tally{N: 7, Slowdown: 0.5}, Nanos: [2]float64{2, 9}}}},
		"INCONCLUSIVE: benchmarks were removed, and none was compared": {Verdict: Inconclusive, Removed: []Benchmark{x}},
		"ERROR: every benchmark is skipped at run time":                {Verdict: Error},
		"ERROR: X could not be compared: " + strings.Repeat("é", longestCause-5) + " …": {Verdict: Error,
			Benchmarks: []Report{{Benchmark: x, Verdict: Error,
				Reason: strings.Repeat("é", longestCause-5) + " secret"}}},
		"INCONCLUSIVE: a regression of X is not ruled out: no time; 1 more with this verdict; " +
			"external load affected most samples of Y": {Verdict: Inconclusive, Benchmarks: []Report{
			{Benchmark: x, Reason: "no time"}, {Benchmark: y, Dropped: 1}}},
		"INCONCLUSIVE: a regression of Y is not ruled out: load; 2 more with this verdict; " +
			"external load affected most samples of Z": {Verdict: Inconclusive, Benchmarks: []Report{
			{Benchmark: x, Reason: "no time"}, {Benchmark: y, Reason: "load", Dropped: 1},
			{Benchmark: Benchmark{Bench: "Z"}, Dropped: 1}}},
		"INCONCLUSIVE: a regression of X is not ruled out: load": {Verdict: Inconclusive,
			Benchmarks: []Report{{Benchmark: x, Reason: "load", Dropped: 1}}},
		"INCONCLUSIVE: a regression is not ruled out: X measured +0.0 % (2.00 → 2.00 ns); " +
			"external load affected most samples of X": {Verdict: Inconclusive, Benchmarks: []Report{
			{Benchmark: x, Dropped: 2, First: Tally{N: 1}, Nanos: [2]float64{2, 2}, Interval: &[2]float64{-1, 1}}}},
		"INCONCLUSIVE: no benchmark was measured in full; X got only a first look": {
			Verdict: Inconclusive, Unmeasured: []Benchmark{x}},
		"PASS: the code of 1 benchmark is unchanged; Y got only a first look": {Verdict: Pass,
			Benchmarks: []Report{{Benchmark: x, Verdict: Pass, Identical: true}}, Unmeasured: []Benchmark{y}},
	} {
		r.Rule = defaultRule(1)
		if got, _, _ := strings.Cut(reportText(t, r.WriteTable), "\n"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// Each end may miss in 5 % of the runs. A PASS rules out twice the threshold, so its interval must too.
func TestIntervalCoversTheSlowdown(t *testing.T) {
	runs, missed := 10**simulations, 0
	for seed := range runs {
		cfg, s := modelled(uint64(seed), 0.1, 20*time.Second, unchanged)
		s.Subjects[0].Long.Length = 0
		r := finish(t, cfg, s)[0]
		ends := interval(new(Report).clean(s.Subjects[0].First))
		if ends[0] > 0 || ends[1] < 0 {
			missed++
		}
		if r.First.Slowdown < ends[0] || r.First.Slowdown > ends[1] || (ends[1] < 0.1) != (r.Verdict == Pass) {
			t.Errorf("%v has the interval %v", r, ends)
		}
	}
	if 10*missed > runs {
		t.Errorf("%d of %d intervals miss", missed, runs)
	}
	if got := interval(slices.Concat([]float64{-9, 9}, make([]float64, 9))); got != [2]float64{} {
		t.Errorf("two outliers in eleven give %v", got)
	}
}

// A benchmark without blocks leads if its first look is clearly worse. A vague look is only in the statistics.
func TestFirstLookInTheText(t *testing.T) {
	for nanos, want := range map[float64]string{
		400: `^INCONCLUSIVE: .*: X measured \+300.0 % in a first look; 1 more(?s:.*)note: X: first look, too brief`,
		104: `^INCONCLUSIVE: a regression of W is not ruled out: no time; 1 more.*\n\nW, X .*\nseed`,
	} {
		e, c := withLook(Slice{Nanoseconds: 100}, Slice{Nanoseconds: nanos})
		r := &Result{Verdict: Inconclusive, Rule: e.Rule}
		for _, b := range []Benchmark{{Bench: "BenchmarkW"}, c.Benchmark} {
			r.Benchmarks = append(r.Benchmarks, Report{Benchmark: b, Verdict: Inconclusive, Reason: "no time"})
		}
		e.noteRuledOut(&State{}, r.Benchmarks)
		testtext.Matches(t, reportText(t, r.WriteTable), want)
	}
}

func TestSummarySaysWhatItLeavesOut(t *testing.T) {
	onlyNotes := &Result{Verdict: Pass, Notes: slices.Repeat([]string{"a note"}, 99)}
	for _, r := range []*Result{everyOutcome(), onlyNotes} {
		whole := reportText(t, r.WriteMarkdown)
		for size := 0; size < len(whole); size += 20 {
			text := reportText(t, func(w io.Writer) error { return r.WriteMarkdownWithin(w, size) })
			if len(text) > size || text != "" && !strings.Contains(text, "leaves out") || text == "" && size > 500 {
				t.Fatalf("within %d bytes:\n%s", size, text)
			}
		}
	}
}

func TestSharedCauseNamesABenchmarkOnce(t *testing.T) {
	cfg, s := modelled(1, 0, 300*time.Millisecond, func(Side, float64) Slice {
		return Slice{Nanoseconds: 1000, Metrics: "1 q"}
	})
	s.Subjects[0].Units = map[string]Unit{"q": {Better: Lower}}
	r := &Result{Verdict: Inconclusive, Rule: cfg.Rule, Benchmarks: finish(t, cfg, s)}
	testtext.Matches(t, reportText(t, r.WriteTable), `^[^;]*out of time[^;]*\n\n`, `\n0 \(INCONCLUSIVE\): out of time`)
}

func TestLimitsOfAVerdictAreShown(t *testing.T) {
	unchecked := concluded(t, 4*time.Second, slower)
	testtext.Matches(t, reportText(t, unchecked.WriteAnnotations), `^::error .*%0Ashort samples only: no time for long ones\n$`)
	skipped := &Result{Verdict: Pass, Benchmarks: []Report{{Verdict: Pass, Identical: true}}}
	for _, write := range []func(io.Writer) error{skipped.WriteTable, skipped.WriteMarkdown} {
		testtext.Matches(t, reportText(t, write), `only a first look; -measure-identical measures it in full`)
	}
}
