package experiment

import (
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/internal/foreign"
	"xidlab/internal/format"
)

var compilerError = regexp.MustCompile(`(?m)^\S+\.go:\d+:\d+: `)

var unlikelyData = regexp.MustCompile(`(^|/)(\.|go\.(mod|sum|work)$|node_modules/)|\.(go|md)$`)

// likelyData is false for Go sources, documents, hidden files and the dependencies of other tools, except in testdata.
// It is a guess, so no PASS may rest on a false result.
func likelyData(name string) bool {
	return !unlikelyData.MatchString(name) || strings.Contains("/"+name, "/testdata/") && !strings.HasPrefix(name, ".")
}

// markRepaired decides whether the change repairs a benchmark that fails on the base alone. It does
// not if the base's checkout may be incomplete: every later change would then pass unmeasured. In
// that case it returns advice to append to the failure.
func (e *Experiment) markRepaired(ctx context.Context, c *candidate, failure string, printed foreign.Text) (advice string, err error) {
	if e.Base == "" || e.sides.Trees[A].Hint != "" {
		return "", nil
	}
	p := e.sides.Pair(c.Package)
	unbuilt := p.Sides[A].Broken != nil
	if e.Unchanged || unbuilt && (!printed.Matches(compilerError) || p.Sides[A].Unloaded) {
		return "", nil
	}
	if f := e.facts(c.Package); f.identical && !slices.ContainsFunc(e.base.Changed, func(file string) bool {
		return likelyData(file) || p.Starts && path.Ext(file) != ".md"
	}) {
		return "", nil // the failure stays an error, because no likely repair is in the change
	}
	if file, err := e.lackedFile(ctx, c.Benchmark, printed); err != nil {
		return "", err
	} else if file != "" {
		return "; the base lacks " + file + ", which git ignores: create it with -setup", nil
	}
	if !unbuilt && !e.facts(c.Package).identical && e.needsWorkingTree(ctx, c.Benchmark) {
		return "; the new code fails in the base's folder too, so the base lacks an untracked file or one outside the repository: create it with -setup", ctx.Err()
	}
	if !e.AllowNew {
		return "; if the change repairs it, add -allow-new", nil
	}
	c.repaired = true
	e.note(fmt.Sprintf("%s counts as new, because the change repairs it (%s)", function(c.Bench), strings.TrimSuffix(failure, e.remedy(true))))
	return "", nil
}

// lackedFile returns a git-ignored file that may be the cause of a failure on the base, or "". If no
// such file is near the package, it runs the base again with copies of the others.
func (e *Experiment) lackedFile(ctx context.Context, b Benchmark, printed foreign.Text) (string, error) {
	ignored, err := e.base.Ignored(ctx)
	if err != nil {
		return "", err
	}
	p := e.sides.Pair(b.Package)
	dir, unbuilt := e.sides.Trees[B].InRepository(p.Sides[B].Dir), p.Sides[A].Broken != nil
	for _, file := range ignored {
		name, in := path.Base(file), path.Dir(file)
		source := p.Linked[in] && (unbuilt || path.Ext(file) == ".go") && name[0] != '.' || name == "go.work"
		data := in == dir && name[0] != '.' || strings.HasPrefix(file, path.Join(dir, "testdata")+"/")
		if source || data || path.Ext(name) != "" && printed.Contains(name) {
			return file, nil
		}
	}
	others := slices.Clone(ignored)
	if !e.facts(b.Package).identical { // needsWorkingTree finds out about the rest
		others = slices.DeleteFunc(others, func(file string) bool { return !likelyData(file) })
	}
	if unbuilt || len(others) == 0 {
		return "", nil
	}
	var again error
	err = e.base.WithCopies(others, func() {
		_, again = ramp(e.sampler(ctx, &Subject{Benchmark: b}, A, 0), e.Slice, mostIterations)
	})
	if _, fails := errors.AsType[*failedError](again); err != nil && !errors.Is(err, checkout.ErrTooLarge) || fails && again != errNoTime {
		return "", err
	}
	return format.First(others, 3), ctx.Err()
}

// needsWorkingTree reports whether the working tree's binary fails in the base's folder, for another
// reason than a data file of the change.
func (e *Experiment) needsWorkingTree(ctx context.Context, b Benchmark) bool {
	r := e.runner(A, b, e.First[0])
	r.path = e.runner(B, b, e.First[0]).path
	_, err := r.sample(ctx, b, iterations(1))
	dir := e.sides.Trees[B].InRepository(e.sides.Pair(b.Package).Sides[B].Dir)
	return err != nil && err != errNoTime && !slices.ContainsFunc(e.base.Changed, func(file string) bool {
		return strings.HasPrefix(file, path.Join(dir, "testdata")+"/") || path.Ext(file) != ".go" && printedBy(err).Contains(path.Base(file))
	})
}

// printedBy returns the output of the benchmark whose failure is err.
func printedBy(err error) foreign.Text {
	if failure, ok := errors.AsType[*failedError](err); ok {
		return failure.printed
	}
	return foreign.Text{}
}

// markRepairs applies markRepaired to the failures of a listing.
func (e *Experiment) markRepairs(ctx context.Context, g *group) error {
	for _, c := range g.candidates {
		if c.is(fails, works) {
			advice, err := e.markRepaired(ctx, c, c.sides[A].reason, c.sides[A].printed)
			if err != nil {
				return err
			}
			c.sides[A].reason += advice
		}
	}
	return nil
}

// markLateRepair applies it to a base that failed in calibration, if the working tree does not.
func (e *Experiment) markLateRepair(ctx context.Context, b *Subject, printed foreign.Text, reserve time.Duration) error {
	c := e.candidate(b.Benchmark)
	if _, err := ramp(e.sampler(ctx, b, B, reserve), e.Slice, mostIterations); err != nil || c.repaired {
		return ctx.Err()
	}
	advice, err := e.markRepaired(ctx, c, b.Error, printed)
	if b.Error += advice; c.repaired {
		e.New = append(e.New, b.Benchmark)
	}
	return err
}
