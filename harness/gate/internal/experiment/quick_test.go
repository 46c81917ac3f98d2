package experiment

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// sampled calibrates a benchmark whose one iteration is longer than a slice, and gives it some blocks.
func sampled(t *testing.T, blocks int, seed uint64, sample func(Side) Slice) *Subject {
	b := new(Subject)
	run := func(side Side) sampler {
		return func(int) (measurement, error) { return measurement{Slice: sample(side)}, nil }
	}
	if err := b.calibrate([2]sampler{run(A), run(B)}, time.Millisecond, false); err != nil {
		t.Fatal(err)
	}
	for i := range blocks {
		block := Block{Swapped: coin(seed, "", first, i)}
		for k := range sliceCount {
			block.Slices = append(block.Slices, sample(block.Side(k)))
		}
		b.First = append(b.First, block)
	}
	return b
}

const slowOp = float64(time.Minute)

func TestQuickFails(t *testing.T) {
	for _, c := range []struct {
		work               Slice
		benchmarks, blocks int
		early, final       Verdict
	}{
		{Slice{Nanoseconds: 4 * slowOp}, 1, 1, Undecided, Inconclusive},
		{Slice{Nanoseconds: 4 * slowOp}, 1, 2, Undecided, Fail},
		{Slice{Nanoseconds: 4 * slowOp}, 1, 3, Fail, Fail},
		{Slice{Nanoseconds: 4 * slowOp}, 300, 4, Undecided, Fail},
		{Slice{Nanoseconds: 4 * slowOp}, 300, 5, Fail, Fail},
		{Slice{Nanoseconds: 2.5 * slowOp}, 1, 2, Undecided, Inconclusive},
		{Slice{Nanoseconds: 2.5 * slowOp}, 1, 3, Undecided, Fail},
		{Slice{Nanoseconds: 2.5 * slowOp}, 1, 4, Fail, Fail},
		{Slice{Nanoseconds: 2 * slowOp}, 1, 5, Undecided, Inconclusive},
		{Slice{Nanoseconds: slowOp, Allocs: 1}, 300, 2, Undecided, Inconclusive},
		{Slice{Nanoseconds: slowOp, Allocs: 1}, 300, 3, Undecided, Fail},
	} {
		b := sampled(t, c.blocks, 1, func(side Side) Slice { return [2]Slice{A: {Nanoseconds: slowOp}, B: c.work}[side] })
		if r := defaultRule(c.benchmarks); r.assess(b, 0, false).Verdict != c.early || r.final(b, 0).Verdict != c.final {
			t.Errorf("%+v: %q, and %q at the end", c, r.assess(b, 0, false).Verdict, r.final(b, 0).Verdict)
		}
	}
}

// The sides are equal, and the budget ends as soon as a quick rule applies.
func TestQuickErrorRates(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	mode := 0
	twoSpeeds := func(change float64) func(Side) Slice {
		return func(Side) Slice {
			if rng.Float64() < change {
				mode = 1 - mode
			}
			return Slice{Nanoseconds: slowOp * float64(1+9*mode)}
		}
	}
	for _, c := range []struct {
		name   string
		blocks int
		sample func(Side) Slice
	}{
		{"30 % noise", grossBlocks, func(Side) Slice { return Slice{Nanoseconds: slowOp * math.Exp(0.3*rng.NormFloat64())} }},
		{"half of all processes ten times slower", grossBlocks, twoSpeeds(0.5)},
		{"the same in bursts", grossBlocks, twoSpeeds(0.3)},
		{"two speeds, with one more block", grossBlocks + 1, twoSpeeds(0.5)},
		{"half of all processes allocate", constantBlocks, func(Side) Slice { return Slice{Nanoseconds: slowOp, Allocs: float64(rng.IntN(2))} }},
	} {
		runs, wrong := 500**simulations, 0
		for seed := range runs {
			if defaultRule(1).final(sampled(t, c.blocks, uint64(seed), c.sample), 0).Verdict == Fail {
				wrong++
			}
		}
		if t.Logf("%s: %d of %d FAIL", c.name, wrong, runs); float64(wrong) > DefaultAlpha/5*float64(runs) {
			t.Errorf("%s: too many", c.name)
		}
	}
}

func TestGrossSlowdownNeedsValidBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		blocks int
		base   float64 // in the last block, which is dropped
		want   Verdict
	}{"it does not count": {3, slowOp, Inconclusive}, "it does not contradict": {4, 9 * slowOp, Fail}} {
		times := [2]Slice{A: {Nanoseconds: slowOp}, B: {Nanoseconds: 2.5 * slowOp}}
		b := sampled(t, c.blocks, 1, func(side Side) Slice { return times[side] })
		last := &b.First[c.blocks-1]
		for k := range last.Slices {
			if last.Side(k) == A {
				last.Slices[k] = Slice{Nanoseconds: c.base, Disturbed: "load"}
			}
		}
		if got := defaultRule(1).final(b, 0).Verdict; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestProgressJudgesAllocations(t *testing.T) {
	cfg, s := modelled(1, 0, ample, extraBytes(func(n float64) float64 { return 8 * n }))
	var last Verdict
	s.Subjects[0].Long.Length, cfg.Progress = 0, func(p Progress) { last = p.Report.Verdict }
	if got := finish(t, cfg, s)[0].Verdict; got != Fail || last != Fail {
		t.Errorf("the verdict is %s, and the progress says %s", got, last)
	}
}
