package experiment

import (
	"cmp"
	"context"
	"path"
	"slices"

	"xidlab/internal/format"
)

// An exposure says how the change can affect a benchmark. Benchmarks with a direct one are measured first.
type exposure int

const (
	direct     exposure = iota // it reaches changed code, or that was not ruled out
	indirect                   // its own code is unchanged, but its data or the initialization may differ
	unaffected                 // all of those are unchanged, so the look can pass it, and a PASS needs no long samples
)

const inFull = "benchmarks with unchanged code are measured in full, because "

// markIdentical finds the packages whose binaries are equal, and whether the sides' data may differ.
func (e *Experiment) markIdentical(ctx context.Context) error {
	if !e.Identity || e.Base == "" {
		return nil
	}
	switch data, err := e.base.ChangedData(ctx); {
	case err != nil:
		return err
	case e.Setup != "":
		e.unequalData = "-setup may give the sides different data"
	case len(data) > 0 && !e.ReadsNoFiles:
		e.unequalData = "they may read a changed file: " + format.First(data, 3)
	}
	sources := e.Dirty > 0 || slices.ContainsFunc(e.base.Changed, func(f string) bool { return path.Ext(f) != ".md" })
	for _, p := range e.sides.Pairs {
		identical, err := e.sides.Equal(ctx, p, e.First[0])
		if err != nil {
			return err
		}
		e.facts(p.Path).identical = identical
		e.facts(p.Path).mayRun = identical && p.Starts && sources && !e.ReadsNoFiles && e.unequalData == ""
	}
	return nil
}

// markUnreached compares the symbols of each package that differs or may run a changed program. That takes a second
// compilation. If the data may differ, it only orders the benchmarks, so it is left out if the budget is ample.
func (e *Experiment) markUnreached(ctx context.Context) error {
	if !e.Identity || e.Base == "" || e.unequalData != "" && e.affordable(2*e.listedRound()) {
		return nil
	}
	var pairs []string
	for _, g := range e.groups {
		pkg, f := g.pkg.Path, e.facts(g.pkg.Path)
		if (e.Reach && !f.identical || f.mayRun) && slices.ContainsFunc(g.candidates, (*candidate).compared) &&
			!slices.Contains(pairs, pkg) {
			pairs = append(pairs, pkg)
		}
	}
	began := e.budget.spent()
	changes, err := e.sides.Changes(ctx, pairs)
	for _, g := range e.groups {
		e.facts(g.pkg.Path).change = changes[g.pkg.Path]
		e.excuse(g)
	}
	e.budget.building.Add(int64(e.budget.spent() - began))
	return err
}

// excuse sets the exposure of a group's candidates.
func (e *Experiment) excuse(g *group) {
	f := e.facts(g.pkg.Path)
	for _, c := range g.candidates {
		itself, initialization := !f.identical || f.mayRun, false
		if f.change != nil {
			itself, initialization = f.change.Reaches(function(c.Bench), e.uncalled(c.Benchmark))
		}
		switch c.exposure = indirect; {
		case itself:
			c.exposure = direct
		case e.unequalData != "":
			e.note(inFull + e.unequalData)
		case initialization:
			e.note(inFull + "an initializer or TestMain reaches the change or can start a process")
		default:
			c.exposure = unaffected
		}
	}
}

func (e *Experiment) uncalled(b Benchmark) []string {
	if e.Uncalled == nil {
		return nil
	}
	return e.Uncalled(b)
}

const (
	contradictsIdentity = "measured in full: its binaries are equal, but its first samples did not agree"
	contradictsReach    = "measured in full: its code is unchanged, but its first samples did not agree"
)

// identicalPair returns the median pair of an unaffected benchmark's look, or nil if the look contradicts the equal
// code. The benchmark may read a file that does not count as data.
func (e *Experiment) identicalPair(c *candidate) *[2]Slice {
	if c.look.failed || e.looksWorse(c.Benchmark, nil) >= clearlyWorse {
		return nil
	}
	if len(c.look.pairs) == 0 {
		return new(c.listed())
	}
	byRatio := func(p, q [2]Slice) int { return cmp.Compare(timeRatio(p), timeRatio(q)) }
	return new(slices.SortedFunc(slices.Values(c.look.pairs), byRatio)[(len(c.look.pairs)-1)/2])
}
