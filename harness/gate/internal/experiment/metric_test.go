package experiment

import (
	"reflect"
	"strings"
	"testing"

	"golang.org/x/perf/benchfmt"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/internal/test/testtext"
)

func TestCustomMetrics(t *testing.T) {
	for _, c := range []struct {
		unit                    Unit
		base, short, long, want string
	}{
		{Unit{}, "1 q", "50 q", "50 q", `PASS 1 → 50 q$`},
		{Unit{Better: Lower}, "1 q", "50 q", "50 q", `FAIL worse: 1 → 50 q$`},
		{Unit{Better: Higher}, "1 q", "50 q", "50 q", `PASS 1 → 50 q$`},
		{Unit{Better: Higher}, "8 q", "0 q", "0 q", `FAIL worse: 8 → 0 q$`},
		{Unit{Better: Lower}, "-2 q", "-1 q", "-1 q", `FAIL`},
		{Unit{Better: Lower}, "0 q", "0 q", "0 q", `PASS`},
		{Unit{Better: Lower}, "100 q", "101 q", "101 q", `PASS`},
		{Unit{Lower, true}, "100 q", "101 q", "101 q", `FAIL`},
		{Unit{Better: Lower}, "1 q", "1 q", "2 q", `FAIL long samples decide: 1 → 2 q \(short samples: 1 → 1 q\)$`},
		{Unit{Better: Lower}, "1 q", "2 q", "1 q", `PASS long samples decide`},
		{Unit{Better: Lower}, "1 q", "", "", `ERROR the working tree no longer reports a finite q`},
		{Unit{Better: Lower}, "1 q", "1 q", "", `INCONCLUSIVE some samples lack`},
		{Unit{}, "", "1 q", "1 q", `PASS no → 1 q$`},
	} {
		cfg, s := modelled(1, 0, ample, func(side Side, n float64) Slice {
			work := c.short
			if n > 500_000 {
				work = c.long
			}
			return Slice{Nanoseconds: 1000, Metrics: [2]string{c.base, work}[side]}
		})
		if c.unit.Better != "" {
			s.Subjects[0].Units = map[string]Unit{"q": c.unit}
		}
		r := finish(t, cfg, s)[0]
		testtext.Matches(t, string(r.Verdict)+" "+r.words(), "^"+c.want)
	}
}

func TestDirections(t *testing.T) {
	e := &Experiment{Options: Options{Better: map[string]Direction{"hits": Higher}}}
	e.facts("p").units = benchout.Units{"B/s": {Better: "higher"}, "hits": {Better: "lower", Exact: true}, "nan": {Better: "lower"}}
	sample := sliceOf(benchout.ParseMetrics("BenchmarkX\t1\t5 ns/op\t2 MB/s\t3 hits\tNaN nan\t4 other\t0 B/op\t0 allocs/op"))
	if got := e.judgedUnits(Benchmark{Package: "p"}, sample); !reflect.DeepEqual(got, map[string]Unit{"MB/s": {Higher, false}, "hits": {Higher, true}}) {
		t.Error(got)
	}
}

func TestSamplesAreBenchmarkData(t *testing.T) {
	cfg, s := modelled(1, 0, ample, func(side Side, _ float64) Slice {
		return Slice{Nanoseconds: 1000, Metrics: [2]string{"3 q", "2 q"}[side]}
	})
	s.Subjects[0].Units = map[string]Unit{"q": {Better: Lower}}
	finish(t, cfg, s)
	s.Subjects[0].First[0].Slices[3].Disturbed = "load"
	var text strings.Builder
	if err := s.WriteSamples(&text, B); err != nil {
		t.Fatal(err)
	}
	r, sums := benchfmt.NewReader(strings.NewReader(text.String()), ""), map[string]float64{}
	for r.Scan() {
		if result, ok := r.Result().(*benchfmt.Result); ok {
			q, _ := result.Value("q")
			sums[result.GetConfig("pkg")+" "+result.GetConfig("samples")] += q
		}
	}
	if !reflect.DeepEqual(sums, map[string]float64{"p short": 2 * 12, "p long": 2 * 6}) || r.Units().GetBetter("q") != -1 {
		t.Errorf("%v in\n%s", sums, &text)
	}
}

func TestCountsHaveNoExponent(t *testing.T) {
	for got, want := range map[string]string{
		Exact{Unit: "B/op", A: 2007040, B: 3e21, Exact: true}.String():  "2007040 → 3000000000000000000000 B/op",
		Metric{Unit: "q", A: new(0.00001), B: new(2e12)}.String():       "0.00001 → 2000000000000 q",
		Metric{Unit: "q", A: new(median([]float64{0.1, 0.2}))}.String(): "0.15 → no q",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
