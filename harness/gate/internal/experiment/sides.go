package experiment

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/build"
	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
)

// prepareSides checks the base out, if there is one, and sets both sides up.
func (e *Experiment) prepareSides(ctx context.Context) (err error) {
	cfg := build.Config{Copied: e.Same, Tags: e.Tags, Setup: e.Setup, Tests: e.Tests, TestArgs: e.TestArgs, Note: e.note,
		Log: e.Log, ReadsNoFiles: e.ReadsNoFiles, Harness: e.Harness}
	if e.AfterSetup != nil {
		cfg.AfterSetup = func() error { return e.AfterSetup(&e.Options) }
	}
	for _, t := range e.Targets {
		cfg.Patterns = append(cfg.Patterns, t.Packages...)
	}
	if cfg.Dir, err = filepath.Abs(e.Dir); err != nil {
		return &host.Error{Err: err}
	}
	if e.Base == "" {
		if e.Work, err = os.MkdirTemp("", "xbench-gate-*"); err != nil {
			return &host.Error{Err: err}
		}
		cfg.Scratch = e.Work
	} else {
		if err := e.checkOut(ctx, cfg.Dir); err != nil {
			return err
		}
		cfg.Checkout, cfg.Scratch = e.base, e.base.Scratch
	}
	if e.sides, err = build.Prepare(ctx, cfg); errors.Is(err, build.ErrNoTests) {
		return errors.New(strings.Join(append([]string{err.Error()}, e.Notes...), "; "))
	}
	return err
}

// checkOut locks the working tree and clones the base.
func (e *Experiment) checkOut(ctx context.Context, dir string) error {
	repo, err := checkout.Find(ctx, e.Dir)
	if err != nil {
		return err
	}
	if e.Commit, err = repo.MergeBase(ctx, e.Base); err != nil {
		return err
	}
	if e.Dirty, e.Unchanged, err = repo.Status(ctx, e.Commit); err != nil {
		return err
	}
	e.Work = filepath.Join(repo.GitDir, workFolder)
	if err := os.MkdirAll(e.Work, 0o777); err != nil {
		return &host.Error{Err: err}
	}
	if e.unlock, err = lock(filepath.Join(e.Work, "lock")); err != nil {
		return err
	}
	e.base, err = repo.CheckOut(ctx, dir, e.Commit, e.Same)
	return err
}

// dropUnselected forgets the packages without a selected benchmark, so that they are
// not built and their TestMain does not run.
func (e *Experiment) dropUnselected() error {
	for i, p := range e.sides.Pairs {
		for side, pkg := range p.Sides {
			needed := pkg.Broken != nil && len(pkg.Benchmarks) == 0 // it may have some
			for _, t := range e.Targets {
				functions, err := benchsource.Selected(pkg.Benchmarks, t.Bench, e.Skip)
				if err != nil {
					return err
				}
				needed = needed || len(functions) > 0
			}
			if !needed {
				e.sides.Pairs[i].Sides[side] = build.Package{Source: pkg.Source}
			}
		}
	}
	return nil
}

func everyPackage(string) bool { return true }
