package gate

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
)

const noContention = "contention was not measured: it runs goroutines in parallel, and had one CPU"

// addConcurrent marks the concurrent benchmarks of a group, and adds their cases on
// [Options.ContentionCPUs] CPUs.
func (e *Experiment) addConcurrent(ctx context.Context, g *group) error {
	if e.ContentionCPUs == 0 {
		return nil
	}
	var usable []*candidate
	var unusable []string
	known := map[string]*candidate{}
	for _, c := range g.candidates {
		known[c.Bench] = c
		// What is unaffordable now stays so, and cannot pass without its second case.
		if c.has(fails) || c.has(unlisted) || !e.affordable(e.blockCost(c)) {
			unusable = append(unusable, c.Bench, c.sides[A].name, c.sides[B].name)
		} else {
			usable = append(usable, c)
		}
	}
	if len(usable) == 0 {
		return nil
	}
	unusable = slices.DeleteFunc(slices.Compact(unusable), func(name string) bool {
		return slices.ContainsFunc(usable, func(c *candidate) bool { return within(c.Bench, name) })
	})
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
			c.concurrent = true
			g.candidates = append(g.candidates, c)
		}
	}
	return nil
}

// markConcurrent takes an execution trace of one iteration: first of the whole package,
// and of each benchmark only if that shows concurrency.
func (e *Experiment) markConcurrent(ctx context.Context, g *group, usable []*candidate, unusable []string) {
	file := filepath.Join(e.bin(), "trace")
	for _, side := range []Side{B, A} {
		open := slices.DeleteFunc(slices.Clone(usable), func(c *candidate) bool { return c.concurrent || !c.is(works, works) })
		if len(open) == 0 {
			return
		}
		_, err := e.runner(side, open[0].Benchmark, e.First[0]).pass(ctx, query{bench: g.target.Bench, skip: e.Skip, without: unusable}, e.budget, "-test.trace="+file)
		if err == nil && !showsConcurrency(file) {
			continue
		}
		for _, c := range open {
			if e.affordable(e.blockCost(c)) {
				_, err := e.runner(side, c.Benchmark, e.First[0]).sample(ctx, c.Benchmark, iterations(1), "-test.trace="+file)
				c.concurrent = err != nil && err != errNoTime || showsConcurrency(file)
			}
		}
	}
}

// showsConcurrency reports whether a stack in the execution trace has RunParallel or a wait
// for a WaitGroup. Every version of the format stores function names as plain text. An
// unreadable trace counts as concurrent, which costs only time.
func showsConcurrency(file string) bool {
	f, err := os.Open(file)
	if err != nil {
		return true
	}
	defer f.Close()
	const chunk, overlap = 64 << 10, 64
	for r := bufio.NewReaderSize(f, chunk); ; {
		data, err := r.Peek(chunk)
		if bytes.Contains(data, []byte("testing.(*B).RunParallel")) || bytes.Contains(data, []byte("sync.(*WaitGroup).Wait")) {
			return true
		}
		if err != nil {
			return err != io.EOF
		}
		_, _ = r.Discard(chunk - overlap) // these bytes are buffered
	}
}
