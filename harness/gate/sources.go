package gate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/benchsource"
)

// sourceFacts describes the sources of a package that is linked into a test binary.
type sourceFacts struct {
	readsPaths bool   // it asks the runtime for source paths
	leak       string // a file that the base takes from the working tree
	shared     string // a module or file that the base takes from outside the repository
	checksum   uint64 // of its Go files
	dir        string
}

// inspectSources looks at everything that the benchmarks link. It decides which packages
// keep their paths, and marks a package of the base broken if it uses the working tree.
func (e *Experiment) inspectSources(ctx context.Context) error {
	for side, t := range e.trees {
		var pairs []*pair
		args := []string{"-deps", "-test"}
		for i, p := range e.packages {
			if pkg := p.sides[side]; len(pkg.benchmarks) > 0 {
				e.facts(p.path).tests[side] = benchsource.Parse(pkg.testFiles)
			}
			if pkg := p.sides[side]; len(pkg.benchmarks) > 0 && pkg.broken == nil {
				pairs, args = append(pairs, &e.packages[i]), append(args, pkg.path)
			}
		}
		if len(pairs) == 0 || Side(side) == B && t == e.trees[A] {
			continue
		}
		listed, err := t.goList(ctx, args...)
		if err != nil {
			return err
		}
		deps, facts := map[string][]string{}, map[string]sourceFacts{}
		t.folders = map[string]string{}
		for _, p := range listed {
			if name, _, _ := strings.Cut(p.ImportPath, " "); !p.Standard {
				t.folders[name] = p.Dir
			}
			deps[p.ImportPath], facts[p.ImportPath] = p.Deps, t.sourceFacts(p)
		}
		for _, p := range pairs {
			for _, dep := range deps[p.sides[side].path+".test"] {
				e.applyFacts(p, facts[dep])
				e.facts(p.path).sources[side] += facts[dep].checksum
				e.facts(p.path).linked[e.inRepository(Side(side), facts[dep].dir)] = true
			}
		}
	}
	return nil
}

func (e *Experiment) applyFacts(p *pair, f sourceFacts) {
	if f.leak != "" {
		p.sides[A].broken = fmt.Errorf("%s would be built from the working tree's %s: refer to it by a relative path within the repository, or copy it with -setup", e.trees[A].name, f.leak)
	}
	if f.shared != "" {
		e.note(f.shared + " is outside the repository: the base is built with its current content, so changes there are not measured")
	}
	if f.readsPaths && !e.trees[B].flags.TrimsPaths() {
		p.sides[A].needsPaths, p.sides[B].needsPaths = true, true
		// An overlay names files by their real paths.
		if a := e.trees[A]; a != e.trees[B] && (len(a.overlay) > 0 || !a.checkout.makeAlias()) {
			e.note("packages that link runtime.Caller keep their source paths, whose lengths differ between the sides; if a benchmark formats these paths and does not use them to find files, set GOFLAGS=-trimpath")
		}
	}
}

func (t *tree) sourceFacts(p *listedPackage) (f sourceFacts) {
	if p.Standard {
		return f
	}
	goFiles := slices.Concat(p.GoFiles, p.CgoFiles)
	f.dir = p.Dir
	for _, name := range goFiles {
		source, _ := os.ReadFile(t.source(p.Dir, name)) // the build reports an unreadable file
		f.readsPaths, f.checksum = f.readsPaths || readsSourcePaths(source), f.checksum+xxhash.Sum64(source)
	}
	// CI systems often keep the module cache in the working tree.
	if _, cached := below(t.goEnv.GOMODCACHE, p.Dir); cached || t.checkout == nil {
		return f
	}
	for _, name := range slices.Concat(goFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles) {
		if name == addedTest && t.overlayFlags != nil {
			continue
		}
		file := resolved(t.source(p.Dir, name))
		if _, ok := below(t.checkout.top, file); ok {
			continue
		}
		module := resolved(p.Module.Dir)
		if at, ok := below(resolved(t.checkout.work), file); ok {
			f.leak = cmp.Or(f.leak, at)
		} else if _, ok := below(module, file); ok {
			f.shared = module
		} else {
			f.shared = file
		}
	}
	return f
}

// readsSourcePaths reports whether a Go file imports runtime, under any name, and mentions
// one of its functions that return source paths.
func readsSourcePaths(source []byte) bool {
	if !bytes.Contains(source, []byte(`"runtime"`)) {
		return false
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return false
		case text == "Caller" || text == "CallersFrames" || text == "FileLine":
			return true
		}
	}
}
