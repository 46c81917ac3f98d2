package gate

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
)

const noContention = "contention was not measured: the benchmark runs goroutines in parallel, but had only one CPU"

// addConcurrent marks the concurrent benchmarks of a group, and adds their cases on
// [Options.ContentionCPUs] CPUs.
func (e *Experiment) addConcurrent(ctx context.Context, g *group) error {
	if e.ContentionCPUs == 0 {
		return nil
	}
	// What is unaffordable now stays so, and cannot pass without its second case.
	unfit := func(c *candidate) bool { return c.has(fails) || c.has(unlisted) || !e.affordable(e.blockCost(c)) }
	known := map[string]*candidate{}
	usable := map[string][]*candidate{} // by function
	for _, c := range g.candidates {
		known[c.Bench] = c
		if !unfit(c) {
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

// markConcurrent takes execution traces of one iteration. It halves the set of functions
// while that shows concurrency, and then traces their sub-benchmarks. After a tenth of the
// remaining budget, whatever has not been cleared counts as concurrent.
func (e *Experiment) markConcurrent(ctx context.Context, g *group, usable map[string][]*candidate, unusable []string) {
	file, reserve := filepath.Join(e.sides.Scratch, "trace"), e.Left()/10*9
	runParallel := false // in the last trace
	shows := func(q query) bool {
		runParallel = false
		return slices.ContainsFunc([]Side{B, A}, func(side Side) bool {
			if e.Left() < reserve {
				return true
			}
			_, err := e.runner(side, Benchmark{Package: g.pkg.Path, CPUs: g.target.CPUs}, e.First[0]).pass(ctx, q, e.budget, "-test.trace="+file)
			if err != nil {
				return true
			}
			e.findGoroutines(g.pkg.Path, file)
			if runParallel, err = traceHas(file, "testing.(*B).RunParallel"); runParallel || err != nil {
				return true
			}
			waits, err := traceHas(file, "sync.(*WaitGroup).Wait")
			return waits || err != nil
		})
	}
	compared := func(c *candidate) bool { return c.is(works, works) }
	var search func(functions, others []string)
	search = func(functions, others []string) {
		wanted := slices.ContainsFunc(functions, func(name string) bool { return slices.ContainsFunc(usable[name], compared) })
		if !wanted || !shows(query{bench: g.target.Bench, skip: e.Skip, without: others}) {
			return
		}
		if half := len(functions) / 2; half > 0 {
			search(functions[:half], slices.Concat(others, functions[half:]))
			search(functions[half:], slices.Concat(others, functions[:half]))
			return
		}
		leaves := usable[functions[0]]
		for _, c := range leaves {
			c.concurrent = compared(c)
			if c.concurrent && len(leaves) > 1 && len(leaves) <= mostTraced {
				c.concurrent = shows(query{bench: c.pattern(), skip: c.pattern() + "/^"})
			}
			c.runParallel = c.concurrent && runParallel
		}
	}
	search(slices.Sorted(maps.Keys(usable)), unusable)
}

const goroutinesOnOneCPU = "contention was not measured: its function starts goroutines, but had one CPU; add -cpu 1,2"

// findGoroutines reads the first execution trace of a package, which covers all its benchmarks.
func (e *Experiment) findGoroutines(pkg, file string) {
	f := e.facts(pkg)
	if f.goroutines != nil {
		return
	}
	f.goroutines = map[string]bool{}
	if err := goroutineStarters(file, f.goroutines); err != nil {
		e.note("cannot tell which benchmarks start goroutines (" + err.Error() + "); -cpu 1,2 measures contention in all")
	}
}
