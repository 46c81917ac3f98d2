package experiment

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testtext"
)

// A model returns the sample of n iterations. An ordinary one takes a microsecond.
type model func(side Side, n float64) Slice

// extra adds nanoseconds to each process of the working tree.
func extra(nanos func(n float64) float64) model {
	return func(side Side, n float64) Slice { return Slice{Nanoseconds: 1000 + float64(side)*nanos(n)/n} }
}

func extraBytes(bytes func(n float64) float64) model {
	return func(side Side, n float64) Slice {
		return Slice{Nanoseconds: 1000, Bytes: math.Floor(float64(side) * bytes(n) / n)}
	}
}

var (
	unchanged    = extra(func(float64) float64 { return 0 })
	slower       = extra(func(n float64) float64 { return 300 * n })
	periodicWork = extra(func(n float64) float64 { return math.Floor(n/250_000) * 100e6 })
	lazyTable    = extra(func(float64) float64 { return 9e6 })
)

// modelled is a run with long samples, on a clock that only the samples advance.
func modelled(seed uint64, noise float64, budget time.Duration, models ...model) (*Config, *State) {
	m, s, byName := newMachine(seed, noise, 0.5, 0), &State{Schema: StateSchema}, map[string]model{}
	var now time.Time
	for i := range models {
		b := &Subject{Benchmark: Benchmark{"p", fmt.Sprint("Benchmark", i), 1}, Iterations: 30_000, Cost: 120 * time.Millisecond, Long: LongSamples{Length: time.Second}}
		s.Subjects, byName[b.Bench] = append(s.Subjects, b), models[i]
	}
	run := func(b *Subject, side Side) sampler {
		return func(n int) (measurement, error) {
			sample := byName[b.Bench](side, float64(n))
			sample.Nanoseconds *= m.slice(0)
			wall := time.Duration(sample.Nanoseconds * float64(n))
			now = now.Add(wall)
			return measurement{sample, footprint{wall: wall}}, nil
		}
	}
	slice := func(m measurement, err error) (Slice, error) { return m.Slice, err }
	return &Config{
		Rule: defaultRule(len(models)), Seed: seed, Budget: budget, Layouts: []uint64{1}, Confirm: []uint64{2},
		Now: func() time.Time { return now },
		Slice: func(_ context.Context, b *Subject, side Side, _ uint64) (Slice, error) {
			return slice(run(b, side)(b.Iterations))
		},
		longSlice: func(_ context.Context, b *Subject, side Side, _ uint64) (Slice, error) {
			return slice(run(b, side)(b.Long.Iterations))
		},
		calibrateLong: func(_ context.Context, b *Subject) error { return b.calibrateLong([2]sampler{run(b, A), run(b, B)}) },
	}, s
}

func finish(t *testing.T, cfg *Config, s *State) (all []Report) {
	t.Helper()
	if err := Run(t.Context(), cfg, s); err != nil {
		t.Fatal(err)
	}
	for _, b := range s.Subjects {
		all = append(all, cfg.Rule.final(b, 0))
	}
	return all
}

func TestLongSamples(t *testing.T) {
	lateBytes := extraBytes(func(n float64) float64 { return 8 * max(n-100_000, 0) })
	lateGross := extra(func(n float64) float64 { return 2500 * n * min(math.Floor(n/500_000), 1) })
	for name, c := range map[string]struct {
		model  model
		budget time.Duration
		want   string // verdict, status, long blocks and remarks
	}{
		"unchanged":            {unchanged, ample, `PASS agreed 3 $`},
		"slower":               {slower, ample, `FAIL agreed 3 30.0 % slower, confirmed`},
		"one block":            {unchanged, 7 * time.Second, `PASS agreed 1 $`},
		"periodic":             {periodicWork, ample, `FAIL decided 11 long samples decide: \+40.0 % \(short samples: \+0.0 %\)`},
		"periodic, two blocks": {periodicWork, 12 * time.Second, `INCONCLUSIVE disputed 2 long samples disagree`},
		"periodic, no room":    {periodicWork, 4 * time.Second, `PASS unchecked 0 short samples only: no time`},
		"late and gross":       {lateGross, ample, `FAIL decided 4 long samples decide: \+250.0 %`},
		"gross, three blocks":  {lateGross, 32 * time.Second, `FAIL decided 3`},
		"gross, two blocks":    {lateGross, 22 * time.Second, `INCONCLUSIVE disputed 2`},
		"one-time":             {lazyTable, ample, `PASS decided 7 long samples decide: \+0.9 % \(short samples: \+30.0 %\)`},
		"one-time, two blocks": {lazyTable, 12 * time.Second, `INCONCLUSIVE disputed 2`},
		"one-time, no room":    {lazyTable, 4 * time.Second, `FAIL unchecked 0 30.0 % slower.*short samples only`},
		"pooled buffer":        {extraBytes(func(float64) float64 { return 64 << 10 }), ample, `PASS decided 3 .* 0 → 0 B/op \(short samples: 0 → 2 B/op\)`},
		"more bytes":           {extraBytes(func(n float64) float64 { return 8 * n }), ample, `FAIL agreed 1 0 → 8 B/op$`},
		"late bytes":           {lateBytes, ample, `FAIL decided 7 long samples decide: 0 → 7 B/op`},
		"late bytes, too few":  {lateBytes, 20 * time.Second, `INCONCLUSIVE disputed 4`},
		"long already":         {func(Side, float64) Slice { return Slice{Nanoseconds: 50_000} }, ample, `PASS agreed 0 $`},
		"disturbed": {func(_ Side, n float64) Slice {
			return Slice{Nanoseconds: 1000, Disturbed: strings.Repeat("x", int(n/500_000))}
		}, time.Minute, `PASS unchecked 0 short samples only: external load`},
	} {
		t.Run(name, func(t *testing.T) {
			cfg, s := modelled(1, 0, c.budget, c.model)
			r := finish(t, cfg, s)[0]
			testtext.Matches(t, fmt.Sprintf("%s %s %d %s", r.Verdict, r.Long.Status, r.Long.N, r.words()), "^"+c.want)
			if s.Spent > c.budget || r.Verdict == Pass && len(r.Exact) > 0 {
				t.Errorf("took %v; allocations %v", s.Spent, r.Exact)
			}
		})
	}
}

func TestLongBlocksGoWhereTheyMatter(t *testing.T) {
	cfg, s := modelled(1, 0, 10*time.Second, unchanged, unchanged, lazyTable)
	if got := finish(t, cfg, s); got[2].Long.Status != LongDisputed {
		t.Errorf("the only long block did not check the FAIL: %v", got)
	}
	cfg, s = modelled(1, 0, 34*time.Second, lazyTable, periodicWork)
	if got := finish(t, cfg, s); got[1].Verdict == Pass {
		t.Errorf("one disagreement took the time of the other check: %v", got)
	}
	cfg, s = modelled(1, 0, 85*time.Second, unchanged, unchanged, unchanged, periodicWork)
	if got := finish(t, cfg, s); got[3].Verdict != Fail {
		t.Errorf("agreeing benchmarks took the time of the disputed one: %v", got)
	}
}

func TestLongBlockAheadOfShortOnes(t *testing.T) {
	for name, c := range map[string]struct {
		budget   time.Duration
		other    Verdict
		accepted []string
		want     int
	}{
		"only FAIL":               {time.Minute, Pass, nil, 1},
		"small budget":            {25 * time.Second, Pass, nil, -1},
		"beside a FAIL":           {time.Minute, Fail, nil, -1},
		"beside an accepted FAIL": {time.Minute, Fail, []string{"0"}, 1},
		"accepted itself":         {time.Minute, Pass, []string{"1"}, -1},
	} {
		cfg, s := modelled(1, 0, c.budget, slower, slower)
		cfg.accepted = c.accepted
		reports := []Report{{Benchmark: s.Subjects[0].Benchmark, Verdict: c.other}, {needs: needs{long: uncheckedFail}}}
		if got := cfg.dueLong(s.Subjects, reports, c.budget, true); got != c.want {
			t.Errorf("%s: subject %d, want %d", name, got, c.want)
		}
	}
}

func TestLongErrorRates(t *testing.T) {
	tenPercent := extra(func(n float64) float64 { return math.Floor(n/50_000) * 5.3e6 })
	for name, c := range map[string]struct {
		model       model
		wrong       Verdict
		most, noise float64
	}{
		"unchanged":       {unchanged, Fail, mostFalse, 0.05},
		"one-time":        {lazyTable, Fail, mostFalse, 0.05},
		"periodic":        {tenPercent, Pass, mostLost, 0.05},
		"large one-time":  {extra(func(float64) float64 { return 200e6 }), Fail, mostFalse, 0.05},
		"that and 12 %":   {extra(func(n float64) float64 { return 200e6 + 120*n }), Pass, mostLost, 0.05},
		"one-time, noisy": {extra(func(float64) float64 { return 6e6 }), Fail, mostFalse, 0.12},
		"periodic, noisy": {extra(func(n float64) float64 { return math.Floor(n/60_000) * 7.2e6 }), Pass, mostLost, 0.12},
	} {
		runs, wrong := 10**simulations, 0
		for seed := range runs {
			cfg, s := modelled(uint64(seed), c.noise, 5*time.Minute, c.model)
			if finish(t, cfg, s)[0].Verdict == c.wrong {
				wrong++
			}
		}
		if t.Logf("%s: %d of %d runs %s", name, wrong, runs, c.wrong); float64(wrong) > c.most*float64(runs) {
			t.Errorf("%s: too many", name)
		}
	}
}

func TestAlphaIsSharedAmongTests(t *testing.T) {
	r := Rule{Threshold: 0.05, Alpha: 0.01, Benchmarks: 1, Blocks: 10}
	if got := r.perTest(2, true); got.FailAt() != 600 || got.Check() != nil || r.perTest(0, false) != r {
		t.Errorf("%+v", got)
	}
}

func TestLongBlocksResume(t *testing.T) {
	cfg, whole := modelled(1, 0, ample, periodicWork)
	want := finish(t, cfg, whole)
	cfg, s := modelled(1, 0, 20*time.Second, periodicWork)
	file := filepath.Join(t.TempDir(), "state")
	finish(t, cfg, s)
	if err := s.Save(file); err != nil {
		t.Fatal(err)
	}
	loaded, err := LoadState(file)
	if cfg.Budget = ample; err != nil || !reflect.DeepEqual(loaded, s) || !reflect.DeepEqual(finish(t, cfg, loaded), want) {
		t.Errorf("%+v, %v", loaded, err)
	}
}

func TestLongCalibration(t *testing.T) {
	for name, c := range map[string]struct {
		model   model
		untimed time.Duration // per iteration
		want    float64
	}{
		"linear":      {unchanged, 0, 1e6},
		"much slower": {extra(func(n float64) float64 { return 9000 * n }), 0, 2e5},
		"set-up":      {func(_ Side, n float64) Slice { return Slice{Nanoseconds: 500 + 15e6/n} }, 0, 1.97e6},
		"quadratic":   {func(_ Side, n float64) Slice { return Slice{Nanoseconds: n / 30} }, 0, 173_000},
		"StopTimer":   {unchanged, 8 * time.Microsecond, 5e5},
	} {
		const n = 30_000
		var run [2]sampler
		b := &Subject{Iterations: n, Long: LongSamples{Length: time.Second}}
		for side := range run {
			run[side] = func(n int) (measurement, error) {
				s := c.model(Side(side), float64(n))
				return measurement{s, footprint{wall: time.Duration(n) * (c.untimed + time.Duration(s.Nanoseconds))}}, nil
			}
			s, _ := run[side](n)
			b.Cost += 2 * s.wall
		}
		b.First = []Block{{Slices: []Slice{c.model(A, n), c.model(B, n), c.model(B, n), c.model(A, n)}}}
		if err := b.calibrateLong(run); err != nil || math.Abs(float64(b.Long.Iterations)/c.want-1) > 0.01 {
			t.Errorf("%s: %d iterations, want %v; %v", name, b.Long.Iterations, c.want, err)
		}
	}
}

func TestLongDisturbance(t *testing.T) {
	b := &Subject{Benchmark: Benchmark{CPUs: 1}, Cost: 100 * time.Millisecond, Long: LongSamples{Cost: 4 * time.Second}, Usual: Usual{time.Millisecond, Unknown}}
	for _, c := range []struct {
		waited, external time.Duration // in ms
		dropped          bool
	}{{300, 300, true}, {300, 20, false}, {60, 300, false}} {
		used := footprint{Usage: Usage{RunDelay: c.waited * time.Millisecond, CoRun: Unknown}, load: load{time.Second, c.external * time.Millisecond, 1}}
		if why := b.longDisturbance(used); (why != "") != c.dropped {
			t.Errorf("%+v: %q", c, why)
		}
	}
}
