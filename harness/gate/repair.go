package gate

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

var compilerError = regexp.MustCompile(`does not build: \S+\.go:\d+:\d+: `)

// markRepaired decides whether the change repairs a benchmark that fails on the base alone. It does
// not if the base's checkout may be incomplete: every later change would then pass unmeasured. In
// that case it returns advice to append to the failure.
func (e *Experiment) markRepaired(ctx context.Context, c *candidate, failure string) (advice string, err error) {
	if e.Base == "" || e.trees[A].hint != "" {
		return "", nil
	}
	p, f := e.packages[slices.IndexFunc(e.packages, func(p pair) bool { return p.path == c.Package })], e.facts(c.Package)
	unbuilt := p.sides[A].broken != nil
	if f.identical || e.Unchanged || unbuilt && (!compilerError.MatchString(failure) || p.sides[A].unloaded) {
		return "", nil
	}
	ignored, err := e.ignoredFiles(ctx)
	if err != nil {
		return "", err
	}
	dir := e.inRepository(B, p.sides[B].dir)
	for _, file := range ignored {
		name, in := path.Base(file), path.Dir(file)
		source := f.linked[in] && (unbuilt || path.Ext(file) == ".go") && name[0] != '.'
		data := in == dir && name[0] != '.' || strings.HasPrefix(file, path.Join(dir, "testdata")+"/") || slices.Contains(f.opened, file)
		if source || data || path.Ext(name) != "" && strings.Contains(failure, name) {
			return "; the base lacks " + file + ", which git ignores: create it with -setup", nil
		}
	}
	if !e.AllowNew {
		return "; if the change repairs it, add -allow-new", nil
	}
	c.repaired = true
	e.note(fmt.Sprintf("%s counts as new, because the change repairs it (%s)", function(c.Bench), strings.TrimSuffix(failure, skipHint)))
	return "", nil
}

// markRepairs applies markRepaired to the failures of a listing.
func (e *Experiment) markRepairs(ctx context.Context, g *group) error {
	for _, c := range g.candidates {
		if c.is(fails, works) {
			advice, err := e.markRepaired(ctx, c, c.sides[A].reason)
			if err != nil {
				return err
			}
			c.sides[A].reason += advice
		}
	}
	return nil
}

// markLateRepair applies it to a base that failed in calibration, if the working tree does not.
func (e *Experiment) markLateRepair(ctx context.Context, b *Subject, reserve time.Duration) error {
	c := e.candidate(b.Benchmark)
	if _, err := ramp(e.sampler(ctx, b, B, reserve), e.Slice, mostIterations); err != nil || c.repaired {
		return ctx.Err()
	}
	advice, err := e.markRepaired(ctx, c, b.Error)
	if b.Error += advice; c.repaired {
		e.New = append(e.New, b.Benchmark)
	}
	return err
}
