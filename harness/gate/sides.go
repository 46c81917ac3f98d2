package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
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
	if e.trees[B], _, err = workingTree(ctx, e.Dir); err != nil {
		return err
	}
	c := newCheckout(e.repo, e.trees[B].dir, top)
	a := &tree{name: "the base " + e.Commit[:12], dir: filepath.Join(c.top, e.repo.at), checkout: c}
	e.trees[A] = a
	if err := c.complete(ctx, e.repo); err != nil {
		return &EnvironmentError{fmt.Errorf("cannot check the base out: %w", err)}
	}
	for _, text := range c.omitted {
		e.note(text)
		a.hint = "; " + text
	}
	if len(e.Same) > 0 {
		if err := backport(top, e.repo.top); err != nil {
			return &EnvironmentError{err}
		}
		a.name += fmt.Sprintf(" (with %s of the working tree)", strings.Join(e.Same, ", "))
		a.hint = "; -pkg PATTERN -bench REGEXP compares each side's own benchmarks"
	}
	return nil
}

// findPackages sets both sides up and pairs their packages. The working tree goes first,
// so that a fault of both sides is reported as its own.
func (e *Experiment) findPackages(ctx context.Context) error {
	var patterns []string
	for _, t := range e.Targets {
		patterns = append(patterns, t.Packages...)
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	if err := e.setUpWorkingTree(ctx); err != nil {
		return err
	}
	work, err := e.trees[B].packages(ctx, e.translate(B, patterns))
	if err != nil {
		return err
	}
	base := work
	if e.trees[A] != e.trees[B] {
		if base, err = e.basePackages(ctx, patterns, work); err != nil {
			return err
		}
	}
	inBase, inWork := e.translate(A, patterns), e.translate(B, patterns)
	for i, pattern := range patterns {
		if a, b := path.Clean(inBase[i]), path.Clean(inWork[i]); !base.matched[a] && !work.matched[b] {
			if err := work.missing[b]; err != nil {
				return err
			}
			e.note(pattern + " matches no package")
		}
		if nested := e.trees[B].nestedModules(pattern, work.modules); len(nested) > 0 {
			e.note(fmt.Sprintf("%s does not match the benchmarks of nested modules; run the gate in %s too", pattern, strings.Join(nested, ", ")))
		}
	}
	e.pairPackages(base.packages, work.packages)
	if len(e.packages) == 0 {
		why := fmt.Sprintf("no package of %s has test files, so there are no benchmarks", strings.Join(patterns, " "))
		return errors.New(strings.Join(append([]string{why}, e.Notes...), "; "))
	}
	return e.inspectSources(ctx)
}

// basePackages sets the base up and lists its packages. A base without a module has none.
func (e *Experiment) basePackages(ctx context.Context, patterns []string, work selection) (selection, error) {
	if ok, err := e.setUpBase(ctx); err != nil || !ok {
		return selection{}, err
	}
	a := e.trees[A]
	patterns = e.translate(A, patterns)
	for _, pkg := range work.packages { // a wildcard may match only the new name of a module
		if old := a.checkout.importPath(A, pkg.path); old != pkg.path {
			patterns = append(patterns, old)
		}
	}
	return a.packages(ctx, patterns)
}

// translate returns the patterns with the folders and module paths of a side.
func (e *Experiment) translate(side Side, patterns []string) (translated []string) {
	a := e.trees[A]
	for _, pattern := range patterns {
		switch {
		case a.checkout == nil:
		case !modfile.IsDirectoryPath(pattern):
			pattern = a.checkout.importPath(side, pattern)
		case side == A:
			pattern = a.checkout.relocate(a.dir, pattern)
		}
		translated = append(translated, pattern)
	}
	return translated
}

// pairPackages pairs by folder, which survives the renaming of a module, and then by
// import path, which survives its move.
func (e *Experiment) pairPackages(base, work []testPackage) {
	base = slices.Clone(base)
	take := func(p *pair, same func(testPackage) bool) {
		if i := slices.IndexFunc(base, same); i >= 0 && p.sides[A].path == "" {
			p.sides[A] = base[i]
			base = slices.Delete(base, i, i+1)
		}
	}
	for _, b := range work {
		p := pair{path: b.path, sides: [2]testPackage{B: b}}
		if c := e.trees[A].checkout; c != nil {
			dir := c.relocate(c.top, b.dir)
			take(&p, func(a testPackage) bool { return a.dir == dir })
		}
		e.packages = append(e.packages, p)
	}
	for i, p := range e.packages {
		take(&e.packages[i], func(a testPackage) bool { return a.path == p.path })
	}
	for _, a := range base {
		name := a.path
		if slices.ContainsFunc(work, func(b testPackage) bool { return b.path == name }) {
			name += "@base"
		}
		e.packages = append(e.packages, pair{path: name, sides: [2]testPackage{A: a}})
	}
}
