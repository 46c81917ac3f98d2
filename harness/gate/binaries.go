package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"xidlab/harness/gate/internal/benchsource"
)

// binary is the file of a side. All names are equally long.
func (e *Experiment) binary(side Side, pkg string, layout uint64) Binary {
	i := slices.IndexFunc(e.packages, func(p pair) bool { return p.path == pkg })
	return Binary{
		Path: filepath.Join(e.bin(), fmt.Sprintf("%c%04d-%010d", "ab"[side], i, layout)),
		Dir:  e.packages[i].sides[side].dir,
	}
}

// dropUnselected forgets the packages without a selected benchmark, so that they are
// not built and their TestMain does not run.
func (e *Experiment) dropUnselected() error {
	for i, p := range e.packages {
		for side, pkg := range p.sides {
			needed := pkg.broken != nil && len(pkg.benchmarks) == 0 // it may have some
			for _, t := range e.Targets {
				functions, err := benchsource.Selected(pkg.benchmarks, t.Bench, e.Skip)
				if err != nil {
					return err
				}
				needed = needed || len(functions) > 0
			}
			if !needed {
				e.packages[i].sides[side] = testPackage{}
			}
		}
	}
	return nil
}

// build builds every package in these link orders.
func (e *Experiment) build(ctx context.Context, layouts []uint64) error {
	return e.buildPackages(ctx, layouts, func(pair) bool { return true })
}

// buildPackages builds the missing binaries of the wanted packages. A package that does
// not compile in the first layout is marked as broken.
func (e *Experiment) buildPackages(ctx context.Context, layouts []uint64, wanted func(pair) bool) error {
	type job struct {
		side   Side
		pkg    *pair
		layout uint64
	}
	path := func(j job, side Side) string { return e.binary(side, j.pkg.path, j.layout).Path }
	var jobs []job
	for _, layout := range layouts {
		for i, p := range e.packages {
			for side, pkg := range p.sides {
				j := job{Side(side), &e.packages[i], layout}
				if pkg.path != "" && pkg.broken == nil && (j.side == B || e.Base != "") && wanted(p) && !e.built[path(j, j.side)] {
					jobs = append(jobs, j)
				}
			}
		}
	}
	errs := make([]error, len(jobs))
	var builds errgroup.Group
	builds.SetLimit(runtime.NumCPU())
	for i, j := range jobs {
		builds.Go(func() error {
			errs[i] = e.trees[j.side].build(ctx, j.pkg.sides[j.side], j.layout, path(j, j.side))
			return ctx.Err()
		})
	}
	if err := builds.Wait(); err != nil {
		return err
	}
	for i, j := range jobs {
		_, refused := errors.AsType[*EnvironmentError](errs[i])
		if errs[i] != nil && (refused || !e.KeepGoing || j.layout != e.First[0]) {
			return errs[i]
		}
		j.pkg.sides[j.side].broken = errs[i]
		e.built[path(j, j.side)] = true
		if errs[i] == nil && e.Base == "" { // the same bytes, in a file of their own
			data, err := os.ReadFile(path(j, B))
			if err == nil {
				err = os.WriteFile(path(j, A), data, 0o777)
			}
			if err != nil {
				return &EnvironmentError{err}
			}
		}
	}
	return nil
}
