package experiment

import (
	"cmp"
	"context"
	"slices"

	"xidlab/harness/gate/internal/build"
	"xidlab/harness/gate/internal/reach"
)

// An exposure says how the change can affect a benchmark. Benchmarks with a direct one are measured first.
type exposure int

const (
	direct     exposure = iota // it reaches changed code, or that was not ruled out
	indirect                   // its own code is unchanged, but its data or the initialization may differ
	unaffected                 // all of those are unchanged, so the look can pass it, and a PASS needs no long samples
)

const inFull = "benchmarks with unchanged code are measured in full, because "

// markIdentical finds the packages whose binaries are equal.
func (e *Experiment) markIdentical(ctx context.Context) error {
	if e.Base == "" {
		return nil
	}
	for _, p := range e.sides.Pairs {
		e.facts(p.Path).access = p.Access
		if !e.Identity {
			continue
		}
		identical, err := e.sides.Equal(ctx, p, e.First[0])
		if err != nil {
			return err
		}
		e.facts(p.Path).identical = identical
	}
	return nil
}

// inFullBecause returns why no benchmark of a package can pass as unchanged, or "".
func (e *Experiment) inFullBecause(pkg string) string {
	switch {
	case e.Setup != "":
		return "-setup may give the sides different data"
	case e.facts(pkg).access == build.HiddenAccess:
		return "code that the gate cannot read may open a file: C, the command of -exec, or a new standard package"
	}
	return ""
}

// markUnreached compares the symbols of each package that differs or can open a file. That takes a second compilation.
// If all benchmarks of the package are measured anyway, it only orders them, so it is left out if the budget is ample.
func (e *Experiment) markUnreached(ctx context.Context) error {
	if !e.Identity || e.Base == "" {
		return nil
	}
	ample := e.affordable(2 * e.listedRound())
	var pairs []string
	for _, g := range e.groups {
		pkg, f := g.pkg.Path, e.facts(g.pkg.Path)
		switch {
		case !slices.ContainsFunc(g.candidates, (*candidate).compared) || slices.Contains(pairs, pkg):
		case e.inFullBecause(pkg) != "" && (ample || f.identical):
			if f.access == build.HiddenAccess { // without the symbols, excuse finds no unchanged code to give a reason for
				e.note(inFull + e.inFullBecause(pkg))
			}
		case e.Reach && !f.identical, f.identical && f.access == build.VisibleAccess:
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
	f, obstacle := e.facts(g.pkg.Path), e.inFullBecause(g.pkg.Path)
	for _, c := range g.candidates {
		itself, initialization, opener := !f.identical, false, reach.Opener{}
		c.opensFiles = f.access != build.NoAccess
		if f.change != nil {
			itself, initialization = f.change.Reaches(function(c.Bench), e.uncalled(c.Benchmark))
		}
		if f.change != nil && f.access == build.VisibleAccess {
			opener = f.change.Opener(function(c.Bench))
			c.opensFiles = opener.Function != ""
		}
		c.exposure = indirect
		switch {
		case itself:
			c.exposure = direct
		case obstacle != "":
			e.note(inFull + obstacle)
		case initialization:
			e.note(inFull + "an initializer or TestMain reaches the change or can start a process")
		case c.opensFiles:
			c.opener = opener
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
// code. An earlier benchmark may have prepared its data.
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
