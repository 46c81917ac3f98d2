package experiment

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func TestDependentBenchmarks(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"p_test.go": testFile(`var keys int
func BenchmarkSet(b *testing.B) {
	b.Run("Fill", func(b *testing.B) { keys = min(b.N, 100); takes(b, 1000) })
	b.Run("Has", func(b *testing.B) { takes(b, 1000+keys*«1|5000») })
}
func BenchmarkLater(b *testing.B) { takes(b, 1000+keys*«1|5000») }
func BenchmarkSame(b *testing.B) { takes(b, 1000+keys*5000) }
func BenchmarkSlower(b *testing.B) { takes(b, «1000|2000») }`)})
	const dependent = "INCONCLUSIVE: it passes alone, but is worse after the earlier benchmarks"
	wantOutcomes(t, runGate(t, o), Fail, map[string]string{"Set/Fill": "PASS", "Set/Has": dependent, "Later": dependent, "Same": "PASS", "Slower": "FAIL"})
}

// withLook returns an experiment whose only benchmark has these samples of the working tree.
func withLook(base Slice, work ...Slice) (*Experiment, *candidate) {
	c := &candidate{Benchmark: Benchmark{Bench: "BenchmarkX"}}
	for _, s := range work {
		c.look.pairs = append(c.look.pairs, [2]Slice{base, s})
	}
	o := Options{Rule: defaultRule(1), Slice: time.Second, AllocTolerance: 0.01, Better: map[string]Direction{"q": Lower}}
	return &Experiment{Options: o, candidates: map[Benchmark]*candidate{c.Benchmark: c}}, c
}

func TestLookAtEqualBinaries(t *testing.T) {
	sample := func(ns, bytes float64, metrics string) Slice {
		return Slice{Nanoseconds: ns, Bytes: bytes, Metrics: metrics}
	}
	always := func(s Slice) []Slice { return slices.Repeat([]Slice{s}, leastPairs) }
	same, slower := sample(100, 1024, "1 q"), sample(112, 1024, "1 q")
	for name, c := range map[string]struct {
		work  []Slice
		agree bool
	}{
		"equal":                {always(same), true},
		"noise":                {append(always(slower), same), true},
		"slower":               {always(slower), false},
		"one slower pair":      {[]Slice{slower}, true},
		"one much slower pair": {[]Slice{sample(200, 1024, "1 q")}, false},
		"more bytes":           {always(sample(100, 1100, "1 q")), false},
		"tolerated bytes":      {always(sample(100, 1030, "1 q")), true},
		"a worse metric":       {always(sample(100, 1024, "2 q")), false},
		"a lost metric":        {always(sample(100, 1024, "1 r")), false},
	} {
		if e, b := withLook(same, c.work...); (e.identicalPair(b) != nil) != c.agree {
			t.Errorf("%s: want agreement to be %v", name, c.agree)
		}
	}
	e, b := withLook(same, sample(90, 1024, "1 q"), same, sample(2000, 1024, "1 q"))
	if got := e.identicalPair(b); got == nil || got[B] != same {
		t.Errorf("the figures are not those of the median pair: %v", got)
	}
	e, b = withLook(same)
	if b.sides[A].sample, b.sides[B].sample = same, sample(700, 1024, "1 q"); e.identicalPair(b) != nil {
		t.Error("without a look, a sevenfold time in the listing passes as identical")
	}
}

func TestRuledOut(t *testing.T) {
	for pairs, want := range map[int]string{leastBlocks: "of 1 inconclusive benchmark, none is over 30 % slower in the samples so far", leastBlocks - 1: "no slowdown is ruled out for X"} {
		same := Slice{Nanoseconds: 1000}
		e, c := withLook(same, append(slices.Repeat([]Slice{same}, pairs-1), Slice{Nanoseconds: 1295})...)
		e.noteRuledOut(&State{}, []Report{{Benchmark: c.Benchmark, Verdict: Inconclusive}})
		testtext.Matches(t, strings.Join(e.Notes, "\n"), "^.*"+want+"$")
	}
	if got := upperBound(append(make([]float64, 10), math.Ln2)); got != 0 {
		t.Errorf("one outlier in eleven raises the bound to %v %%", got)
	}
}

// Long samples check a FAIL of equal binaries, but not a PASS, which identity supports.
func TestLongSamplesOfEqualBinaries(t *testing.T) {
	cfg, s := modelled(1, 0, ample, unchanged, slower)
	s.Subjects[0].exposure, s.Subjects[1].exposure = unaffected, unaffected
	if r := finish(t, cfg, s); r[0].Verdict != Pass || r[0].Long.N > 0 || r[1].Verdict != Fail || r[1].Long.Status != LongAgreed {
		t.Errorf("%+v", r)
	}
}
