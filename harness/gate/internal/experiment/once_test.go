package experiment

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/internal/test/testtext"
)

// A short sample of these models has 30,000 iterations, and a long one up to a million.
func TestOneTimeCosts(t *testing.T) {
	total := func(once, each float64) func(n float64) float64 {
		return func(n float64) float64 { return once + each*n }
	}
	every := func(period, cost float64) func(n float64) float64 { // the first iteration pays too
		return func(n float64) float64 { return cost * math.Ceil(n/period) }
	}
	objects := func(base float64, more func(n float64) float64) model {
		return func(side Side, n float64) Slice {
			return Slice{Nanoseconds: 1000, Allocs: math.Floor(base + float64(side)*more(n)/n)}
		}
	}
	bytes := func(base float64, more func(n float64) float64) model {
		return func(side Side, n float64) Slice {
			return Slice{Nanoseconds: 1000, Bytes: math.Floor(base + float64(side)*more(n)/n)}
		}
	}
	metric := func(more func(n float64) float64) model {
		return func(side Side, n float64) Slice {
			return Slice{Nanoseconds: 1000, Metrics: plain(1000+float64(side)*more(n)/n) + " q"}
		}
	}
	for name, c := range map[string]struct {
		model model
		noted bool
		want  string // the verdict, the deciding slowdown and the counts
	}{
		"table":                 {extraBytes(total(2.4e6, 0)), true, `PASS \+0.0 % \[\]`},
		"huge table":            {extraBytes(total(1e9, 0)), true, `PASS \+0.0 % \[\]`},
		"table and 2 bytes":     {extraBytes(total(5.9e6, 2)), true, `FAIL \+0.0 % \[0 → 2 B/op\]`},
		"table and a fraction":  {bytes(10.7, total(2.4e6, 0)), true, `PASS \+0.0 % \[10 → 10 B/op\]`},
		"small table, fraction": {bytes(7.92, total(0.5e6, 0)), true, `PASS \+0.0 % \[7 → 7 B/op\]`},
		"small table, 2 bytes":  {bytes(7.92, total(0.5e6, 2)), false, `FAIL`},
		"fraction and 1 byte":   {bytes(7.92, total(0, 1)), false, `FAIL`},
		"table and 8 bytes":     {extraBytes(total(2.4e6, 8)), false, `FAIL`},
		"huge table, 8 bytes":   {extraBytes(total(1e9, 8)), true, `FAIL \+0.0 % \[0 → 8 B/op\]`},
		"periodic bytes":        {extraBytes(every(100_000, 2.4e6)), false, `FAIL`},
		"bytes paid twice":      {extraBytes(every(600_000, 2.4e6)), false, `FAIL`},
		"objects":               {objects(3, total(2.5e6, 0)), true, `PASS \+0.0 % \[3 → 3 allocs/op\]`},
		"objects, and one":      {objects(3, total(2.5e6, 1)), true, `FAIL \+0.0 % \[3 → 4 allocs/op\]`},
		"objects, tolerated":    {objects(200, total(9e6, 2)), true, `PASS \+0.0 % \[200 → 202 allocs/op\]`},
		"objects, beyond that":  {objects(200, total(9e6, 3)), true, `FAIL \+0.0 % \[200 → 203 allocs/op\]`},
		"time":                  {extra(total(200e6, 0)), true, `PASS [+-]0.0 %`},
		"time, and 3 %":         {extra(total(200e6, 30)), true, `PASS \+3.0 %`},
		"time, and 12 %":        {extra(total(200e6, 120)), true, `FAIL \+12.0 %`},
		"periodic time":         {extra(every(200_000, 40e6)), false, `FAIL`},
		"time paid twice":       {extra(every(600_000, 60e6)), false, `FAIL`},
		"most of the time":      {extra(total(600e6, 0)), false, `FAIL`},
		"growing set": {func(side Side, n float64) Slice { return Slice{Nanoseconds: n/100 + 600*float64(side)} },
			false, `FAIL`},
		"metric":           {metric(total(200e6, 0)), true, `PASS`},
		"metric, and 12 %": {metric(total(200e6, 120)), true, `FAIL`},
	} {
		t.Run(name, func(t *testing.T) {
			cfg, s := modelled(1, 0, ample, c.model)
			b := s.Subjects[0]
			if cfg.tolerance = 0.01; c.model(A, 1).Metrics != "" {
				b.Units = map[string]Unit{"q": {Better: Lower}}
			}
			finish(t, cfg, s)
			r := (&Experiment{Options: Options{Rule: cfg.Rule, AllocTolerance: cfg.tolerance}}).report(b)
			testtext.Matches(t, fmt.Sprint(r.Verdict, " ", signed(r.slowdown()), " ", r.Exact), "^"+c.want)
			if slices.Contains(r.Notes, onceNote) != c.noted || math.Abs(r.Interval[0]-r.slowdown()) > 1e-9 {
				t.Errorf("notes %q, interval %v, %d long iterations", r.Notes, *r.Interval, b.Long.Iterations)
			}
		})
	}
}

// Noise alone can make the growth of such samples differ by half.
func TestSimilarSamplesShowNoOneTimeCost(t *testing.T) {
	for long, want := range map[int]float64{0: 0, 10: 0, 29: 0, 30: 10} {
		b := &Subject{Iterations: 10, Long: LongSamples{Iterations: long}}
		if got := b.paidOnce(30, 10); got != want {
			t.Errorf("with %d iterations, %v is paid once, want %v", long, got, want)
		}
	}
}

// The verdict must not depend on where package testing rounds a one-time cost down.
func TestOneTimeCostsOfAnySize(t *testing.T) {
	a := assessment{subject: &Subject{Iterations: 30_000, Long: LongSamples{Iterations: 1_000_000}}}
	for once := 1e6; once < 2e7; once += 12_345 {
		grown := func(n float64) Exact { return Exact{Unit: "allocs/op", B: math.Floor(once / n), Grew: true} }
		if got := a.withoutOnce(new(Report), grown(30_000), grown(1e6)); got.fails() || got.B != 0 {
			t.Fatalf("%v objects that are allocated once count as %v", once, got)
		}
	}
}

// Nor must it depend on the fraction of a byte that the base allocates.
func TestOneTimeBytesOverAnyBase(t *testing.T) {
	a := assessment{subject: &Subject{Iterations: 30_000, Long: LongSamples{Iterations: 1_000_000}}}
	for base := 7.0; base < 8; base += 0.03 {
		for once := 2e5; once < 2e7; once += 12_345 {
			for each, want := range map[float64]bool{0: false, 3: true} {
				grown := func(n float64) Exact {
					b := math.Floor(base + each + once/n)
					return Exact{Unit: "B/op", A: 7, B: b, Grew: b > 7}
				}
				if got := a.withoutOnce(new(Report), grown(30_000), grown(1e6)); got.fails() != want {
					t.Fatalf("%v B/op, %v more in each iteration and %v once count as %v", base, each, once, got)
				}
			}
		}
	}
}

// Rounding hides most if a long sample has only three times the iterations. The manual states this limit.
func TestRoundingHidesAtMostThreeBytes(t *testing.T) {
	a := assessment{subject: &Subject{Iterations: 30_000, Long: LongSamples{Iterations: 90_000}}}
	for base := 7.0; base < 8; base += 0.03 {
		for once := 0.0; once < 5e6; once += 3456 {
			grown := func(n float64) Exact {
				return Exact{Unit: "B/op", A: 7, B: math.Floor(base + 4 + once/n), Grew: true}
			}
			if got := a.withoutOnce(new(Report), grown(30_000), grown(90_000)); !got.fails() {
				t.Fatalf("%v B/op, 4 more in each iteration and %v once count as %v", base, once, got)
			}
		}
	}
}

// A mix is a base and what a change adds to it. All costs are in nanoseconds.
type mix struct {
	setUp, growth  float64 // of the base: once, and in each call for each earlier one
	once, each     float64
	period, repeat float64 // the first iteration of each period pays repeat
}

func (m mix) base(n float64) float64 { return m.setUp + n*(1000+m.growth*n) }

// recurring leaves out the first period's payment, which no sample can tell from a one-time cost.
func (m mix) recurring(n float64) float64 { return m.each*n + m.repeat*(math.Ceil(n/m.period)-1) }

func (m mix) added(n float64) float64 { return m.once + m.repeat + m.recurring(n) }

// A cost that recurs fails, whatever else a process pays. One that is paid once passes, unless it doubles a sample.
func TestMixedCosts(t *testing.T) {
	rng, tested := rand.New(rand.NewPCG(1, 2)), map[Verdict]int{}
	sometimes := func(most float64) float64 { return float64(rng.IntN(2)) * most * rng.Float64() }
	for i := range 450 {
		m := mix{setUp: sometimes(50e6), growth: sometimes(0.05), once: sometimes(400e6), each: sometimes(1500),
			period: 1e3 * math.Pow(1e3, rng.Float64())}
		m.repeat = sometimes(1000) * m.period
		unit := []Direction{"", Lower, Higher}[i%3]
		cfg, s := modelled(1, 0, ample, func(side Side, n float64) Slice {
			each := (m.base(n) + float64(side)*m.added(n)) / n
			switch unit {
			case Lower:
				return Slice{Nanoseconds: 1000, Metrics: plain(each) + " q"}
			case Higher:
				return Slice{Nanoseconds: 1000, Metrics: plain(1/each) + " q"}
			}
			return Slice{Nanoseconds: each}
		})
		b := s.Subjects[0]
		if unit != "" {
			b.Units = map[string]Unit{"q": {Better: unit}}
		}
		got, n := finish(t, cfg, s)[0], float64(b.Long.Iterations)
		var want Verdict
		switch {
		case m.recurring(n) > 0.101*m.base(n):
			want = Fail
		case m.recurring(n) == 0 && m.added(n) < 0.99*m.base(n) && m.added(30_000) < m.base(30_000) && n >= 90_000:
			want = Pass
		default:
			continue
		}
		if tested[want]++; got.Verdict != want {
			t.Errorf("%+v in %q, with %v long iterations: %v; want %s", m, unit, n, got, want)
		}
	}
	if tested[Pass] < 30 || tested[Fail] < 30 {
		t.Errorf("too few cases: %v", tested)
	}
}
