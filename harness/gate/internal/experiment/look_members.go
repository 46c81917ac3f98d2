package experiment

import (
	"math"
	"slices"
	"strings"
	"time"
)

func (c *candidate) changed() bool { return c.compared() && c.exposure != unaffected }

// lookMembers returns the benchmarks of a group's next round. The group needs none when each has agreed once, unless
// the budget is scarce and some have changed.
func (e *Experiment) lookMembers(g *group, total time.Duration, scarce, late bool) []*candidate {
	var all, changed, doubtful []*candidate
	changedAgree := true
	for _, c := range g.candidates {
		most := total / 4 // a costlier benchmark has its blocks as a look
		if c.exposure == unaffected {
			most = total
		}
		if e.candidates[c.Benchmark] != c || c.CPUs != g.target.CPUs || !c.compared() || c.look.leftOut ||
			e.blockCost(c) > most {
			continue
		}
		seen := e.looksWorse(c.Benchmark, nil)
		agrees := seen != notSeen && seen < alwaysWorse
		switch all = append(all, c); {
		case c.changed():
			changed, changedAgree = append(changed, c), changedAgree && agrees
		case seen == farWorse:
			// It will be measured in full. A round without the earlier benchmarks could hide that it depends on them.
		case !agrees:
			doubtful = append(doubtful, c)
		}
	}
	// One benchmark may prepare the data of another, whichever of them has changed. It takes leastPairs rounds of
	// all benchmarks to find that out.
	together := len(changed) > 0 && !e.oversized(g, total)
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

// oversized reports whether the look cannot run all benchmarks of a group leastPairs times.
func (e *Experiment) oversized(g *group, total time.Duration) bool {
	round := g.listTook + 2*time.Duration(len(g.candidates))*e.lookCost()
	return (leastPairs-1)*round > total/2
}

// lookCost estimates the duration of a sample, for which package testing raises the count in steps.
func (e *Experiment) lookCost() time.Duration { return 3 * e.lookLength() }

// lookParts divides the members of a round into whole functions that run in one process. If one side of a large group
// ran long after the other, a change in the machine's speed would make hundreds of unchanged benchmarks look worse.
func (e *Experiment) lookParts(g *group, members []*candidate, total time.Duration) (parts [][]*candidate) {
	size := len(members)
	unchanged := slices.ContainsFunc(members, func(c *candidate) bool { return c.exposure == unaffected })
	if unchanged && e.oversized(g, total) {
		startUp := time.Duration(math.MaxInt64) // of a process; it may take a tenth of a part's time
		for _, c := range members {
			startUp = min(startUp, c.sides[B].cost)
		}
		size = max(leastPart, int(10*startUp/e.lookCost()))
	}
	for len(members) > 0 {
		n := min(size, len(members))
		for n < len(members) && function(members[n].Bench) == function(members[n-1].Bench) {
			n++
		}
		parts, members = append(parts, members[:n]), members[n:]
	}
	return parts
}

const leastPart = 40

// selecting returns a query for the members. It names their functions if it can, because package testing compiles
// each alternative of -test.skip anew for every benchmark.
func (g *group) selecting(members []*candidate) query {
	var functions []string
	for _, c := range members {
		functions = append(functions, function(c.Bench))
	}
	if functions = slices.Compact(functions); len(functions) > leastPart || strings.Contains(g.target.Bench, "/") {
		return query{bench: g.target.Bench, without: g.without(members)}
	}
	named := group{candidates: slices.DeleteFunc(slices.Clone(g.candidates), func(c *candidate) bool {
		return !slices.Contains(functions, function(c.Bench))
	})}
	return query{bench: "^(" + strings.Join(functions, "|") + ")$", without: named.without(members)}
}
