package gate

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A pair is a package on both sides.
type pair struct {
	path  string
	sides [2]testPackage
}

func (e *Experiment) openBase(ctx context.Context) (err error) {
	if e.repo, err = findRepo(ctx, e.Dir); err != nil {
		return err
	}
	if e.Commit, err = e.repo.base(ctx, e.Base); err != nil {
		return err
	}
	if e.Dirty, err = e.repo.dirty(ctx); err != nil {
		return err
	}
	head, err := git(ctx, e.repo.top, "rev-parse", "HEAD")
	if err != nil {
		return err
	}
	e.Unchanged = e.Dirty == 0 && head == e.Commit
	e.Work = filepath.Join(e.repo.dir, workFolder)
	if err := os.MkdirAll(e.Work, 0o777); err != nil {
		return &EnvironmentError{err}
	}
	if e.unlock, err = lock(filepath.Join(e.Work, "lock")); err != nil {
		return err
	}
	top := filepath.Join(e.Work, "base")
	if err := e.repo.checkOut(ctx, top, e.Commit, e.Same); err != nil {
		return err
	}
	name := "the base " + e.Commit[:12]
	if len(e.Same) > 0 {
		if err := backport(top); err != nil {
			return &EnvironmentError{err}
		}
		name += fmt.Sprintf(" (with %s of the working tree)", strings.Join(e.Same, ", "))
	}
	e.trees[A], e.trees[B], err = newTrees(ctx, e.repo.top, e.Dir, name, top, filepath.Join(top, e.repo.at))
	switch {
	case err != nil:
	case len(e.Same) > 0:
		e.trees[A].hint = "; -pkg PATTERN -bench REGEXP compares benchmarks that both sides have themselves"
	case exists(filepath.Join(top, ".gitmodules")):
		e.trees[A].hint = "; submodules are not checked out there"
	}
	return err
}

func (e *Experiment) findPackages(ctx context.Context) error {
	var patterns []string
	for _, t := range e.Targets {
		patterns = append(patterns, t.Packages...)
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	var found [2][]testPackage
	for _, side := range []Side{B, A} { // what is wrong with both is said of the working tree
		if side == A && e.trees[A] == e.trees[B] {
			found[A] = found[B]
			break
		}
		var err error
		if found[side], err = e.trees[side].packages(ctx, patterns); err != nil {
			return err
		}
	}
	for _, b := range found[B] {
		p := pair{path: b.path, sides: [2]testPackage{{}, b}}
		if i := slices.IndexFunc(found[A], func(a testPackage) bool { return a.path == b.path }); i >= 0 {
			p.sides[A] = found[A][i]
		}
		e.packages = append(e.packages, p)
	}
	for _, a := range found[A] {
		if !slices.ContainsFunc(found[B], func(b testPackage) bool { return a.path == b.path }) {
			e.packages = append(e.packages, pair{path: a.path, sides: [2]testPackage{a, {}}})
		}
	}
	if len(e.packages) == 0 {
		return fmt.Errorf("no package of %s has tests, and so benchmarks", strings.Join(patterns, " "))
	}
	return nil
}
