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
	limit := &budget{total: max(e.Left()/3, 1), began: e.Now(), now: e.Now}
	for round, late := 0, false; round < leastBlocks; round++ {
		if !late && limit.spent() > limit.total/2 {
			late, limit = true, &budget{total: max(limit.spent()+e.Left()/5, 1), began: limit.began, now: e.Now}
		}
		for _, changed := range []bool{true, false} {
			for _, g := range e.groups {
				if slices.ContainsFunc(g.candidates, (*candidate).changed) != changed || limit.left() <= 0 {
					continue
				}
				if err := e.lookAt(ctx, g, e.lookMembers(g, limit.total, scarce, late), round, limit); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (c *candidate) changed() bool { return c.compared() && !c.excused }

// lookMembers returns the benchmarks of a group's next round. The group needs none when each has agreed once, unless
// the budget is scarce and some have changed.
func (e *Experiment) lookMembers(g *group, total time.Duration, scarce, late bool) []*candidate {
	var all, changed, doubtful []*candidate
	changedAgree := true
	for _, c := range g.candidates {
		most := total / 4 // a costlier benchmark has its blocks as a look
		if c.excused {
			most = total
		}
		if e.candidates[c.Benchmark] != c || c.CPUs != g.target.CPUs || !c.compared() || c.look.leftOut ||
			e.blockCost(c) > most {
			continue
		}
		xs, worse := e.looked(c.Benchmark)
		agrees := len(xs) > 0 && !worse
		switch all = append(all, c); {
		case !c.excused:
			changed, changedAgree = append(changed, c), changedAgree && agrees
		case len(xs) >= leastPairs && slices.Min(xs) > math.Log1p(beyondNoise):
			// It will be measured in full. A round without the earlier benchmarks could hide that it depends on them.
		case !agrees:
			doubtful = append(doubtful, c)
		}
	}
	// One benchmark may prepare the data of another, whichever of them has changed. It takes leastPairs rounds of
	// all benchmarks to find that out.
	together := len(changed) > 0 && (leastPairs-1)*g.lookTook <= total/2
	switch {
	case late:
		return doubtful
	case together && (!changedAgree || len(doubtful) > 0):
		return all
	case !changedAgree || scarce:
		return append(changed, doubtful...)
	}
	return doubtful
}

// lookAt adds one pair of samples to some benchmarks of a group.
func (e *Experiment) lookAt(ctx context.Context, g *group, members []*candidate, round int, limit *budget) error {
	if len(members) == 0 {
		return nil
	}
	layout := e.First[round%len(e.First)]
	if members[0].excused && e.facts(g.pkg.Path).identical {
		layout = e.First[0]
	}
	if err := e.link(ctx, g.pkg.Path, layout); err != nil {
		return err
	}
	began := e.Now()
	var found [2]index
	for i := range found {
		side := Side((i + round) % 2)
		q := query{bench: g.target.Bench, skip: e.Skip, without: g.without(members), length: e.lookLength()}
		entries, err := e.lookRunner(side, members, layout).list(ctx, q, limit)
		if err != nil {
			return err
		}
		found[side] = entries.index()
	}
	if round == 0 {
		g.lookTook = e.Now().Sub(began)
	}
	for _, c := range members {
		a, b := found[A].find(c.Bench), found[B].find(c.Bench)
		c.look.failed = a.status == fails && !a.hung || b.status == fails && !b.hung
		if c.look.leftOut = a.status != works || b.status != works; !c.look.leftOut {
			c.look.pairs = append(c.look.pairs, [2]Slice{a.sample, b.sample})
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
