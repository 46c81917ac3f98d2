package experiment

import (
	"slices"
	"testing"

	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func TestOptionalBenchmarks(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{"p_test.go": testFile(`
func BenchmarkRequired(b *testing.B) { takes(b, 1000) }
func BenchmarkSame(b *testing.B) { takes(b, 1000) }
func BenchmarkSlower(b *testing.B) { takes(b, «1000|1200») }
func BenchmarkGained(b *testing.B) { «b.Skip()|takes(b, 1000)» }
«|func BenchmarkNew(b *testing.B) { takes(b, 1000) }»`)})
	o.Optional = func(b Benchmark) bool { return b.Bench != "BenchmarkRequired" }
	e := mustOpen(t, o)
	s, cfg := mustStart(t, e), e.Config()
	testtext.Matches(t, printed(t, e.Result(s)), `Required +INCONCLUSIVE`, `Slower +INCONCLUSIVE`, `Same +unmeasured`,
		`does not cover 1 benchmark, .*: Same;`, `0 of 2 benchmarks pass, .* 1 unmeasured, 2 new\n`)
	var order []string
	cfg.Budget, cfg.Progress = ample, func(p Progress) { order = append(order, p.Report.Benchmark.String()) }
	finish(t, cfg, s)
	wantOutcomes(t, e.Result(s), Fail,
		map[string]string{"Required": "PASS", "Same": "PASS", "Slower": "FAIL", "Gained": "new", "New": "new"})
	if order = slices.Compact(order); !slices.Equal(order, []string{"Slower", "Required", "Same"}) {
		t.Errorf("measured in the order %v", order)
	}
	s.Subjects = []*Subject{{Benchmark: s.Subjects[1].Benchmark, Uncalibrated: true, optional: true}}
	if r := e.Result(s); r.Verdict != Inconclusive {
		t.Errorf("with nothing measured: %s", r.Headline())
	}
}

func TestLeavesOut(t *testing.T) {
	base := Slice{Nanoseconds: 100}
	blocks := func(n int, work Slice) []Block {
		return slices.Repeat([]Block{{Slices: []Slice{base, work, work, base}}}, n)
	}
	for name, c := range map[string]struct {
		look   []Slice
		blocks []Block
		want   bool
	}{
		"equal":               {[]Slice{base}, blocks(2, base), true},
		"no sample":           {nil, nil, false},
		"allocates in a look": {[]Slice{{Nanoseconds: 100, Bytes: 8}}, nil, false},
		"allocates in blocks": {[]Slice{base}, blocks(2, Slice{Nanoseconds: 100, Bytes: 8}), false},
		"slower in blocks":    {[]Slice{base}, blocks(6, Slice{Nanoseconds: 107}), false},
		"too disturbed":       {[]Slice{base}, blocks(3*DefaultBlocks, Slice{Nanoseconds: 100, Disturbed: "load"}), false},
	} {
		e, x := withLook(base, c.look...)
		b := &Subject{Benchmark: x.Benchmark, First: c.blocks, optional: true}
		if final := e.Rule.final(b, 0); final.Verdict != Inconclusive || e.leavesOut(b, final) != c.want {
			t.Errorf("%s: %s; want it left out: %v", name, final.Verdict, c.want)
		}
	}
}
