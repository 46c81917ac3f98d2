package experiment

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
	pairs       [][2]Slice
	leftOut     bool     // it takes part in no further round
	failed      bool     // on either side, and not by a timeout
	dependentIn []string // the units in which it is worse only after the earlier benchmarks
}

func (l look) dependent() bool { return len(l.dependentIn) > 0 }

const looksPerSlice = 10 // the samples of a look are that much shorter than those of a block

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

// looked returns the x of each pair of b's look, and whether the working tree was worse in all of them.
func (e *Experiment) looked(b Benchmark) (xs []float64, everyPair bool) {
	pairs := e.pairs(e.candidate(b))
	everyPair = len(pairs) > 0
	for _, p := range pairs {
		xs = append(xs, math.Log(timeRatio(p)))
		everyPair = everyPair && len(e.worseUnits(b, [][2]Slice{p}, 2*e.Rule.Threshold)) > 0
	}
	return xs, everyPair
}

// lookAtAll takes up to leastBlocks rounds in about a third of the remaining budget. The second half of that time
// belongs to the unaffected benchmarks. They get it even if a round has overrun, because blocks would cost far more.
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
	if members[0].exposure == unaffected && e.facts(g.pkg.Path).identical {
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
