package gate

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const noContention = "contention was not measured: the benchmark had only one CPU"

// addConcurrent marks the concurrent benchmarks of a group, and adds their cases on
// [Options.ContentionCPUs] CPUs.
func (e *Experiment) addConcurrent(ctx context.Context, g *group) error {
	if e.ContentionCPUs == 0 {
		return nil
	}
	// What is unaffordable now stays so, and cannot pass without its second case.
	unfit := func(c *candidate) bool { return c.has(fails) || c.has(unlisted) || !e.affordable(e.blockCost(c)) }
	large := g.listTook > e.Left()/20 // its unchanged benchmarks would leave no time to trace the others
	known := map[string]*candidate{}
	usable := map[string][]*candidate{} // by function
	for _, c := range g.candidates {
		known[c.Bench] = c
		if !unfit(c) && !(large && c.exposure == unaffected) {
			usable[function(c.Bench)] = append(usable[function(c.Bench)], c)
		}
	}
	if len(usable) == 0 {
		return nil
	}
	unusable := g.without(slices.Concat(slices.Collect(maps.Values(usable))...))
	e.markConcurrent(ctx, g, usable, unusable)
	if g.target.CPUs >= e.ContentionCPUs {
		return ctx.Err()
	}
	// Names and skips may depend on the number of CPUs, so the package is listed again.
	t := g.target
	t.CPUs = e.ContentionCPUs
	wider, err := e.listGroup(ctx, t, g.pkg, unusable)
	if err != nil {
		return err
	}
	for _, c := range wider.candidates {
		single := known[c.Bench]
		if single == nil || single.concurrent || single.is(skips, skips) && !c.is(skips, skips) || single.is(works, works) && c.has(fails) {
			c.concurrent, c.runParallel = true, single != nil && single.runParallel
			g.candidates = append(g.candidates, c)
		}
	}
	return nil
}

// mostTraced is the most sub-benchmarks of one function that are traced one by one.
const mostTraced = 16

// markConcurrent takes an execution trace of one iteration of all functions, and then traces the sub-benchmarks of the
// concurrent ones. It stops after a tenth of the remaining budget. A function without a trace counts as concurrent.
func (e *Experiment) markConcurrent(ctx context.Context, g *group, usable map[string][]*candidate, unusable []string) {
	reserve := e.Left() / 10 * 9
	if !slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(usable))...), (*candidate).compared) {
		return
	}
	found, err := e.trace(ctx, g, query{bench: g.target.Bench, skip: e.Skip, without: unusable}, reserve)
	if err != nil {
		e.note("all benchmarks of " + g.pkg.Path + " count as concurrent, because tracing failed or ran out of time; -cpu 1 measures them only on one CPU")
	}
	for _, c := range g.candidates {
		use, leaves := found[function(c.Bench)], usable[function(c.Bench)]
		if !c.compared() || !slices.Contains(leaves, c) {
			continue
		}
		if use.concurrent && len(leaves) > 1 && len(leaves) <= mostTraced {
			if own, err := e.trace(ctx, g, query{bench: c.pattern(), skip: c.pattern() + "/^"}, reserve); err == nil {
				use = own[function(c.Bench)]
			}
		}
		c.concurrent, c.runParallel = use.concurrent || err != nil, use.runParallel
	}
}

// trace returns what each function of the query does on either side. It runs them on two CPUs, because code may start
// no goroutines on one. It fails once only reserve is left.
func (e *Experiment) trace(ctx context.Context, g *group, q query, reserve time.Duration) (map[string]goroutineUse, error) {
	found, file := map[string]goroutineUse{}, filepath.Join(e.sides.Scratch, "trace")
	for _, side := range []Side{B, A} {
		if e.Left() < reserve {
			return found, errTimeUp
		}
		r := e.runner(side, Benchmark{Package: g.pkg.Path, CPUs: max(g.target.CPUs, 2)}, e.First[0])
		if _, err := r.pass(ctx, q, e.budget, "-test.trace="+file); err != nil {
			return found, err
		}
		if err := readGoroutines(file, found); err != nil {
			return found, err
		}
	}
	return found, nil
}

// withContention says if a concurrent benchmark had one CPU. It then passes only if the user has chosen that.
func (e *Experiment) withContention(r Report) Report {
	switch {
	case r.Identical || r.Verdict == Undecided || slices.ContainsFunc(e.Targets, func(t Target) bool { return t.CPUs > 1 }):
	case e.ContentionCPUs == 1 && e.candidate(r.Benchmark).concurrent, e.ContentionCPUs == 0 && e.LacksCPU:
		cause := noContention
		if e.LacksCPU && r.Verdict == Pass {
			r.Verdict, cause = Inconclusive, cause+"; use a machine with two, or accept that with -cpu 1"
		}
		r.causes = append(causesOf(r.Reason, r.causes), cause)
		r.Reason = strings.TrimPrefix(r.Reason+"; "+cause, "; ")
	}
	return r
}
