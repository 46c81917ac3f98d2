package experiment

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"golang.org/x/perf/benchmath"
)

// simulations is how many whole runs of the gate are simulated in each condition.
var simulations = flag.Int("simulations", 20, "simulate `N` whole runs of the gate in each condition")

// A machine is a noisy one: each slice is off by normal noise of its own, by a
// disturbance that decays from slice to slice, and by a slow wave. Which side a
// slice is of makes no difference but for the effect.
type machine struct {
	rng         *rand.Rand
	noise       float64 // standard deviation, as a share
	correlation float64 // of the part of the noise that lasts, from one slice to the next
	wave        float64 // amplitude
	last        float64
	slices      int
	now         time.Time
}

func newMachine(seed uint64, noise, correlation, wave float64) *machine {
	return &machine{rng: rand.New(rand.NewPCG(seed, 77)), noise: noise, correlation: correlation, wave: wave}
}

// slice returns the time of a slice that should take one.
func (m *machine) slice(effect float64) float64 {
	m.now = m.now.Add(45 * time.Millisecond)
	m.slices++
	m.last = m.correlation*m.last + m.rng.NormFloat64()
	// Half of the variance is of the part that lasts.
	lasting := m.last * math.Sqrt((1-m.correlation*m.correlation)/2)
	own := m.rng.NormFloat64() / math.Sqrt2
	wave := m.wave * math.Sin(float64(m.slices)/300)
	return (1 + effect) * math.Exp(m.noise*(lasting+own)+wave)
}

// simulated is a whole run of the gate on m, with 30 benchmarks, of which
// the first are slower.
func simulated(t *testing.T, m *machine, seed uint64, slower int, effect float64) []Report {
	cfg, s := steady(nil, nil)
	effects := map[*Subject][2]float64{}
	for i := range 30 {
		s.Subjects = append(s.Subjects, &Subject{Benchmark: Benchmark{Bench: fmt.Sprint("B", i), CPUs: 1}, Iterations: 1})
		if i < slower {
			effects[s.Subjects[i]] = [2]float64{B: effect}
		}
	}
	cfg.Rule, cfg.Seed, cfg.Now = defaultRule(30), seed, func() time.Time { return m.now }
	cfg.Slice = func(_ context.Context, b *Subject, side Side, _ uint64) (Slice, error) {
		return Slice{Nanoseconds: m.slice(effects[b][side]), Allocs: Unknown, Bytes: Unknown}, nil
	}
	return finish(t, cfg, s)
}

func defaultRule(benchmarks int) Rule {
	return Rule{Threshold: DefaultThreshold, Alpha: DefaultAlpha, Benchmarks: benchmarks, Blocks: DefaultBlocks}
}

const ample = 1000 * time.Hour

// falseFails is the share of whole runs with 30 unchanged benchmarks in which judge
// fails one.
func falseFails(runs int, noise, correlation, wave float64, judge func(m *machine, seed uint64) bool) float64 {
	failed := 0
	for i := range runs {
		if judge(newMachine(uint64(i), noise, correlation, wave), uint64(i)) {
			failed++
		}
	}
	return float64(failed) / float64(runs)
}

// mutantFails is what many a CI job does: all of A, then all of B, a t-test, and
// the threshold; more slices as long as it does not show what is looked for.
func mutantFails(m *machine, _ uint64) bool {
	for range 30 {
		for range 5 {
			sides := [2][]float64{}
			for side := range sides {
				for range 10 {
					sides[side] = append(sides[side], m.slice(0))
				}
			}
			welch := benchmath.AssumeNormal // its P is two-sided, so 0.1 is 5 % on one side
			a, b := benchmath.NewSample(sides[A], &benchmath.DefaultThresholds), benchmath.NewSample(sides[B], &benchmath.DefaultThresholds)
			if welch.Compare(a, b).P < 0.1 && welch.Summary(b, 0.95).Center > (1+DefaultThreshold)*welch.Summary(a, 0.95).Center {
				return true
			}
		}
	}
	return false
}

// TestFalseFails is the promise of the gate, on machines of several kinds; and what
// the same test says about a gate that does not keep it.
func TestFalseFails(t *testing.T) {
	runs := *simulations
	gateFails := func(m *machine, seed uint64) bool { return Overall(simulated(t, m, seed, 0, 0)) == Fail }
	for _, c := range []struct{ noise, correlation, wave float64 }{
		{0.02, 0, 0}, {0.02, 0.9, 0.3}, {0.08, 0.5, 0}, {0.16, 0.7, 0.3}, {0.16, 0.95, 1},
	} {
		got := falseFails(runs, c.noise, c.correlation, c.wave, gateFails)
		t.Logf("noise %.0f %%, correlation %v, wave %v: a false FAIL in %.1f %% of the runs", 100*c.noise, c.correlation, c.wave, 100*got)
		if got > DefaultAlpha+1/float64(runs) {
			t.Errorf("noise %+v: a false FAIL in %v of the runs", c, got)
		}
	}
	got := falseFails(runs, 0.08, 0.9, 0.3, mutantFails)
	t.Logf("the mutant, noise 8 %%, correlation 0.9, wave 0.3: in %.1f %%", 100*got)
	if got < 0.5 {
		t.Errorf("the mutant fails falsely in only %v of the runs: this test shows nothing", got)
	}
}

// TestPower: what is slower by 10 or 12 % is found, whatever else is in the run;
// nothing else is named.
func TestPower(t *testing.T) {
	runs := (*simulations + 1) / 2
	for _, c := range []struct {
		noise, effect float64
		least         float64 // share of FAIL
	}{
		{0.02, 0.12, 0.97}, {0.04, 0.12, 0.95}, {0.08, 0.12, 0.9}, {0.02, 0.10, 0.9}, {0.04, 0.10, 0.9}, {0.02, 0.25, 1},
	} {
		found, missed, wrong := 0, 0, 0
		for i := range runs {
			for k, r := range simulated(t, newMachine(uint64(i), c.noise, 0.5, 0.1), uint64(i), 10, c.effect) {
				switch {
				case k >= 10 && r.Verdict == Fail:
					wrong++
				case k < 10 && r.Verdict == Fail:
					found++
				case k < 10 && r.Verdict == Pass:
					missed++
				}
			}
		}
		n := float64(10 * runs)
		t.Logf("noise %.0f %%, slower by %.0f %%: %.1f %% found, %.1f %% passed", 100*c.noise, 100*c.effect, 100*float64(found)/n, 100*float64(missed)/n)
		if float64(found)/n < c.least || float64(missed)/n > 0.05+2/n {
			t.Errorf("%+v: found %d, passed %d of %v", c, found, missed, n)
		}
		if wrong > 0 {
			t.Errorf("%+v: %d others were named", c, wrong)
		}
	}
}

// In half of all link orders, a function is 30 % slower. The sides differ only in which orders those are.
func TestLayoutIsNoRegression(t *testing.T) {
	for _, relink := range []bool{true, false} {
		cfg, s := steady(numbered(100), func(b *Subject, side Side, layout uint64) float64 {
			if coin(layout, b.Bench+sideNames[side], first, 0) {
				return 1.3
			}
			return 1
		})
		cfg.Layouts, cfg.Confirm, cfg.relink = []uint64{1000, 2000}, []uint64{3000, 4000}, relink
		cfg.Rule.Blocks = 60
		if got := Overall(finish(t, cfg, s)); (got == Fail) == relink {
			t.Errorf("with relink %v, the run is a %s", relink, got)
		}
	}
}

func numbered(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint(i))
	}
	return names
}
