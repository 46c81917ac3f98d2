// Package build prepares both sides of a comparison, pairs their packages and builds their test
// binaries. Each side is built and run as go test would do it in a clone of its own.
package build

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

	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

// The indexes of the sides.
const Base, Work = 0, 1

// A Config specifies what to build.
type Config struct {
	Dir          string         // the absolute folder of the working tree to which Patterns are relative
	Checkout     *checkout.Base // nil compares the working tree with itself
	Copied       []string       // the folders that the base has from the working tree
	Scratch      string         // an empty folder
	Patterns     []string
	Tags         string
	Setup        string            // a shell command that runs on each side first
	Tests        map[string][]byte // by folder: a file that replaces the package's test files
	ReadsNoFiles bool              // no benchmark reads a file of the repository outside testdata
	Harness      string            // the import path of a package that reads no file of the repository, nor do its imports; or ""
	TestArgs     []string          // further arguments of the test binaries
	Note         func(text string) // receives each limitation of the comparison
	Log          *foreign.Log      // receives the output of a failed Setup, and of programs whose failure is only a note

	AfterSetup func() error // if set, it may change the entries of Tests
}

// Sides holds both trees and their packages.
type Sides struct {
	Config
	Trees [2]*Tree
	Pairs []Pair
	// Unreached has the benchmark functions of the modules below the patterns that the change may affect. Its keys are
	// their folders, such as ./driver.
	Unreached map[string][]string
	// Gaps has the causes of each kind of gap in the comparison.
	Gaps map[GapName][]string
	// SharedVariables names the variables, and -test-flags, that lead both sides to git-ignored files of the working tree.
	SharedVariables []string

	built map[string]bool // by path of the binary

	setups      []*host.Group // of the set-up commands, which may have left servers for the benchmarks
	sharesGoBin bool          // the set-up command has failed without the user's GOBIN
}

// A Pair is a package on both sides.
type Pair struct {
	Path   string
	Sides  [2]Package
	Linked map[string]bool // the repository's folders whose packages either side links
	Starts bool            // a linked package outside the standard library can start a process
	Access FileAccess      // the most that a linked package has

	sources [2]uint64 // a checksum of the Go files that each side links
	equal   bool      // [Sides.Equal] has found its binaries equal
}

// Prepare sets both sides up and pairs their packages. It builds nothing yet. The caller must close the result, even
// after an error.
func Prepare(ctx context.Context, cfg Config) (*Sides, error) {
	s := &Sides{Config: cfg, built: map[string]bool{}, Unreached: map[string][]string{}, Gaps: map[GapName][]string{}}
	work := &Tree{Name: "the working tree", dir: cfg.Dir, scratch: filepath.Join(cfg.Scratch, sideNames[Work])}
	s.Trees, work.usersEnviron = [2]*Tree{work, work}, os.Environ
	if c := cfg.Checkout; c != nil {
		base := &Tree{Name: "the base " + c.Commit[:12], dir: c.Dir, top: c.Top, checkout: c, scratch: filepath.Join(cfg.Scratch, sideNames[Base])}
		for _, err := range c.Omitted {
			s.noteFailure(err)
			base.Hint = "; " + err.Error()
		}
		for _, text := range c.Notes {
			s.Note(text)
		}
		if len(cfg.Copied) > 0 {
			base.Name += fmt.Sprintf(" (with %s of the working tree)", strings.Join(cfg.Copied, ", "))
			base.Hint = ownBenchmarks
		}
		s.Trees[Base], work.top = base, host.Resolved(c.Work)
		base.usersEnviron, work.usersEnviron = c.Environ, c.WorkEnviron
	}
	for _, t := range s.Trees {
		if err := os.MkdirAll(t.goBin(), 0o777); err != nil {
			return s, &host.Error{Err: err}
		}
	}
	return s, s.findPackages(ctx)
}

// Close ends the processes that the set-up commands have left in the background.
func (s *Sides) Close() {
	for _, group := range s.setups {
		group.Kill()
	}
}

// noteFailure reports an error that only limits the comparison.
func (s *Sides) noteFailure(err error) {
	s.Log.PrintErrors(err)
	s.Note(err.Error())
}

// sideNames are equally long, so that the paths which contain them are too.
var sideNames = [2]string{Base: "base", Work: "work"}

// Pair returns the pair of that path, which must exist.
func (s *Sides) Pair(path string) *Pair { return &s.Pairs[s.index(path)] }

func (s *Sides) index(path string) int {
	return slices.IndexFunc(s.Pairs, func(p Pair) bool { return p.Path == path })
}

// ErrNoTests reports that the patterns match no test file. The notes may say why.
var ErrNoTests = errors.New("there are no benchmarks")

// findPackages sets both sides up and pairs their packages. The working tree goes first,
// so that a fault of both sides is reported as its own.
func (s *Sides) findPackages(ctx context.Context) error {
	patterns := slices.Compact(slices.Sorted(slices.Values(s.Patterns)))
	if err := s.setUpWorkingTree(ctx); err != nil {
		return err
	}
	work, err := s.Trees[Work].packages(ctx, s.translate(Work, patterns))
	if err != nil {
		return err
	}
	base := work
	if s.Trees[Base] != s.Trees[Work] {
		if base, err = s.basePackages(ctx, patterns, work); err != nil {
			return err
		}
	}
	inBase, inWork := s.translate(Base, patterns), s.translate(Work, patterns)
	for i, pattern := range patterns {
		if a, b := path.Clean(inBase[i]), path.Clean(inWork[i]); !base.matched[a] && !work.matched[b] {
			if err := work.missing[b]; err != nil {
				return err
			}
			s.Note(pattern + " matches no package")
		}
		s.findUnreached(ctx, inWork[i], work)
	}
	s.pairPackages(base.packages, work.packages)
	if len(s.Pairs) == 0 {
		return fmt.Errorf("no package of %s has test files, so %w", strings.Join(patterns, " "), ErrNoTests)
	}
	if err := s.inspectSources(ctx); err != nil {
		return err
	}
	s.findCopiedChanges()
	return nil
}

const ownBenchmarks = "; -pkg PATTERN -bench REGEXP compares each side's own benchmarks"

// basePackages sets the base up and lists its packages. A base without a module has none.
func (s *Sides) basePackages(ctx context.Context, patterns []string, work selection) (selection, error) {
	if ok, err := s.setUpBase(ctx); err != nil || !ok {
		return selection{}, err
	}
	a := s.Trees[Base]
	patterns = s.translate(Base, patterns)
	for _, pkg := range work.packages { // a wildcard may match only the new name of a module
		if old := a.checkout.BaseImport(pkg.Path); old != pkg.Path {
			patterns = append(patterns, old)
		}
	}
	s.updateRequirements(ctx, patterns)
	return a.packages(ctx, patterns)
}

// translate returns the patterns with the folders and module paths of a side.
func (s *Sides) translate(side int, patterns []string) (translated []string) {
	a := s.Trees[Base]
	for _, pattern := range patterns {
		switch {
		case a.checkout == nil:
		case !modfile.IsDirectoryPath(pattern) && side == Work:
			pattern = a.checkout.WorkImport(pattern)
		case !modfile.IsDirectoryPath(pattern):
			pattern = a.checkout.BaseImport(pattern)
		case side == Base:
			pattern = a.checkout.Relocate(a.dir, pattern)
		}
		translated = append(translated, pattern)
	}
	return translated
}

// pairPackages pairs by folder, which survives the renaming of a module, and then by
// import path, which survives its move.
func (s *Sides) pairPackages(base, work []Package) {
	base = slices.Clone(base)
	take := func(p *Pair, same func(Package) bool) {
		if i := slices.IndexFunc(base, same); i >= 0 && p.Sides[Base].Path == "" {
			p.Sides[Base] = base[i]
			base = slices.Delete(base, i, i+1)
		}
	}
	for _, b := range work {
		p := Pair{Path: b.Path, Sides: [2]Package{Work: b}}
		if c := s.Trees[Base].checkout; c != nil {
			dir := c.Relocate(c.Top, b.Dir)
			take(&p, func(a Package) bool { return a.Dir == dir })
		}
		s.Pairs = append(s.Pairs, p)
	}
	for i, p := range s.Pairs {
		take(&s.Pairs[i], func(a Package) bool { return a.Path == p.Path })
	}
	for _, a := range base {
		name := a.Path
		if slices.ContainsFunc(work, func(b Package) bool { return b.Path == name }) {
			name += "@base"
		}
		s.Pairs = append(s.Pairs, Pair{Path: name, Sides: [2]Package{Base: a}})
	}
}
