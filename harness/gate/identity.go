package gate

import (
	"context"
	"slices"

	"xidlab/internal/format"
)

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
	for _, p := range e.sides.Pairs {
		identical, err := e.sides.Equal(ctx, p, e.First[0])
		if err != nil {
			return err
		}
		if e.facts(p.Path).identical = identical; identical && e.unequalData != "" {
			e.note("equal binaries are measured in full, because " + e.unequalData)
		}
	}
	return nil
}

// markUnreached compares the symbols of the other packages, which takes a second compilation. If the data may differ,
// that only orders the benchmarks, so it is left out when the budget is enough for all.
func (e *Experiment) markUnreached(ctx context.Context) error {
	if !e.Reach || !e.Identity || e.Base == "" || e.unequalData != "" && e.affordable(2*e.listedRound()) {
		return nil
	}
	var pairs []string
	for _, g := range e.groups {
		pkg := g.pkg.Path
		if !e.facts(pkg).identical && slices.ContainsFunc(g.candidates, (*candidate).compared) &&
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

// excuse marks the candidates of a group whose code is unchanged.
func (e *Experiment) excuse(g *group) {
	const inFull = "benchmarks with unchanged code are measured in full, because "
	f := e.facts(g.pkg.Path)
	for _, c := range g.candidates {
		if f.change == nil {
			c.unreached, c.excused = f.identical && e.Reach, f.identical && e.unequalData == ""
			continue
		}
		var uncalled []string
		if e.Uncalled != nil {
			uncalled = e.Uncalled(c.Benchmark)
		}
		itself, initialization := f.change.Reaches(function(c.Bench), uncalled)
		switch c.unreached = !itself; {
		case itself:
		case e.unequalData != "":
			e.note(inFull + e.unequalData)
		case initialization:
			e.note(inFull + "an initializer or TestMain reaches the change in the tests of " + c.Package)
		default:
			c.excused = true
		}
	}
}

const (
	contradictsIdentity = "measured in full: its binaries are equal, but its first samples did not agree"
	contradictsReach    = "measured in full: its code is unchanged, but its first samples did not agree"
)

// identicalPair returns the figures of an excused benchmark, or nil if its look contradicts the equal
// code. It may read a file that does not count as data.
func (e *Experiment) identicalPair(c *candidate) *[2]Slice {
	xs, worse := e.looked(c.Benchmark)
	if c.look.failed || worse && (len(xs) >= leastPairs || e.Rule.Tally(xs).Slowdown > beyondNoise) {
		return nil
	}
	if n := len(c.look.pairs); n > 0 {
		return &c.look.pairs[n-1]
	}
	return new(c.listed())
}
