package gate

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"time"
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

// markConcurrent takes execution traces of one iteration. The first usually names the concurrent functions. It halves
// the set of the others while that shows concurrency, and then traces the sub-benchmarks of the concurrent ones. It
// stops after a tenth of the remaining budget, and marks a function as concurrent only if a trace has shown that.
func (e *Experiment) markConcurrent(ctx context.Context, g *group, usable map[string][]*candidate, unusable []string) {
	reserve := e.Left() / 10 * 9
	found := map[string]goroutineUse{}
	var search func(functions, others []string)
	search = func(functions, others []string) {
		if !slices.ContainsFunc(functions, func(name string) bool {
			return slices.ContainsFunc(usable[name], (*candidate).compared)
		}) {
			return
		}
		use, err := e.trace(ctx, g, query{bench: g.target.Bench, skip: e.Skip, without: others}, reserve)
		var named, rest []string
		for _, name := range functions {
			if own := e.facts(g.pkg.Path).goroutines[name]; own.concurrent() {
				named, found[name] = append(named, name), own
			} else {
				rest = append(rest, name)
			}
		}
		switch half := len(functions) / 2; {
		case err == nil && !use.concurrent():
		case len(named) > 0:
			search(rest, slices.Concat(others, named))
		case half > 0:
			search(functions[:half], slices.Concat(others, functions[half:]))
			search(functions[half:], slices.Concat(others, functions[:half]))
		case err == nil:
			found[functions[0]] = use
		default:
			for _, c := range usable[functions[0]] {
				c.untraced = true
			}
		}
	}
	search(slices.Sorted(maps.Keys(usable)), unusable)
	for _, c := range g.candidates {
		use, leaves := found[function(c.Bench)], usable[function(c.Bench)]
		if !use.concurrent() || !c.compared() || !slices.Contains(leaves, c) {
			continue
		}
		if len(leaves) > 1 && len(leaves) <= mostTraced {
			if own, err := e.trace(ctx, g, query{bench: c.pattern(), skip: c.pattern() + "/^"}, reserve); err == nil {
				use = own
			}
		}
		c.concurrent, c.runParallel = use.concurrent(), use.runParallel
	}
}

func (u goroutineUse) concurrent() bool { return u.runParallel || u.waits }

// trace reports whether the query runs goroutines in parallel on either side. It fails once only reserve is left.
func (e *Experiment) trace(ctx context.Context, g *group, q query, reserve time.Duration) (
	use goroutineUse, err error) {
	file := filepath.Join(e.sides.Scratch, "trace")
	for _, side := range []Side{B, A} {
		if e.Left() < reserve {
			return use, errTimeUp
		}
		r := e.runner(side, Benchmark{Package: g.pkg.Path, CPUs: g.target.CPUs}, e.First[0])
		if _, err := r.pass(ctx, q, e.budget, "-test.trace="+file); err != nil {
			return use, err
		}
		e.findGoroutines(g.pkg.Path, file)
		if use.runParallel, err = traceHas(file, runParallelFunc); use.runParallel || err != nil {
			break
		}
		if use.waits, err = traceHas(file, waitFunc); use.waits || err != nil {
			break
		}
	}
	return use, err
}

const notTraced = "tracing failed or ran out of time, so contention may not have been measured; add -cpu 1,2"

const goroutinesOnOneCPU = "contention was not measured: its function starts goroutines, but had one CPU; add -cpu 1,2"

// findGoroutines reads the first execution trace of a package, which covers all its benchmarks.
func (e *Experiment) findGoroutines(pkg, file string) {
	f := e.facts(pkg)
	if f.goroutines != nil {
		return
	}
	f.goroutines = map[string]goroutineUse{}
	if err := readGoroutines(file, f.goroutines); err != nil {
		e.note("cannot tell which benchmarks start goroutines (" + err.Error() + "); -cpu 1,2 measures contention in all")
	}
}
