package gate

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// screened runs a screen on samples that take the given time for each iteration, apart from noise.
func screened(t *testing.T, each time.Duration, limit int, sample func(side Side, i int) Slice) (agree bool, pairs int, err error) {
	t.Helper()
	s := screen{
		rule: defaultRule(1), tolerance: 0.01, slice: 30 * time.Millisecond, share: time.Minute,
		units: func(Slice) map[string]Unit { return map[string]Unit{"q": {Better: Lower}} },
	}
	var run [2]sampler
	for side := range run {
		run[side] = func(n int) (measurement, error) {
			i := len(s.samples[A])
			if i == limit {
				return measurement{}, errTimeUp
			}
			m := measurement{Slice: sample(Side(side), i)}
			m.Metrics = cmp.Or(m.Metrics, "1 q")
			m.Nanoseconds *= float64(each)
			m.wall = time.Duration(m.Nanoseconds * float64(n))
			return m, nil
		}
	}
	agree, err = s.run(run)
	return agree, len(s.samples[A]), err
}

func TestScreen(t *testing.T) {
	same := Slice{Nanoseconds: 1, Bytes: 1024}
	work := func(s Slice, inPairs ...int) func(Side, int) Slice {
		return func(side Side, i int) Slice {
			if side == B && (len(inPairs) == 0 || slices.Contains(inPairs, i)) {
				return s
			}
			return same
		}
	}
	slower := Slice{Nanoseconds: 1.12, Bytes: 1024}
	for _, c := range []struct {
		name   string
		each   time.Duration
		limit  int // of pairs, by the budget
		sample func(Side, int) Slice
		agree  bool
		pairs  int
	}{
		{"equal", time.Microsecond, -1, work(same), true, 6},
		{"equal and slow", time.Second, -1, work(same), true, 2},
		{"equal and rather slow", 30 * time.Millisecond, -1, work(same), true, 4},
		{"noise", time.Microsecond, -1, work(slower, 1, 2), true, 10},
		{"slower", time.Microsecond, -1, work(slower), false, 9},
		{"slower and slow", time.Second, -1, work(slower), false, 7},
		{"slower, but not in the first pair", time.Second, -1, work(slower, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13), false, 14},
		{"much faster", time.Microsecond, -1, work(Slice{Nanoseconds: 0.5, Bytes: 1024}), false, 7},
		{"more bytes", time.Microsecond, -1, work(Slice{Nanoseconds: 1, Bytes: 1100}), false, 7},
		{"fewer bytes", time.Microsecond, -1, work(Slice{Nanoseconds: 1}), false, 7},
		{"tolerated bytes", time.Microsecond, -1, work(Slice{Nanoseconds: 1, Bytes: 1030}), true, 6},
		{"more allocations", time.Second, -1, work(Slice{Nanoseconds: 1, Bytes: 1024, Allocs: 1}), false, 7},
		{"a worse metric", time.Microsecond, -1, work(Slice{Nanoseconds: 1, Bytes: 1024, Metrics: "2 q"}), false, 9},
		{"a lost metric", time.Microsecond, -1, work(Slice{Nanoseconds: 1, Bytes: 1024, Metrics: "1 r"}), false, 9},
		{"no time on either side", 0, -1, work(same), true, 6},
		{"no time, and more bytes", 0, -1, work(Slice{Bytes: 4096}), false, 7},
		{"the budget ends after agreement", time.Microsecond, 2, work(same), true, 2},
		{"the budget ends in a tie", time.Microsecond, 2, work(slower, 1), false, 2},
		{"the budget ends after one pair", time.Second, 1, work(same), false, 1},
	} {
		agree, pairs, err := screened(t, c.each, c.limit, c.sample)
		if agree != c.agree || pairs != c.pairs || (err != nil) != (c.limit == 1) {
			t.Errorf("%s: agree %v after %d pairs (%v); want %v after %d", c.name, agree, pairs, err, c.agree, c.pairs)
		}
	}
}

// Equal sides are hardly ever measured in full, however noisy the samples are, and few slowdowns pass.
func TestScreenErrorRates(t *testing.T) {
	const runs = 200
	rng := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		each            time.Duration
		noise, slowdown float64
		least, most     int // runs that agree
	}{
		{time.Microsecond, 0.04, 0, runs, runs}, {time.Microsecond, 0.02, 0.1, 0, runs / 100}, {time.Microsecond, 0.04, 0.1, 0, runs / 10}, {time.Microsecond, 0.04, 0.15, 0, runs / 100},
		{time.Microsecond, 0.2, 0, runs - runs/50, runs}, {time.Microsecond, 0.1, 0.35, 0, runs / 100}, {time.Microsecond, 0.2, 0.5, 0, runs / 100},
		{time.Second, 0.04, 0, runs, runs}, {time.Second, 0.04, 0.1, 0, runs / 10}, {time.Second, 0.04, 0.35, 0, 0},
	} {
		agreed := 0
		for range runs {
			agree, _, _ := screened(t, c.each, -1, func(side Side, _ int) Slice {
				return Slice{Nanoseconds: (1 + float64(side)*c.slowdown) * math.Exp(c.noise*rng.NormFloat64())}
			})
			if agree {
				agreed++
			}
		}
		if agreed < c.least || agreed > c.most {
			t.Errorf("%+v: %d of %d runs agree", c, agreed, runs)
		}
	}
}

// Long samples check a FAIL of equal binaries, but not a PASS, which identity supports.
func TestLongSamplesOfEqualBinaries(t *testing.T) {
	cfg, s := modelled(1, 0, ample, unchanged, slower)
	s.Subjects[0].equal, s.Subjects[1].equal = true, true
	if r := finish(t, cfg, s); r[0].Verdict != Pass || r[0].Long.N > 0 || r[1].Verdict != Fail || r[1].Long.Status != LongAgreed {
		t.Errorf("%+v", r)
	}
}
