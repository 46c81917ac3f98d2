package build

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

// A Package is a package with tests. The zero value stands for one that a side lacks.
type Package struct {
	Path, Dir  string
	Benchmarks []string            // the benchmark functions that its test files declare
	Source     benchsource.Package // the declarations of its test files, if it has benchmarks
	Broken     error               // why it does not load or build, or nil
	Unloaded   bool                // a package or file that it needs is missing

	needsPaths bool // it is built without -trimpath
}

func (p Package) builds() bool { return p.Path != "" && p.Broken == nil }

// A listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir, Name string
	Standard              bool
	Module                struct{ Path, Dir, GoVersion string }
	Match, Imports, Deps  []string
	Error                 *loadError
	DepsErrors            []*loadError

	GoFiles, CgoFiles, TestGoFiles, XTestGoFiles, InvalidGoFiles         []string
	CFiles, CXXFiles, HFiles, SFiles, SysoFiles, SwigFiles, SwigCXXFiles []string

	EmbedFiles     []string
	DefaultGODEBUG string

	facts sourceFacts // inspectSources sets them
}

const listedFields = "ImportPath,Dir,Name,Standard,Module,Match,Imports,Deps,Error,DepsErrors,EmbedFiles,DefaultGODEBUG," +
	"GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,InvalidGoFiles,CFiles,CXXFiles,HFiles,SFiles,SysoFiles,SwigFiles,SwigCXXFiles"

type loadError struct{ Pos, Err foreign.Text }

func (e *loadError) text() foreign.Text { return foreign.Join(": ", e.Pos, e.Err) }

func (p *listedPackage) files() []string {
	return slices.Concat(p.GoFiles, p.CgoFiles, p.TestGoFiles, p.XTestGoFiles, p.InvalidGoFiles)
}

// goList runs go list. Errors of single packages and patterns are in the result.
func (t *Tree) goList(ctx context.Context, args ...string) (listed []*listedPackage, err error) {
	out, err := t.goTool(ctx, append([]string{"list", "-e", "-buildvcs=false", "-json=" + listedFields}, args...)...)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		p := new(listedPackage)
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("cannot read the output of go list in %s: %w", t.Name, err)
		}
		listed = append(listed, p)
	}
	return listed, nil
}

// A selection is what some patterns match on one side. matched and missing are keyed by cleaned patterns.
type selection struct {
	packages []Package
	modules  map[string]string // the paths of the modules that were reached, by their folders
	matched  map[string]bool
	missing  map[string]error // what the pattern names is new, removed or mistyped
}

// packages returns the packages of the patterns that have tests.
func (t *Tree) packages(ctx context.Context, patterns []string) (selection, error) {
	s := selection{modules: map[string]string{}, matched: map[string]bool{}, missing: map[string]error{}}
	var present []string
	for _, pattern := range patterns {
		if dir := t.patternRoot(pattern); dir != "" && !host.Exists(dir) {
			s.missing[path.Clean(pattern)] = fmt.Errorf("no package of %s has tests: there is no folder %s", pattern, dir)
		} else if dir == "" || t.checkout == nil || !t.checkout.LacksModule(dir) {
			present = append(present, pattern)
		}
	}
	if len(present) == 0 {
		return s, nil
	}
	listed, err := t.goList(ctx, append([]string{"--"}, present...)...)
	if err != nil {
		return s, err
	}
	for _, p := range listed {
		if p.Error != nil && len(p.files()) == 0 {
			err := t.failure(p.Error.text())
			if !p.Error.Err.Matches(missingPackage) || len(p.Match) == 0 {
				return s, err
			}
			for _, pattern := range p.Match {
				s.missing[path.Clean(pattern)] = err
			}
			continue
		}
		for _, pattern := range p.Match {
			s.matched[path.Clean(pattern)] = true
		}
		s.modules[p.Module.Dir] = p.Module.Path
		if slices.ContainsFunc(p.files(), isTestFile) {
			s.packages = append(s.packages, t.inspect(ctx, p))
		}
	}
	return s, ctx.Err()
}

// patternRoot returns the folder where a pattern starts, or "" for an import path.
func (t *Tree) patternRoot(pattern string) string {
	if start, _, ok := strings.Cut(pattern, "..."); ok {
		pattern = start[:strings.LastIndex(start, "/")+1]
	}
	if !modfile.IsDirectoryPath(pattern) {
		return ""
	}
	return host.AbsoluteIn(t.dir, pattern)
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// inspect finds the benchmarks of a package, and whether it loads.
func (t *Tree) inspect(ctx context.Context, p *listedPackage) Package {
	pkg := Package{Path: p.ImportPath, Dir: p.Dir}
	var testFiles []string
	parsed := true
	for _, file := range p.files() {
		if !isTestFile(file) {
			continue
		}
		names, err := benchsource.Declared(t.source(p.Dir, file))
		testFiles = append(testFiles, t.source(p.Dir, file))
		parsed = parsed && err == nil
		pkg.Benchmarks = append(pkg.Benchmarks, names...)
	}
	if len(pkg.Benchmarks) > 0 {
		pkg.Source = benchsource.Parse(testFiles)
	}
	pkg.Unloaded = p.Error != nil || len(p.DepsErrors) > 0
	switch {
	case p.Error != nil:
		pkg.Broken = t.failure(p.Error.text())
	case len(p.DepsErrors) > 0:
		pkg.Broken = t.failure(p.DepsErrors[0].text())
	case !parsed: // the toolchain decides: it may know newer syntax than our parser
		pkg.Broken = t.build(ctx, pkg, 1, os.DevNull)
	}
	return pkg
}
