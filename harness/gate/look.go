package gate

import (
	"context"
	"math"
	"slices"
	"time"
)

// A look is the first, brief measurement of a benchmark. In each round, one process of each side runs
// all benchmarks of a package in the order of go test, so a sample costs no process and no
// calibration. A look never causes a FAIL. It orders the measurements, limits the slowdown of an
// undecided benchmark, checks unchanged code, and finds benchmarks that depend on earlier ones.
type look struct {
	pairs     [][2]Slice
	leftOut   bool // it takes part in no further round
	failed    bool // on either side, and not by a timeout
	dependent bool // it is worse only after the earlier benchmarks
}

const (
	looksPerSlice = 10  // the samples of a look are that much shorter than those of a block
	leastPairs    = 3   // fewer are often all worse by chance
	beyondNoise   = 0.5 // a slowdown that a single pair rarely shows by chance
)

// pairs returns the samples of c's look. Without any, those of the listing serve if they are long
// or far apart.
func (e *Experiment) pairs(c *candidate) [][2]Slice {
	if len(c.look.pairs) == 0 && (c.sides[B].sample.Nanoseconds >= float64(e.Slice) || timeRatio(c.listed()) >= grossSlowdown) {
		return [][2]Slice{c.listed()}
	}
	return c.look.pairs
}

func (c *candidate) listed() [2]Slice { return [2]Slice{c.sides[A].sample, c.sides[B].sample} }

// timeRatio takes two samples without a time as equal.
func timeRatio(p [2]Slice) float64 {
	return max(p[B].Nanoseconds, leastNanos) / max(p[A].Nanoseconds, leastNanos)
}

// worse reports whether the second sample allocates more than the first, or exceeds a limit in the
// time or in a judged metric.
func (e *Experiment) worse(b Benchmark, p [2]Slice, limit float64) bool {
	for name, unit := range e.judgedUnits(b, p[A]) {
		if value, reported := p[B].custom()[name]; !reported || unit.worsening(p[A].custom()[name], value) > 1+limit {
			return true
		}
	}
	return timeRatio(p) > 1+limit || allocatesMore([2][]Slice{{p[A]}, {p[B]}}, e.AllocTolerance)
}

// looked returns the x of each pair of b's look, and whether the working tree was worse in all of them.
func (e *Experiment) looked(b Benchmark) (xs []float64, alwaysWorse bool) {
	pairs := e.pairs(e.candidate(b))
	alwaysWorse = len(pairs) > 0
	for _, p := range pairs {
		xs, alwaysWorse = append(xs, math.Log(timeRatio(p))), alwaysWorse && e.worse(b, p, 2*e.Rule.Threshold)
	}
	return xs, alwaysWorse
}

// lookAtAll takes up to leastBlocks rounds in about a third of the remaining budget. The second half of that time
// belongs to the excused benchmarks. They get it even if a round has overrun, because blocks would cost far more.
func (e *Experiment) lookAtAll(ctx context.Context, scarce bool) error {
	total := max(e.Left()/3, 1)
	limit := &budget{total: total, began: e.Now(), now: e.Now}
	for round, late := 0, false; round < leastBlocks; round++ {
		if !late && limit.spent() > total/2 {
			late, limit = true, &budget{total: max(limit.spent()+e.Left()/5, 1), began: limit.began, now: e.Now}
		}
		for _, changed := range []bool{true, false} {
			for _, g := range e.groups {
				if slices.ContainsFunc(g.candidates, (*candidate).changed) != changed {
					continue
				}
				for _, part := range e.lookParts(g, e.lookMembers(g, total, scarce, late), total) {
					if err := e.lookAt(ctx, g, part, round, limit); err != nil {
						return err
					}
				}
			}
		}
	}
	return nil
}

// lookAt adds one pair of samples to some benchmarks of a group.
func (e *Experiment) lookAt(ctx context.Context, g *group, members []*candidate, round int, limit *budget) error {
	if limit.left() <= 0 {
		return nil
	}
	layout := e.First[round%len(e.First)]
	if members[0].excused && e.facts(g.pkg.Path).identical {
		layout = e.First[0]
	}
	if err := e.link(ctx, g.pkg.Path, layout); err != nil {
		return err
	}
	q := g.selecting(members)
	q.skip, q.length = e.Skip, e.lookLength()
	var found [2]index
	for i := range found {
		side := Side((i + round) % 2)
		entries, err := e.lookRunner(side, members, layout).list(ctx, q, limit)
		if err != nil {
			return err
		}
		found[side] = entries.index()
	}
	for _, c := range members {
		a, b := found[A].find(c.Bench), found[B].find(c.Bench)
		c.look.failed = a.status == fails && !a.hung || b.status == fails && !b.hung
		if a.status == works && b.status == works {
			c.look.pairs = append(c.look.pairs, [2]Slice{a.sample, b.sample})
		} else { // one that only lacked the time may get more
			c.look.leftOut = a.status == fails || b.status == fails || limit.left() > 0
		}
	}
	return nil
}

func (e *Experiment) lookLength() time.Duration { return max(e.Slice/looksPerSlice, 1) }

// lookRunner has a short timeout, because a benchmark that stops its timer may run for any length of time.
func (e *Experiment) lookRunner(side Side, members []*candidate, layout uint64) runner {
	r, slowest := e.runner(side, members[0].Benchmark, layout), time.Duration(0)
	for _, c := range members {
		slowest = max(slowest, e.blockCost(c))
	}
	r.timeout = min(r.timeout, watchEvery+2*slowest)
	return r
}

// markDependent runs a benchmark alone whose look was always worse. If it is much better then, earlier
// benchmarks prepare its data, and its blocks miss the slowdown.
func (e *Experiment) markDependent(ctx context.Context, c *candidate) {
	_, worse := e.looked(c.Benchmark)
	c.look.dependent = worse && len(c.look.pairs) >= leastPairs
	for i := 0; i < leastPairs && c.look.dependent; i++ {
		alone, err := e.lookRunner(B, []*candidate{c}, e.First[0]).sample(ctx, c.Benchmark, e.lookLength().String())
		c.look.dependent = err == nil && !slices.ContainsFunc(c.look.pairs, func(p [2]Slice) bool {
			return !e.worse(c.Benchmark, [2]Slice{alone.Slice, p[B]}, beyondNoise)
		})
	}
}
