package experiment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/build"
	"xidlab/harness/gate/internal/reach"
	"xidlab/internal/foreign"
)

// A candidate is a benchmark that at least one side has.
type candidate struct {
	Benchmark
	sides       [2]entry
	concurrent  bool         // it runs goroutines in parallel
	runParallel bool         // by testing.B.RunParallel
	opensFiles  bool         // it was not ruled out that it opens a file or starts a process
	opener      reach.Opener // set if only this code keeps it from being unaffected
	exposure    exposure
	look        look
	waits       waitLog
	recent      load // of its samples, with less weight for each older one
	repaired    bool // it fails on the base alone, and counts as new
}

func (c *candidate) is(a, b status) bool { return c.sides[A].status == a && c.sides[B].status == b }
func (c *candidate) has(s status) bool   { return c.sides[A].status == s || c.sides[B].status == s }
func (c *candidate) compared() bool      { return c.is(works, works) }

// A group is the candidates of one target in one package.
type group struct {
	target     Target
	pkg        build.Pair
	candidates []*candidate
	listTook   time.Duration
}

// without returns names for -test.skip that leave the wanted candidates. They only save time, so the
// list may be cut to fit a command line.
func (g *group) without(wanted []*candidate) (names []string) {
	keep := map[string]bool{}
	for _, c := range wanted {
		for name := c.Bench; name != ""; name = parent(name) {
			keep[name] = true
		}
	}
	// A whole function saves more than a sub-benchmark, so those come first.
	room := 20_000 // Windows allows 32,767 characters
	add := func(name string) {
		if !keep[name] && room > 0 {
			names, keep[name] = append(names, name), true
			room -= len(Benchmark{Bench: name}.pattern()) + 1
		}
	}
	var leaves []string
	for _, c := range g.candidates {
		if keep[function(c.Bench)] {
			leaves = append(leaves, c.Bench)
		}
	}
	for _, c := range g.candidates {
		add(function(c.Bench))
	}
	for _, name := range leaves {
		add(name)
	}
	return names
}

// list gives every benchmark of either side its place in the experiment.
func (e *Experiment) list(ctx context.Context) error {
	var groups []*group
	for _, t := range e.Targets {
		for _, p := range e.sides.Pairs {
			g, err := e.listGroup(ctx, t, p, nil)
			if err != nil {
				return err
			}
			groups = append(groups, g)
		}
	}
	if err := e.markUnreached(ctx); err != nil {
		return err
	}
	if err := e.watchInputs(ctx); err != nil {
		return err
	}
	e.advise(e.listedRound())
	e.candidates = map[Benchmark]*candidate{}
	for _, g := range groups {
		if err := e.addConcurrent(ctx, g); err != nil {
			return err
		}
		for _, c := range g.candidates {
			if e.candidates[c.Benchmark] == nil {
				e.candidates[c.Benchmark] = c
				e.place(c)
			}
		}
	}
	if len(e.candidates) == 0 {
		return e.nothingMatches()
	}
	for i, p := range e.sides.Pairs {
		if !slices.ContainsFunc(slices.Concat(e.Benchmarks, e.New), func(b Benchmark) bool { return b.Package == p.Path }) {
			for side, pkg := range p.Sides { // it is not built again, and keeps its number
				e.sides.Pairs[i].Sides[side] = build.Package{Source: pkg.Source}
			}
		}
	}
	return nil
}

// listedRound estimates the duration of one block of each benchmark that needs blocks.
func (e *Experiment) listedRound() (round time.Duration) {
	for _, g := range e.groups {
		for _, c := range g.candidates {
			if c.changed() || c.has(unlisted) {
				round += e.blockCost(c)
			}
		}
	}
	return round
}

func (e *Experiment) nothingMatches() error {
	var patterns []string
	for _, t := range e.Targets {
		patterns = append(patterns, t.Bench)
	}
	return fmt.Errorf("no benchmark present on both sides matches %s: check -pkg, -bench, -skip and -tags",
		strings.Join(slices.Compact(patterns), " or "))
}

// blockCost estimates the duration of a block before calibration.
func (e *Experiment) blockCost(c *candidate) time.Duration {
	a, b := c.sides[A].cost, c.sides[B].cost
	return 2*(cmp.Or(a, b)+cmp.Or(b, a)) + sliceCount*e.Slice
}

// listGroup lists both sides, leaving out some names, and pairs their entries.
func (e *Experiment) listGroup(ctx context.Context, t Target, p build.Pair, without []string) (*group, error) {
	began := e.Now()
	var sides [2]listing
	for _, side := range []Side{B, A} {
		pkg := p.Sides[side]
		functions, err := benchsource.Selected(pkg.Benchmarks, t.Bench, e.Skip)
		switch {
		case pkg.Broken != nil:
			if len(pkg.Benchmarks) == 0 {
				functions = []string{""}
			}
			e.Log.PrintErrors(pkg.Broken)
			failure := &failedError{why: pkg.Broken.Error(), printed: foreign.Of(pkg.Broken)}
			for _, name := range functions {
				sides[side] = append(sides[side], failure.entry(name, fails))
			}
		case side == A && e.Base == "":
			sides[A] = sides[B]
		case len(functions) > 0:
			r := e.runner(side, Benchmark{Package: p.Path, CPUs: t.CPUs}, e.First[0])
			q := query{bench: t.Bench, skip: e.Skip, functions: functions, without: without, units: e.facts(p.Path).units}
			sides[side], err = r.list(ctx, q, e.budget)
		}
		if err != nil {
			return nil, err
		}
	}
	g := &group{target: t, pkg: p, candidates: match(Benchmark{Package: p.Path, CPUs: t.CPUs}, sides)}
	for _, c := range g.candidates {
		for side, x := range c.sides {
			if x.status == fails && p.Sides[side].Broken == nil {
				c.sides[side].reason = e.sides.Trees[side].Name + ": " + x.reason + e.remedy(c.sides[A].status == fails)
			}
		}
	}
	g.listTook = e.Now().Sub(began)
	e.excuse(g)
	e.groups = append(e.groups, g)
	return g, cmp.Or(e.markMissingData(ctx, g), e.markRepairs(ctx, g))
}

// match returns one candidate for each name, with the package and CPUs of b.
func match(b Benchmark, sides [2]listing) (all []*candidate) {
	indexes := [2]index{sides[A].index(), sides[B].index()}
	// A parent that fails or skips is reported by the sub-benchmarks that it covers.
	omit := map[string]bool{}
	for side, own := range sides {
		for _, x := range own {
			if y := indexes[1-side].find(x.name); y.status != absent && y.name != x.name {
				_, both := indexes[side][y.name]
				omit[y.name] = !both
			}
		}
	}
	for _, x := range slices.Concat(sides[A], sides[B]) {
		if !omit[x.name] {
			b.Bench, omit[x.name] = x.name, true
			all = append(all, &candidate{Benchmark: b, sides: [2]entry{indexes[A].find(x.name), indexes[B].find(x.name)}})
		}
	}
	return all
}

// place puts a candidate into exactly one of the experiment's lists.
func (e *Experiment) place(c *candidate) {
	a, b, base := c.sides[A], c.sides[B], e.sides.Trees[A].Name
	report := func(v Verdict, reason string) {
		e.unjudged = append(e.unjudged, Report{Benchmark: c.Benchmark, Verdict: v, Reason: reason})
	}
	e.log(c.String()+" in "+e.sides.Trees[B].Name, b.printed)
	e.log(c.String()+" in "+base, a.printed)
	switch {
	case c.is(works, works):
		e.Benchmarks = append(e.Benchmarks, c.Benchmark)
	case c.is(skips, skips):
		e.Skipped = append(e.Skipped, Skipped{c.Benchmark, b.reason})
	case c.has(unlisted) && !c.has(fails):
		report(Inconclusive, errTimeUp.Error())
	case c.is(skips, absent), b.status == absent && e.AllowRemoved:
		e.Removed = append(e.Removed, c.Benchmark)
	case c.repaired, c.is(absent, skips), c.is(absent, works) && e.AllowNew,
		(c.is(absent, works) || c.is(skips, works)) && e.optional(c.Benchmark):
		e.New = append(e.New, c.Benchmark)
	case c.is(works, absent):
		report(Error, fmt.Sprintf("the benchmark is in %s, but not in the working tree: if it was removed or renamed, add -allow-removed", base))
	case c.is(fails, absent):
		report(Error, a.reason+"; if it was removed, add -allow-removed")
	case c.is(fails, fails):
		report(Error, fmt.Sprintf("%s (both sides fail, with -cpu %d)", b.reason, c.CPUs))
	case b.status == fails:
		report(Error, b.reason)
	case a.status == fails:
		report(Error, a.reason)
	case a.status == absent:
		report(Error, fmt.Sprintf("the benchmark is in the working tree, but not in %s: if it is new, add -allow-new", base))
	case a.status == skips:
		report(Error, fmt.Sprintf("the benchmark is skipped at run time in %s, but not in the working tree (%s): if the base lacks files that git ignores, create them with -setup%s", base, cmp.Or(a.reason, "no reason given"), skipHint))
	default:
		report(Error, fmt.Sprintf("the benchmark is skipped at run time in the working tree, but not in %s (%s)%s", base, cmp.Or(b.reason, "no reason given"), skipHint))
	}
}
