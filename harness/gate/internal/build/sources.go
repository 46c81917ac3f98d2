package build

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"slices"

	"xidlab/harness/gate/internal/host"

	"github.com/cespare/xxhash/v2"
)

// sourceFacts describes the sources of a package that is linked into a test binary.
type sourceFacts struct {
	readsPaths bool   // it asks the runtime for source paths
	linkname   bool   // it has a go:linkname directive
	leak       string // a file that the base takes from the working tree
	shared     string // a module or file that the base takes from outside the repository
	checksum   uint64 // of its Go files
	dir        string

	startsProcesses bool // it depends on os/exec, or mentions a function of os or syscall that starts one
	access          FileAccess
	listsTypes      bool // it mentions a function of the runtime that finds types by name
}

// inspectSources looks at everything that the benchmarks link. It decides which packages
// keep their paths, and marks a package of the base broken if it uses the working tree.
func (s *Sides) inspectSources(ctx context.Context) error {
	for side, t := range s.Trees {
		var pairs []*Pair
		args := []string{"-deps", "-test"}
		for i, p := range s.Pairs {
			if pkg := p.Sides[side]; len(pkg.Benchmarks) > 0 && pkg.Broken == nil {
				pairs, args = append(pairs, &s.Pairs[i]), append(args, pkg.Path)
			}
		}
		if len(pairs) == 0 || side == Work && t == s.Trees[Base] {
			continue
		}
		listed, err := t.goList(ctx, args...)
		if err != nil {
			return err
		}
		t.inspectListed(listed)
		if err := t.trackIncludes(listed); err != nil {
			return err
		}
		for _, p := range pairs {
			if p.Linked == nil {
				p.Linked = map[string]bool{}
			}
			linked := t.linkedInto(p.Sides[side].Path)
			harness := s.harnessOf(t, p.Sides[side].Path)
			if len(t.Wrapper()) > 0 && !s.ReadsNoFiles {
				p.Access = HiddenAccess
			}
			for _, path := range slices.Sorted(maps.Keys(linked)) {
				facts := linked[path].facts
				if !harness[path] && !s.ReadsNoFiles {
					p.Access = max(p.Access, facts.access)
				}
				s.applyFacts(p, facts)
				p.sources[side] += facts.checksum
				p.Linked[t.InRepository(facts.dir)] = true
			}
		}
	}
	return nil
}

// inspectListed keeps the packages, and sets their facts.
func (t *Tree) inspectListed(listed []*listedPackage) {
	t.folders, t.listed = map[string]string{}, map[string]*listedPackage{}
	for _, p := range listed {
		if !p.Standard {
			t.folders[plain(p.ImportPath)] = p.Dir
		}
		t.listed[p.ImportPath], p.facts = p, t.sourceFacts(p)
	}
	t.inspectAccess(listed)
}

func (s *Sides) applyFacts(p *Pair, f sourceFacts) {
	p.Starts = p.Starts || f.startsProcesses
	if f.leak != "" {
		p.Sides[Base].Broken = fmt.Errorf("%s would be built from the working tree's %s: refer to it by a relative path within the repository, or copy it with -setup", s.Trees[Base].Name, f.leak)
	}
	if f.shared != "" {
		s.Note(f.shared + " is outside the repository: the base is built with its current content, so changes there are not measured")
	}
	if f.readsPaths && !s.Trees[Work].flags.TrimsPaths() {
		p.Sides[Base].needsPaths, p.Sides[Work].needsPaths = true, true
		if c := s.Checkout; c != nil && len(c.Top) != len(c.Work) {
			s.Note("packages that link runtime.Caller keep their source paths, whose lengths differ between the sides; if a benchmark formats these paths and does not use them to find files, set GOFLAGS=-trimpath")
		}
	}
}

func (t *Tree) sourceFacts(p *listedPackage) (f sourceFacts) {
	if p.Standard {
		return f
	}
	goFiles := slices.Concat(p.GoFiles, p.CgoFiles)
	f.dir, f.startsProcesses = p.Dir, slices.Contains(p.Deps, "os/exec")
	for _, name := range goFiles {
		source, _ := os.ReadFile(t.source(p.Dir, name)) // the build reports an unreadable file
		f.readsPaths, f.checksum = f.readsPaths || readsSourcePaths(source), f.checksum+xxhash.Sum64(source)
		f.linkname = f.linkname || bytes.Contains(source, []byte("//go:linkname"))
		f.startsProcesses = f.startsProcesses || bytes.Contains(source, []byte("StartProcess")) ||
			bytes.Contains(source, []byte("ForkExec"))
		f.listsTypes = f.listsTypes || bytes.Contains(source, []byte(".typelinks")) ||
			bytes.Contains(source, []byte(".typesByString"))
	}
	if _, cached := host.Below(t.goEnv.GOMODCACHE, p.Dir); cached || t.checkout == nil {
		return f
	}
	for _, name := range slices.Concat(goFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles) {
		if name == addedTest && t.overlayFlags != nil {
			continue
		}
		file := host.Resolved(t.source(p.Dir, name))
		if _, ok := host.Below(t.checkout.Top, file); ok {
			continue
		}
		module := host.Resolved(p.Module.Dir)
		if at, ok := host.Below(host.Resolved(t.checkout.Work), file); ok {
			f.leak = cmp.Or(f.leak, at)
		} else if _, ok := host.Below(module, file); ok {
			f.shared = module
		} else {
			f.shared = file
		}
	}
	return f
}

// readsSourcePaths reports whether a Go file imports runtime or runtime/debug, under any name, and
// mentions one of their functions that return source paths.
func readsSourcePaths(source []byte) bool {
	if !bytes.Contains(source, []byte(`"runtime"`)) && !bytes.Contains(source, []byte(`"runtime/debug"`)) {
		return false
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return false
		case text == "Caller" || text == "CallersFrames" || text == "FileLine" || text == "Stack":
			return true
		}
	}
}
