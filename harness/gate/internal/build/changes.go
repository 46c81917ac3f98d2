package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
	"xidlab/harness/gate/internal/reach"
)

// Changes compares the compiled symbols of pairs whose binaries differ. The result lacks each pair in which the symbols
// might not show the whole change, and a note gives the reason.
func (s *Sides) Changes(ctx context.Context, pairs []string) (map[string]*reach.Change, error) {
	const unknown = "benchmarks are measured whether or not they reach the change, because "
	affected := map[string][2][]string{}
	for _, pair := range pairs {
		if packages, err := s.affected(s.Pair(pair)); err != nil {
			s.Note(unknown + err.Error())
		} else {
			affected[pair] = packages
		}
	}
	changes := map[string]*reach.Change{}
	// With the flags of their binaries, the other packages are in the build cache.
	for _, needsPaths := range []bool{false, true} {
		batch := maps.Clone(affected)
		maps.DeleteFunc(batch, func(pair string, _ [2][]string) bool {
			return s.Pair(pair).Sides[Work].needsPaths != needsPaths
		})
		if len(batch) == 0 {
			continue
		}
		var listings [2]map[string]reach.Listing
		errs := make(chan error)
		for side, t := range s.Trees {
			go func() {
				var err error
				listings[side], err = t.listings(ctx, batch, side, needsPaths)
				errs <- err
			}()
		}
		if err := cmp.Or(<-errs, <-errs); ctx.Err() != nil {
			return nil, ctx.Err()
		} else if err != nil {
			s.Note(unknown + "the compiler's listing was not understood: " + err.Error())
			continue
		}
		for pair := range batch {
			changes[pair] = reach.Compare(pair, [2]reach.Listing{listings[Base][pair], listings[Work][pair]})
		}
	}
	return changes, nil
}

// affected returns the packages of each side's test binary that have changed, or that can refer to such a package.
func (s *Sides) affected(p *Pair) (packages [2][]string, err error) {
	if err := s.sameSettings(p); err != nil {
		return packages, err
	}
	linked := [2]map[string]*listedPackage{s.Trees[Base].linkedInto(p.Path), s.Trees[Work].linkedInto(p.Path)}
	seeds, edited := map[string]bool{}, false
	for side, t := range s.Trees {
		for _, path := range slices.Sorted(maps.Keys(linked[side])) {
			pkg, other := linked[side][path], cmp.Or(linked[1-side][path], new(listedPackage))
			if pkg.Dir == other.Dir { // in GOROOT, in the module cache, or outside the repository
				continue
			}
			changed := pkg.facts.checksum != other.facts.checksum || other.Dir == "" ||
				!slices.Equal(pkg.GoFiles, other.GoFiles) || pkg.Module.GoVersion != other.Module.GoVersion
			own := t.InRepository(pkg.Dir) != ""
			switch {
			case changed && !own:
				return packages, fmt.Errorf("the dependency %s has changed", path)
			case t.otherFiles(pkg) != s.Trees[1-side].otherFiles(other):
				return packages, fmt.Errorf("assembly, C or an embedded file has changed in %s", plain(path))
			}
			// Assembly and go:linkname can refer to a package without importing it.
			seeds[plain(path)] = seeds[plain(path)] || changed || own && (len(pkg.SFiles) > 0 || pkg.facts.linkname)
			edited = edited || changed
		}
	}
	if !edited {
		return packages, errors.New("the binaries differ although their sources are equal")
	}
	seeds[p.Path], seeds[p.Path+"_test"] = true, true
	isSeed := func(path string) bool { return seeds[plain(path)] }
	for side := range linked {
		for _, path := range slices.Sorted(maps.Keys(linked[side])) {
			pkg := linked[side][path]
			if !isSeed(path) && !slices.ContainsFunc(pkg.Deps, isSeed) {
				continue
			}
			if len(pkg.CgoFiles)+len(pkg.SwigFiles)+len(pkg.SwigCXXFiles) > 0 { // no listing has the calls from C
				return packages, fmt.Errorf("%s uses cgo", plain(path))
			}
			packages[side] = append(packages[side], path)
		}
	}
	return packages, nil
}

// plain removes the suffix that go list gives to a package which is compiled for a test.
func plain(path string) string {
	path, _, _ = strings.Cut(path, " ")
	return path
}

// sameSettings returns an error if something other than its linked files can make a pair differ.
func (s *Sides) sameSettings(p *Pair) error {
	a, b := s.Trees[Base], s.Trees[Work]
	var testdata [2]uint64
	for side, pkg := range p.Sides {
		h := xxhash.New()
		if err := host.HashFolder(h, host.Resolved(filepath.Join(pkg.Dir, "testdata"))); err != nil {
			return fmt.Errorf("testdata is unreadable: %w", err)
		}
		testdata[side] = h.Sum64()
	}
	was, is := a.listed[p.Path+".test"], b.listed[p.Path+".test"]
	switch {
	case was == nil || is == nil || a.InRepository(was.Dir) != b.InRepository(is.Dir):
		return errors.New("a package has a new folder or import path")
	case testdata[Base] != testdata[Work]:
		return fmt.Errorf("the testdata of %s has changed", p.Path)
	case was.DefaultGODEBUG != is.DefaultGODEBUG:
		return errors.New("the default GODEBUG has changed")
	case b.flags.Values("gcflags") != nil || b.flags.Values("asmflags") != nil: // the listing's would replace them
		return errors.New("GOFLAGS has -gcflags or -asmflags")
	}
	return nil
}

// linkedInto returns the packages of a test binary, without the generated main package.
func (t *Tree) linkedInto(pkg string) map[string]*listedPackage {
	linked := map[string]*listedPackage{}
	for _, dep := range cmp.Or(t.listed[pkg+".test"], new(listedPackage)).Deps {
		if p := t.listed[dep]; p != nil {
			linked[dep] = p
		}
	}
	return linked
}

// otherFiles returns a checksum of the package's inputs other than Go sources.
func (t *Tree) otherFiles(p *listedPackage) uint64 {
	h := xxhash.New()
	for _, name := range slices.Concat(p.SFiles, p.HFiles, p.CFiles, p.CXXFiles, p.SysoFiles, p.EmbedFiles) {
		fmt.Fprintln(h, name, host.HashFile(h, t.source(p.Dir, name)))
	}
	return h.Sum64()
}

// listings compiles one side's affected packages again, and returns the listing of each pair.
func (t *Tree) listings(ctx context.Context, affected map[string][2][]string, side int, needsPaths bool) (
	map[string]reach.Listing, error) {
	var flags []string
	for _, packages := range affected {
		for _, path := range packages[side] {
			flags = append(flags, "-gcflags="+plain(path)+"=-S -dwarf=false")
			if len(t.listed[path].SFiles) > 0 {
				flags = append(flags, "-asmflags="+plain(path)+"=-S")
			}
		}
	}
	if !needsPaths {
		flags = append(flags, "-trimpath")
	}
	slices.Sort(flags)
	cmd := t.goCommand(ctx, slices.Concat([]string{"list", "-export", "-test", "-buildvcs=false", "-v=false", "-x=false"},
		slices.Compact(flags), slices.Sorted(maps.Keys(affected)))...)
	log, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	all, err := reach.Parse(log)
	_, _ = io.Copy(io.Discard, log) // lets the command end after an error
	if err := cmp.Or(err, cmd.Wait()); err != nil {
		return nil, err
	}
	for heading := range all {
		if t.folders[strings.Trim(plain(heading), "[]")] == "" {
			return nil, fmt.Errorf("unknown package %s", heading)
		}
	}
	listings := map[string]reach.Listing{}
	for pair, packages := range affected {
		listings[pair] = reach.Listing{}
		for _, path := range packages[side] {
			if listings[pair][path] = all[path]; all[path] == nil {
				return nil, fmt.Errorf("it lacks %s", path)
			}
			if name := plain(path); name != path && len(t.listed[path].SFiles) > 0 {
				// The heading of the assembler's output lacks the test. Newer versions of Go put it in brackets.
				if all["["+name+"]"] != nil {
					name = "[" + name + "]"
				}
				listings[pair][path] = slices.Concat(all[path], all[name])
			}
		}
	}
	return listings, nil
}
