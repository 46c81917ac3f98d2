package experiment

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/reach"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func TestOnlyReachedBenchmarksAreMeasured(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"README.md": "«four|seven»", "size": "a", "p_test.go": testFile(`var rounds, keys int
func BenchmarkTune(b *testing.B) { rounds = «1|5000»; takes(b, 1000) }
func BenchmarkTuned(b *testing.B) { takes(b, 1000+rounds) }
func BenchmarkFill(b *testing.B) { keys = 1; takes(b, 1000) }
func BenchmarkHas(b *testing.B) { takes(b, 1000+keys*«1|5000») }
func BenchmarkSlower(b *testing.B) { takes(b, «1000|2000») }
func BenchmarkReads(b *testing.B) { text, _ := os.ReadFile("README.md"); takes(b, 1000*len(text)) }`)})
	o.Reach = true
	r := runGate(t, o)
	testtext.Matches(t, printed(t, r), `Tune +PASS .* 7 `, `Fill +PASS +1000 +1000 +unchanged code`, `Slower +FAIL`,
		`Tuned +INCONCLUSIVE .*worse after the earlier`, `Has +INCONCLUSIVE .*worse after the earlier`,
		`Reads +FAIL`, `measured in full, because they (can )?open`, `; 5 measured, 1 with unchanged code\n`)
	testtext.Matches(t, reportText(t, r.WriteJSON), `"identical": true,\s+"unreached": true`)

	o.Targets[0].Bench, o.Identity = "Fill", false
	testtext.Matches(t, printed(t, runGate(t, o)), `Fill +PASS .* 7 `)
	o.Identity = true
	testfile.Write(t, filepath.Join(o.Dir, "size"), "bb")
	testtext.Matches(t, printed(t, runGate(t, o)), `Fill +PASS .*unchanged code`, `PASS: the code of 1 benchmark is unchanged\n`)
	o.Targets[0].Bench, o.ReadsNoFiles = "Reads", true // the look finds that this is false
	testtext.Matches(t, printed(t, runGate(t, o)), `Reads +FAIL .*its code is unchanged, but`)
}

func TestExcuse(t *testing.T) {
	const listing = "# m\nm.BenchmarkX STEXT size=1\n\trel 1+4 t=R_CALL m/a.F+0\nm.TestMain STEXT size=2\n" +
		"m.Unused STEXT size=3\n# m/a\nm/a.F STEXT size=4\n"
	for _, c := range []struct {
		changed, setup, uncalled string
		want                     exposure
	}{
		{"size=1", "", "", direct}, {"size=2", "", "", indirect}, {"size=3", "", "", unaffected},
		{"size=3", "make", "", indirect}, {"size=4", "", "", direct}, {"size=4", "", "m/a", unaffected},
	} {
		a, _ := reach.Parse(strings.NewReader(listing))
		b, _ := reach.Parse(strings.NewReader(strings.Replace(listing, c.changed, "size=9", 1)))
		e, x := withLook(Slice{})
		e.Setup, e.facts("").change = c.setup, reach.Compare("m", [2]reach.Listing{a, b})
		e.Uncalled = func(Benchmark) []string { return strings.Fields(c.uncalled) }
		e.excuse(&group{candidates: []*candidate{x}})
		if x.exposure != c.want || (len(e.Notes) > 0) != (c.want == indirect) {
			t.Errorf("%+v: exposure %v, notes %q", c, x.exposure, e.Notes)
		}
	}
}

func TestReachedBenchmarksGoFirst(t *testing.T) {
	for _, c := range []struct {
		look []float64 // of the cheap, unreached benchmark 0
		want int
	}{{nil, 1}, {[]float64{0.2, 0.2, 0.2}, 1}, {[]float64{1}, 1}, {[]float64{1, 1, 1}, 0}} {
		cfg, s := modelled(1, 0, ample, unchanged, unchanged)
		s.Subjects[0].exposure, s.Subjects[0].Cost = indirect, 1
		cfg.looked = func(b Benchmark) ([]float64, bool) {
			if b == s.Subjects[0].Benchmark {
				return c.look, c.look != nil
			}
			return []float64{0}, false
		}
		if got := newQueue(cfg, s.Subjects).next(ample); got != c.want {
			t.Errorf("%+v: benchmark %d goes first", c, got)
		}
	}
}

func TestLookMembers(t *testing.T) {
	for _, c := range []struct {
		took         time.Duration
		scarce, late bool
		want         string
	}{
		{0, false, false, "Agreed Changed Doubtful Gross"}, {0, true, true, "Doubtful"},
		{time.Hour, false, false, "Doubtful"}, {time.Hour, true, false, "Changed Doubtful"},
	} {
		e, _ := withLook(Slice{})
		g := &group{listTook: c.took}
		for name, ns := range map[string]float64{"Changed": 1, "Agreed": 1, "Doubtful": 1.2, "Gross": 2} {
			x := &candidate{Benchmark: Benchmark{Bench: name}}
			if name != "Changed" {
				x.exposure = unaffected
			}
			x.sides[A].status, x.sides[B].status = works, works
			x.look.pairs = slices.Repeat([][2]Slice{{{Nanoseconds: 1}, {Nanoseconds: ns}}}, leastPairs)
			g.candidates, e.candidates[x.Benchmark] = append(g.candidates, x), x
		}
		var got []string
		for _, x := range e.lookMembers(g, time.Hour, c.scarce, c.late) {
			got = append(got, x.Bench)
		}
		if slices.Sort(got); strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestLookParts(t *testing.T) {
	for _, c := range []struct {
		took, startUp time.Duration
		exposure      exposure
		want          string
	}{
		{time.Hour, 0, unaffected, "[42 42 6]"}, {0, 0, unaffected, "[90]"}, {time.Hour, 0, indirect, "[90]"},
		{time.Hour, time.Minute, unaffected, "[90]"},
	} {
		e, _ := withLook(Slice{})
		g := &group{listTook: c.took}
		for i := range 90 {
			x := &candidate{exposure: c.exposure}
			x.Bench, x.sides[B].cost = fmt.Sprintf("F%d/%d", i/3, i), c.startUp
			g.candidates = append(g.candidates, x)
		}
		var sizes []int
		for _, part := range e.lookParts(g, g.candidates, time.Hour) {
			sizes = append(sizes, len(part))
		}
		if fmt.Sprint(sizes) != c.want {
			t.Errorf("%+v: got %v", c, sizes)
		}
		if q := g.selecting(g.candidates[1:6]); q.bench != "^(F0|F1)$" || !slices.Equal(q.without, []string{"F0/0"}) {
			t.Errorf("%+v", q)
		}
		if g.target.Bench = "F/1"; g.selecting(g.candidates[1:6]).bench != "F/1" {
			t.Error("the look drops the user's choice of sub-benchmarks")
		}
	}
}

func TestSkipListPrefersFunctions(t *testing.T) {
	g := &group{}
	for i := range 5000 {
		g.candidates = append(g.candidates, &candidate{Benchmark: Benchmark{Bench: fmt.Sprint("BenchmarkMany/", i)}})
	}
	g.candidates = append(g.candidates, &candidate{Benchmark: Benchmark{Bench: "BenchmarkLast/x"}})
	got := g.without(g.candidates[:1])
	if got[0] != "BenchmarkLast" || got[1] != "BenchmarkMany/1" || len(strings.Join(got, "$/^$|^")) > 30_000 {
		t.Errorf("%d names, first %q", len(got), got[:2])
	}
}
