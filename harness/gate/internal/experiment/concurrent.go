package experiment

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const noContention = "contention was not measured: it had only one CPU"

// addConcurrent marks the concurrent benchmarks of a group, and adds their cases on
// [Options.ContentionCPUs] CPUs.
func (e *Experiment) addConcurrent(ctx context.Context, g *group) error {
	if e.ContentionCPUs == 0 {
		return nil
	}
	// What is unaffordable now stays so, and cannot pass without its second case.
	unfit := func(c *candidate) bool { return c.has(fails) || c.has(unlisted) || !e.affordable(e.blockCost(c)) }
	large := g.listTook > e.Left()/20 // its unchanged benchmarks would leave no time for the others
	known := map[string]*candidate{}
	var usable []*candidate
	for _, c := range g.candidates {
		known[c.Bench] = c
		if !unfit(c) && !(large && c.exposure == unaffected) {
			usable = append(usable, c)
		}
	}
	if len(usable) == 0 {
		return nil
	}
	reserve := e.Left() / 10 * 9
	for _, c := range usable {
		if c.compared() && c.exposure != unaffected && e.trace(ctx, c, reserve) != nil {
			c.concurrent = true
			e.note("benchmarks count as concurrent where tracing failed or ran out of time; -cpu 1 measures them only on one CPU")
		}
	}
	if g.target.CPUs >= e.ContentionCPUs {
		return ctx.Err()
	}
	// Names and skips may depend on the number of CPUs, so the package is listed again.
	t := g.target
	t.CPUs = e.ContentionCPUs
	wider, err := e.listGroup(ctx, t, g.pkg, g.without(usable))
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

// trace finds out whether a benchmark is concurrent on either side. It runs alone and for as long as a sample, because
// it may start goroutines only once in a process, or only for many iterations. It gets two CPUs, because code may
// start none on one. trace fails once only reserve is left.
func (e *Experiment) trace(ctx context.Context, c *candidate, reserve time.Duration) error {
	wide, file := *c, filepath.Join(e.sides.Scratch, "trace")
	wide.CPUs = max(c.CPUs, 2)
	for _, side := range []Side{B, A} {
		if e.Left() < reserve {
			return errTimeUp
		}
		r := e.lookRunner(side, []*candidate{&wide}, e.First[0])
		_, err := r.sample(ctx, c.Benchmark, e.Slice.String(), "-test.trace="+file)
		if _, failed := errors.AsType[*failedError](err); failed { // it may be written for few iterations
			_, err = e.runner(side, wide.Benchmark, e.First[0]).sample(ctx, c.Benchmark, iterations(1), "-test.trace="+file)
		}
		if err == nil || err == errNoResult || err == errNoTime { // its name may depend on the CPUs
			err = c.readGoroutines(file)
		}
		if err != nil || c.concurrent {
			return err
		}
	}
	return nil
}

// withContention says if a concurrent benchmark had one CPU. It then passes only if the user has chosen that.
func (e *Experiment) withContention(r Report) Report {
	switch {
	case r.Identical || r.Verdict == Undecided || slices.ContainsFunc(e.Targets, func(t Target) bool { return t.CPUs > 1 }):
	case e.ContentionCPUs == 1 && e.candidate(r.Benchmark).concurrent, e.ContentionCPUs == 0 && e.LacksCPU:
		cause := noContention
		if e.LacksCPU && r.Verdict == Pass {
			r.Verdict, cause = Inconclusive, cause+"; use two, or accept that with -cpu 1"
		}
		r.causes = append(causesOf(r.Reason, r.causes), cause)
		r.Reason = strings.TrimPrefix(r.Reason+"; "+cause, "; ")
	}
	return r
}
