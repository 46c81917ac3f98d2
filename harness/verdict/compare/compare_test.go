package compare

//ci:skip-package race

import (
	"errors"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/testtext"
)

// row makes a row whose slices have those nanoseconds per op.
func row(workload, variant string, threads int, ns ...float64) measured.Row {
	r := measured.Row{Workload: workload, Variant: variant, Threads: threads, Pinned: true, GC: "off"}
	for _, x := range ns {
		const each = 1_000_000
		s := measured.Slice{Seconds: x * each / 1e9, Ops: int64(threads * each), Contamination: measured.Contamination{CoRun: 1}}
		for range threads {
			s.WorkerOps = append(s.WorkerOps, each)
		}
		r.Slices = append(r.Slices, s)
	}
	return r
}

// spoilt marks slices as disturbed.
func spoilt(r measured.Row, slices ...int) measured.Row {
	for _, i := range slices {
		r.Slices[i].Contamination.Moved = true
	}
	return r
}

func run(rows ...measured.Row) *measured.Run {
	return &measured.Run{Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Rows: rows, Env: evidence.Env{CPU: "x", Online: "0-1", Allowed: "0-1"}}
}

// times returns a slow drift of the machine, times a factor.
func times(factor float64, n int) (ns []float64) {
	for i := range n {
		ns = append(ns, factor*100*math.Exp(math.Sin(float64(i)))*(1+0.001*float64(i%3)))
	}
	return ns
}

func TestVariants(t *testing.T) {
	r := run(
		row(measured.FetchAdd, measured.Reference, 1, 5, 5),
		row("w", "old", 1, times(1, 10)...), row("w", "new", 1, times(1.2, 10)...),
		row("w", "old", 2, times(1, 10)...), row("w", "new", 2, times(0.5, 10)...),
		row("v", "old", 1, times(1, 10)...), row("v", "new", 1, times(1.01, 10)...),
		spoilt(row("u", "old", 1, times(1, 10)...), 3, 4), spoilt(row("u", "new", 1, times(2, 10)...), 4, 5, 6),
		row("alone", "new", 1, 7), row("w", "third", 1, times(9, 10)...),
		measured.Row{Workload: "empty", Variant: "old", Threads: 1},
	)
	c, err := twoVariants(r, "old", "new", DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	if !c.Paired || c.Relative || math.Abs(c.Each-(1-0.05/4)) > 1e-12 || len(c.Lines) != 4 {
		t.Fatalf("%+v: want 4 paired lines, each at 1 - .05 / 4", c)
	}
	for i, want := range []struct {
		verdict change
		ratio   float64
		n       int
	}{{slower, 1.2, 10}, {faster, 0.5, 10}, {same, 1.01, 10}, {undecided, 2, 6}} {
		l := c.Lines[i]
		if l.Verdict != want.verdict || math.Abs(l.Ratio-want.ratio) > 1e-9 || l.N != want.n {
			t.Errorf("%+v: want %+v: the drift is the same on both sides", l, want)
		}
		if want.n == 10 && (l.Hi-l.Lo > 1e-9 || l.Why != "") {
			t.Errorf("%+v: pairs cancel the drift", l)
		}
	}
	if l := c.Lines[3]; l.Dropped != 4 || l.Why != "need at least 8 pairs without external load for a 98.7 % interval, have 6 of 10" || l.Row != "U/threads=1/pinned=true/gc=off" {
		t.Errorf("%+v: a pair is left out as a whole", l)
	}
	if strings.Join(c.OnlyB, " ") != "Alone/threads=1/pinned=true/gc=off" || c.OnlyA != nil || c.Complete() {
		t.Errorf("only in A %q, only in B %q", c.OnlyA, c.OnlyB)
	}

	o := DefaultOptions()
	o.Disturbed, o.Rows = true, regexp.MustCompile(`^U/`)
	if c, err := twoVariants(r, "old", "new", o); err != nil || len(c.Lines) != 1 || c.Lines[0].Verdict != slower || !c.Complete() {
		t.Errorf("with what was disturbed, u alone: %+v, %v", c, err)
	}
	for _, pair := range [][2]string{{"old", "none"}, {"third", "old2"}} {
		if _, err := twoVariants(r, pair[0], pair[1], o); !errors.Is(err, errNothing) || !strings.Contains(err.Error(), "it has old, new, third") {
			t.Errorf("%s: %v", pair, err)
		}
	}
	if _, err := twoVariants(r, "third", "new", o); !errors.Is(err, errNothing) {
		t.Errorf("no row in common: %v", err)
	}
}

func TestRuns(t *testing.T) {
	steady := func(x float64) (ns []float64) {
		for i := range 12 {
			ns = append(ns, x*(1+0.001*float64(i%5)))
		}
		return ns
	}
	a := run(
		row(measured.FetchAdd, measured.Reference, 1, steady(5)...), row(measured.FetchAdd, measured.Reference, 2, steady(50)...),
		row("w", "v", 1, steady(100)...), row("w", "v", 2, steady(100)...), row("w", "u", 1, steady(100)...), row("few", "v", 1, 100, 100), row("gone", "v", 1, 100),
	)
	b := run(
		row(measured.FetchAdd, measured.Reference, 1, steady(5)...), row(measured.FetchAdd, measured.Reference, 2, steady(100)...), // two threads: twice as slow
		row("w", "v", 1, steady(150)...), row("w", "v", 2, steady(150)...), row("w", "u", 1, steady(101)...), row("few", "v", 1, 50, 50),
	)
	b.Partial = true
	c, err := twoRuns(a, b, DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []change{slower, undecided, same, undecided} {
		if got := c.Lines[i]; got.Verdict != want {
			t.Errorf("%+v: want %s", got, want)
		}
	}
	if l := c.Lines[1]; l.Lo > 0.76 || l.Hi < 1.4 || l.Ratio < 1.4 {
		t.Errorf("%+v: the machine itself became twice as slow with 2 threads: that is within the interval", l)
	}
	if l := c.Lines[0]; l.Lo < 1.4 || l.Hi > 1.6 {
		t.Errorf("%+v: with one thread the machine stayed as it was", l)
	}
	if c.Paired || c.Complete() || len(c.OnlyA) != 1 {
		t.Errorf("paired %v, only in A %q", c.Paired, c.OnlyA)
	}
	text := strings.Join(c.Warnings, "\n")
	testtext.Contains(t, text, "Not paired", "×1.00 to ×2.00", "Partial: the run of 2026-01-02", "Only in A, so not compared: Gone/variant=v")
}

// TestNeverTogether: two threads that may have taken turns say nothing about two at
// once, though nobody disturbed them.
func TestNeverTogether(t *testing.T) {
	alone := row("w", "new", 2, times(2, 10)...)
	for i := range alone.Slices {
		alone.Slices[i].Contamination.CoRun = 0.5
		alone.Slices[i].Contamination.RunDelay = pin.Unknown
	}
	if alone.Slices[0].Contaminated() != "" {
		t.Fatal("it is disturbed too: this test shows nothing")
	}
	c, err := twoVariants(run(row("w", "old", 2, times(1, 10)...), alone), "old", "new", DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	if l := c.Lines[0]; l.N != 0 || l.Dropped != 10 || l.Verdict != undecided {
		t.Errorf("%+v; want all pairs dropped", l)
	}
}

// TestNoReference: where no reference row is in both runs, as when one was
// interrupted early, nothing tells what the machine did in between.
func TestNoReference(t *testing.T) {
	a := run(row(measured.FetchAdd, measured.Reference, 1, 5, 5, 5), row("w", "v", 1, times(1, 20)...))
	b := run(row("w", "v", 1, times(2, 20)...))
	b.Partial = true
	c, err := twoRuns(a, b, DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	if w := c.Warnings[0]; !strings.HasPrefix(w, "Not paired") || strings.Contains(w, "changed by") {
		t.Errorf("the drift was not measured, but the warning is %q", w)
	}
	if l := c.Lines[0]; l.Verdict != undecided || !strings.Contains(l.Why, "the runs share no reference case") {
		t.Errorf("%+v; want undecided, whatever the times", l)
	}
}

func TestAcross(t *testing.T) {
	a := run(row("w", measured.Baseline, 1, times(1, 12)...), row("w", "v", 1, times(0.5, 12)...), row("x", "v", 1, times(1, 12)...))
	b := run(row("w", measured.Baseline, 1, times(10, 12)...), row("w", "v", 1, times(8, 12)...), row("x", "v", 1, times(1, 12)...))
	b.Env.Governor, b.Env.CPU = "performance", "y"
	if _, err := twoRuns(a, b, DefaultOptions()); !errors.Is(err, errMachines) || !strings.Contains(err.Error(), "cpu: x, y, governor: , performance") {
		t.Errorf("two machines, not asked for: %v", err)
	}
	o := DefaultOptions()
	o.Across = true
	c, err := twoRuns(a, b, o)
	if err != nil {
		t.Fatal(err)
	}
	if !c.Relative || len(c.Lines) != 2 {
		t.Fatalf("%+v: want the rows of v", c)
	}
	if l := c.Lines[0]; l.Verdict != slower || math.Abs(l.A-0.5) > 1e-9 || math.Abs(l.B-0.8) > 1e-9 || math.Abs(l.Ratio-1.6) > 1e-9 {
		t.Errorf("%+v: want ratios to the baseline, .5 and .8, and no times", l)
	}
	if l := c.Lines[1]; l.Verdict != undecided || l.N != 0 {
		t.Errorf("%+v: there is no baseline to take ratios to", l)
	}
	if !strings.Contains(strings.Join(c.Warnings, " "), "Different machines") {
		t.Errorf("%q", c.Warnings)
	}
	var out strings.Builder
	if write(&out, c); strings.Contains(out.String(), "ns/op") || !strings.Contains(out.String(), "÷rwmutex") {
		t.Errorf("absolute times across machines: %v\n%s", err, out.String())
	}
}

// TestNoDifference compares what does not differ, on a machine that drifts: no more
// than one comparison in twenty may name any row. That of two runs with the
// same reference rows, which takes the machine for the same, names many: this is the
// mutant.
func TestNoDifference(t *testing.T) {
	const seed, runs, rows, slices = 11, 100, 6, 14
	rng := rand.New(rand.NewPCG(seed, 0))
	measure := func() *measured.Run {
		ns := make([][]float64, 2*rows+1)
		drift := 0.2 * rng.NormFloat64()
		for range slices { // a round, in which the machine is about the same
			drift = 0.9*drift + 0.05*rng.NormFloat64()
			for k := range ns {
				ns[k] = append(ns[k], 100*math.Exp(drift+0.02*rng.NormFloat64()))
			}
		}
		r := run(row(measured.FetchAdd, measured.Reference, 1, ns[2*rows]...))
		for k := range rows {
			name := "w" + string(rune('a'+k))
			r.Rows = append(r.Rows, row(name, "old", 1, ns[2*k]...), row(name, "new", 1, ns[2*k+1]...))
		}
		return r
	}
	o := DefaultOptions()
	o.Margin = 1e-9 // no row is the same
	names := func(c *comparison, err error) int {
		if err != nil {
			t.Fatal(err)
		}
		if c.Count(slower)+c.Count(faster) > 0 {
			return 1
		}
		return 0
	}
	paired, unpaired, mutant := 0, 0, 0
	for range runs {
		a, b := measure(), measure()
		paired += names(twoVariants(a, "old", "new", o))
		unpaired += names(twoRuns(a, b, o))
		b.Rows[0] = a.Rows[0]
		mutant += names(twoRuns(a, b, o))
	}
	t.Logf("of %d comparisons of equal sides name a row: %d in pairs, %d of two runs, %d of the mutant", runs, paired, unpaired, mutant)
	// 100 fair comparisons name a row more than 12 times once in 1000.
	if paired > 12 || unpaired > 12 {
		t.Errorf("seed %d: of %d comparisons of equal sides %d in pairs and %d of two runs name a row", seed, runs, paired, unpaired)
	}
	if mutant < 25 {
		t.Errorf("seed %d: the mutant names a row in %d of %d comparisons: the drift of this test is too small to tell", seed, mutant, runs)
	}
}

// TestFindsDifference: what the rule is worth.
func TestFindsDifference(t *testing.T) {
	const seed, runs = 5, 200
	rng := rand.New(rand.NewPCG(seed, 0))
	found := 0
	for range runs {
		var a, b []float64
		drift := 0.0
		for range 25 {
			drift = 0.9*drift + 0.05*rng.NormFloat64()
			a, b = append(a, 100*math.Exp(drift+0.05*rng.NormFloat64())), append(b, 112*math.Exp(drift+0.05*rng.NormFloat64()))
		}
		c, err := twoVariants(run(row("w", "old", 1, a...), row("w", "new", 1, b...)), "old", "new", DefaultOptions())
		if err != nil {
			t.Fatal(err)
		}
		found += c.Count(slower)
	}
	if found < 190 {
		t.Errorf("seed %d: 12 %% slower was found in %d of %d comparisons", seed, found, runs)
	}
}

func TestWrite(t *testing.T) {
	r := run(
		row("w", "old", 1, times(1, 10)...), row("w", "new", 1, times(1.2, 10)...),
		spoilt(row("txn", "old", 2, times(80, 10)...), 0, 1, 2, 3), row("txn", "new", 2, times(0.01, 10)...),
	)
	r.Rows[0].AllocsPerOp, r.Rows[2].GC = 2, "ballast"
	r.Rows[3].GC = "ballast"
	c, err := twoVariants(r, "old", "new", DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	write(&out, c)
	testtext.Contains(t, out.String(),
		"A  old, 2026-01-02 03:04:05Z\n", "\npinned, gc off\n", "\npinned, gc ballast\n", "2.00 0", "  slower\n", "undecided 1\n",
		"6/10", "\nundecided 1: need at least 7 pairs without external load for a 97.5 % interval, have 6 of 10\n",
		"B against A: 1 slower, 0 faster, 0 the same within 5 %, 1 undecided.\n")
	for line := range strings.Lines(out.String()) {
		if n := len([]rune(line)); n > 101 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
}

func TestUnmatchedModelIsLabelled(t *testing.T) {
	old := run(row("txn", "epoch", 1, times(1, 20)...))
	newer := run(row("txn", "epoch", 1, times(1, 20)...), row("txn", "procarray", 1, times(1, 20)...))
	newer.Designs = evidence.Designs{{Variant: "procarray", Models: "PostgreSQL 14"}}
	c, err := twoRuns(old, newer, Options{confidence: 0.95, Margin: 0.05})
	if err != nil {
		t.Fatal(err)
	}
	if text := strings.Join(c.Warnings, "\n"); !strings.Contains(text, "procarray (PostgreSQL 14) is a model") {
		t.Errorf("warnings:\n%s", text)
	}
}
