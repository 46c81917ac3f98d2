package build

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
)

// affected returns the packages of each side's test binary that have changed, can start a process or can open a file,
// or that can refer to such a package. In equal binaries, only those calls matter, and one side shows them.
func (s *Sides) affected(p *Pair) (packages [2][]string, err error) {
	if err := s.sameSettings(p); err != nil && !p.equal {
		return packages, err
	}
	linked := [2]map[string]*listedPackage{s.Trees[Base].linkedInto(p.Path), s.Trees[Work].linkedInto(p.Path)}
	seeds, edited := map[string]bool{}, false
	harness := s.harnessOf(s.Trees[Work], p.Path)
	for side, t := range s.Trees {
		for _, path := range slices.Sorted(maps.Keys(linked[side])) {
			pkg, other := linked[side][path], cmp.Or(linked[1-side][path], new(listedPackage))
			if pkg.facts.startsProcesses || pkg.facts.access == VisibleAccess && !harness[path] && !s.ReadsNoFiles {
				seeds[plain(path)] = true
			}
			if pkg.Dir == other.Dir { // in GOROOT, in the module cache, or outside the repository
				continue
			}
			changed := pkg.facts.checksum != other.facts.checksum || other.Dir == "" ||
				!slices.Equal(pkg.GoFiles, other.GoFiles) || pkg.Module.GoVersion != other.Module.GoVersion
			own := t.InRepository(pkg.Dir) != ""
			if _, watched := t.own(pkg.Dir); !watched && p.Access != NoAccess {
				changed = true // it may read the files beside its source
			}
			switch {
			case other.Dir == "" && !own:
				return packages, fmt.Errorf("only %s links %s into the tests of %s", t.Name, path, p.Path)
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
	if !edited && !p.equal {
		return packages, errors.New("the binaries differ although their sources are equal")
	}
	if !slices.Equal(initOrder(linked[Base], linked[Work]), initOrder(linked[Work], linked[Base])) {
		return packages, fmt.Errorf("the order of initialization has changed in the tests of %s", p.Path)
	}
	seeds[p.Path], seeds[p.Path+"_test"] = true, true
	isSeed := func(path string) bool { return seeds[plain(path)] }
	for side := range linked {
		for _, path := range slices.Sorted(maps.Keys(linked[side])) {
			pkg := linked[side][path]
			if p.equal && side == Base || !isSeed(path) && !slices.ContainsFunc(pkg.Deps, isSeed) {
				continue
			}
			if !p.equal && len(pkg.CgoFiles)+len(pkg.SwigFiles)+len(pkg.SwigCXXFiles) > 0 { // no listing has C's calls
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
	case b.flags.Values("toolexec") != nil:
		return errors.New("GOFLAGS has -toolexec, whose program may have changed")
	case usesProfile(a, p.Sides[Base]) || usesProfile(b, p.Sides[Work]):
		return errors.New("a profile guides the optimization of all packages")
	}
	return nil
}

// usesProfile reports whether -pgo has a profile for the package's test binary.
func usesProfile(t *Tree, pkg Package) bool {
	profile := cmp.Or(t.flags.Last("pgo"), "auto")
	if profile == "auto" {
		return host.Exists(filepath.Join(pkg.Dir, "default.pgo"))
	}
	return profile != "off"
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

// initOrder returns the linked packages in the order of their initialization, as the language defines it. The next one
// is always the first by import path whose imports are initialized. It leaves out the standard library, and the
// packages that the other side lacks.
func initOrder(linked, other map[string]*listedPackage) (order []string) {
	done := map[string]bool{}
	pending := func(path string) bool { return linked[path] != nil && !done[path] }
	for todo := slices.Sorted(maps.Keys(linked)); ; {
		i := slices.IndexFunc(todo, func(path string) bool { return !slices.ContainsFunc(linked[path].Deps, pending) })
		if i < 0 {
			return order
		}
		if done[todo[i]] = true; !linked[todo[i]].Standard && other[todo[i]] != nil {
			order = append(order, todo[i])
		}
		todo = slices.Delete(todo, i, i+1)
	}
}
