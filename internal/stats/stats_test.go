package stats

//ci:skip-package race

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"
)

func near(got, want, share float64) bool { return math.Abs(got-want) <= share*math.Abs(want) }

// project returns the best lambda for the other two parameters, and the sum of the squared errors.
func project(threads, throughput []float64, sigma, kappa float64) (lambda, sse float64) {
	xx, xg, gg := 0.0, 0.0, 0.0
	for i, n := range threads {
		x, g := throughput[i], n/denominator(n, sigma, kappa)
		xx, xg, gg = xx+x*x, xg+x*g, gg+g*g
	}
	return xg / gg, xx - xg*xg/gg
}

// Two data sets of Gunther's, and their fits: that of specsdm91 as the R package usl
// publishes it; that of raytracer with kappa >= 0, where it is 0 (without, it is
// negative), by a search of a grid.
func TestFitUSLPublished(t *testing.T) {
	specsdm91 := [][]float64{{1, 18, 36, 72, 108, 144, 216}, {64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2}}
	u, err := FitUSL(specsdm91[0], specsdm91[1])
	if err != nil {
		t.Fatal(err)
	}
	const digits = 0.0006 // three of them
	for name, c := range map[string][2]float64{
		"sigma": {u.Sigma, 0.0277285}, "kappa": {u.Kappa, 0.0001044}, "lambda": {u.Lambda, 89.995233}, "residual": {u.Residual, 82.8},
	} {
		if !near(c[0], c[1], digits) {
			t.Errorf("specsdm91: %s is %v, published is %v", name, c[0], c[1])
		}
	}
	if n, x := u.Peak(); !near(n, 96.52, digits) || !near(x, 1884, digits) {
		t.Errorf("specsdm91: peak %v with %v threads, published is 1884 with 96.52", x, n)
	}

	raytracer := [][]float64{{1, 4, 8, 12, 16, 20, 24, 28, 32, 48, 64}, {20, 78, 130, 170, 190, 200, 210, 230, 260, 280, 310}}
	u, err = FitUSL(raytracer[0], raytracer[1])
	if err != nil {
		t.Fatal(err)
	}
	least, sigma, lambda := math.Inf(1), 0.0, 0.0
	for i := range 10_000 {
		s := float64(i) * 1e-5
		if l, sse := project(raytracer[0], raytracer[1], s, 0); sse < least {
			least, sigma, lambda = sse, s, l
		}
	}
	if u.Kappa != 0 || !near(u.Sigma, sigma, digits) || !near(u.Lambda, lambda, digits) || !near(sigma, 0.0578, digits) || !near(lambda, 21.85, digits) {
		t.Errorf("raytracer: %+v, want kappa 0, sigma %v and lambda %v", u, sigma, lambda)
	}
	if _, sse := project(raytracer[0], raytracer[1], sigma, -1e-6); sse >= least {
		t.Error("raytracer: the constraint does not matter: is the test of any use?")
	}
	if n, x := u.Peak(); !math.IsInf(n, 1) || !near(x, u.Lambda/u.Sigma, 1e-9) {
		t.Errorf("raytracer: peak %v with %v threads; with kappa 0 it only rises", x, n)
	}
}

// What was made by the law is found again, in any unit, at the edges too.
func TestFitUSLFindsItself(t *testing.T) {
	threads := []float64{1, 2, 3, 4, 8, 16, 32, 64}
	for _, want := range []USL{
		{Lambda: 1e8, Sigma: 0.1, Kappa: 0.001}, {Lambda: 3, Sigma: 0, Kappa: 0}, {Lambda: 3, Sigma: 0.5, Kappa: 0},
		{Lambda: 1e-6, Sigma: 0, Kappa: 0.02}, {Lambda: 50, Sigma: 0.95, Kappa: 0.1}, {Lambda: 1, Sigma: 0.01, Kappa: 1e-5},
	} {
		var x []float64
		for _, n := range threads {
			x = append(x, want.At(n))
		}
		got, err := FitUSL(threads, x)
		if err != nil || !near(got.Lambda, want.Lambda, 1e-4) || math.Abs(got.Sigma-want.Sigma) > 1e-4 || !near(got.Kappa, want.Kappa, 1e-3) {
			t.Errorf("%+v, %v; want %+v", got, err, want)
		}
		if (want.Sigma == 0) != (got.Sigma == 0) || (want.Kappa == 0) != (got.Kappa == 0) {
			t.Errorf("%+v: what is 0 must be exactly 0, as in %+v", got, want)
		}
	}
}

func TestFitUSLRefuses(t *testing.T) {
	for _, c := range []struct {
		name               string
		threads, rate      []float64
		want               error
		wantMessageToStart string
	}{
		{"too few", []float64{1, 2, 4, 8}, []float64{1, 2, 3, 4}, ErrFewPoints, "too few thread counts for a curve: need at least 5, have 4"},
		{"too few different ones", []float64{1, 1, 1, 2, 2, 4, 4, 4}, []float64{1, 1, 1, 2, 2, 3, 3, 3}, ErrFewPoints, ""},
		// A contended fetch-add: Graviton 1 of travisdowns/concurrency-hierarchy-bench,
		// with a point between. Two threads are slower than one.
		{"a jump", []float64{1, 2, 4, 8, 16}, []float64{114, 65.1, 38.0, 21, 11.7}, ErrNoScaling, "the curve does not describe these points: sigma is "},
		{"only falling", []float64{2, 4, 8, 16, 32}, []float64{300, 100, 43, 20, 9.7}, ErrNoScaling, "the curve does not describe these points: the throughput falls"},
		{"faster than the threads", []float64{1, 2, 3, 4, 5, 6}, []float64{1, 3, 9, 27, 81, 243}, ErrNoScaling, "the curve does not describe these points: it is off by "},
		{"a cliff", []float64{1, 2, 3, 4, 5, 6}, []float64{100, 200, 300, 1, 1, 1}, ErrNoScaling, "the curve does not describe these points: it is off by "},
		{"beyond all units", []float64{1, 2, 3, 4, 5}, []float64{1e200, 2e200, 3e200, 4e200, 5e200}, ErrNoScaling, ""},
		{"nothing done", []float64{1, 2, 3, 4, 5}, []float64{1, 2, 0, 4, 5}, ErrNoScaling, ""},
		{"no thread", []float64{0, 2, 3, 4, 5}, []float64{1, 2, 3, 4, 5}, ErrNoScaling, ""},
	} {
		u, err := FitUSL(c.threads, c.rate)
		if !errors.Is(err, c.want) || u != (USL{}) || err.Error()[:len(c.wantMessageToStart)] != c.wantMessageToStart {
			t.Errorf("%s: %+v, %v", c.name, u, err)
		}
	}
}

func TestSummarize(t *testing.T) {
	for _, c := range []struct {
		values             []float64
		median, lo, hi, at float64
		warning            string
	}{
		{[]float64{5}, 5, 5, 5, 0, "need at least 6 samples for a 95 % interval, have 1: the range is shown"},
		{[]float64{3, 1, 2}, 2, 1, 3, 0.75, "need at least 6 samples for a 95 % interval, have 3: the range is shown"},
		{[]float64{4, 1, 3, 2}, 2.5, 1, 4, 0.875, "need at least 6 samples for a 95 % interval, have 4: the range is shown"},
		{[]float64{6, 5, 4, 3, 2, 1}, 3.5, 1, 6, 31.0 / 32, ""},
		{[]float64{1, 2, 3, 4, 5, 6, 7, 8}, 4.5, 1, 8, 127.0 / 128, ""},
		{[]float64{1, 2, 3, 4, 5, 6, 7, 8, 9}, 5, 2, 8, 1 - 2*10.0/512, ""},
	} {
		s := Summarize(c.values)
		if s.N != len(c.values) || s.Median != c.median || s.Lo != c.lo || s.Hi != c.hi || math.Abs(s.Confidence-c.at) > 1e-12 || s.Warning() != c.warning {
			t.Errorf("%v: got %+v (%s), want %+v", c.values, s, s.Warning(), c)
		}
	}
	if s := (Summary{Median: 10, Lo: 9, Hi: 13}).Spread(); math.Abs(s-0.3) > 1e-12 {
		t.Errorf("spread %v", s)
	}
	for confidence, want := range map[float64]int{0.95: 6, 0.96875: 6, 0.97: 7, 0.99: 8, 0.9995: 12, 0.5: 2} {
		if got := Need(confidence); got != want {
			t.Errorf("%v needs %d values, want %d", confidence, got, want)
		}
	}
	for share, want := range map[float64]string{0.95: "95 %", 0.9995: "99.95 %", 0.99: "99 %", 1 - 0.05/101: "99.95 %", 0.9921875: "99.21 %"} {
		if got := Percent(share); got != want {
			t.Errorf("%v is %q, want %q", share, got, want)
		}
	}
}

// The interval covers the true median as often as it says, at 50 values too, for
// a skewed distribution.
func TestSummarizeCovers(t *testing.T) {
	const seed, runs = 7, 4000
	rng := rand.New(rand.NewPCG(seed, 0))
	for _, n := range []int{6, 12, 50} {
		for _, confidence := range []float64{0.6, 0.95} {
			held, claimed := 0, 0.0
			for range runs {
				values := make([]float64, n)
				for i := range values {
					values[i] = rng.ExpFloat64()
				}
				s := SummarizeAt(values, confidence)
				claimed = s.Confidence
				if s.Lo <= math.Ln2 && math.Ln2 <= s.Hi {
					held++
				}
			}
			got := float64(held) / runs
			if claimed < confidence || math.Abs(got-claimed) > 4*math.Sqrt(claimed*(1-claimed)/runs) {
				t.Errorf("seed %d, %d values: %v held, %v claimed, %v asked for", seed, n, got, claimed, confidence)
			}
		}
	}
}

func TestLag1(t *testing.T) {
	for _, c := range []struct {
		series []float64
		want   float64
	}{
		{[]float64{1, 2, 3, 4}, 0.25}, // (.75 - .25 + .75) / 5
		{[]float64{1, -1, 1, -1, 1, -1}, -5.0 / 6},
		{[]float64{1, 2}, math.NaN()},
		{[]float64{2, 2, 2}, math.NaN()},
	} {
		got := Lag1(c.series)
		if math.IsNaN(got) != math.IsNaN(c.want) || math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%v: %v, want %v", c.series, got, c.want)
		}
	}
	// A drifting series, and its difference from one that drifts alike.
	rng := rand.New(rand.NewPCG(3, 0))
	var one, other, pairs []float64
	drift := 0.0
	for range 2000 {
		drift = 0.7*drift + rng.NormFloat64()
		a, b := drift+0.3*rng.NormFloat64(), drift+0.3*rng.NormFloat64()
		one, other, pairs = append(one, math.Exp(a)), append(other, math.Exp(b)), append(pairs, math.Exp(a-b))
	}
	if a, b, p := Lag1(Logs(one)), Lag1(Logs(other)), Lag1(Logs(pairs)); a < 0.5 || b < 0.5 || math.Abs(p) > 0.1 {
		t.Errorf("lag-1 of a drift %v and %v, of the pairs %v; want about .66 and 0", a, b, p)
	}
}

func TestAtMost(t *testing.T) {
	for _, c := range []struct {
		k, n    int
		p, want float64
	}{
		{-1, 5, 0.5, 0}, {5, 5, 0.5, 1}, {1, 10, 0.5, 11.0 / 1024}, {0, 1, 0.05, 0.95}, {1, 3, 0.1, 0.972},
		{50_000, 100_001, 0.5, 0.5}, // its first terms underflow
	} {
		if got := AtMost(c.k, c.n, c.p); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
