package instrument

import (
	"cmp"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	"golang.org/x/tools/go/packages"

	// The rewritten files need these packages, so go mod vendor must keep them.
	_ "xidlab/sim/hook"
	_ "xidlab/sim/sync"
	_ "xidlab/sim/sync/atomic"
)

// An origin says how a package is treated.
type origin int

const (
	standard   origin = iota // see standardUse
	builtIn                  // part of xbench: never refused
	foreign                  // cannot be rewritten, so it must not synchronize
	downloaded               // rewritten for the model checker; see downloaded.go
	local                    // rewritten
)

// minVersion is the language version of the inserted code, which ranges over functions.
const minVersion = "go1.23"

// A Target is the system that runs the rewritten code: the model checker or the simulated machine.
type Target int

const (
	ModelChecker Target = iota // built with the sim tag; users' packages and their libraries are rewritten
	Simulator                  // built with the predict tag; xidlab's managers and workloads are rewritten too (see costs.go)
)

func (t Target) String() string { return [...]string{"the model checker", "the simulator"}[t] }

// Tag returns the build tag of the target.
func (t Target) Tag() string { return [...]string{"sim", "predict"}[t] }

// Main returns the package that imports all of xidlab's code that the target's program needs.
func (t Target) Main() string { return [...]string{"xidlab/cli", "xidlab/sim/simulator"}[t] }

// A program is the packages that a manager is built from.
type program struct {
	Target
	dir       string
	origins   map[string]origin            // by import path, as the next two
	sources   map[string]*packages.Package // all but the standard ones
	obstacles map[string][]obstacle
	unchecked map[string]string // what of a package is not rewritten
	tests     []string          // the import paths of the packages that [Tests] stands for
}

// An Overlay is the rewritten code of some packages. Unchecked and Refused are keyed by their
// import paths.
type Overlay struct {
	Files   map[string][]byte           // by absolute file name
	Modules map[string]*packages.Module // of the files, by path

	// Unchecked lists imported code that uses no synchronization and is not rewritten. The model checker
	// names only what its searches reach; see markUnchecked.
	Unchecked map[string][]string
	Refused   map[string]*Refusal
}

// Overlay rewrites the packages with the import paths in paths, which must compile, and their
// imports. The go command runs in dir, with the additional environment variables env and the
// build flags in flags.
func (t Target) Overlay(ctx context.Context, dir string, env, flags, paths []string) (*Overlay, error) {
	p, err := t.load(ctx, dir, env, flags, paths)
	if err != nil {
		return nil, err
	}
	o := &Overlay{map[string][]byte{}, map[string]*packages.Module{}, map[string][]string{}, map[string]*Refusal{}}
	var accepted []string
	for _, path := range paths {
		if r := p.refusal(path); r != nil {
			o.Refused[path] = r
			continue
		}
		for _, imported := range p.imports(path) {
			if accepted = append(accepted, imported); p.unchecked[imported] != "" {
				o.Unchecked[path] = append(o.Unchecked[path], p.unchecked[imported])
			}
		}
	}
	var mu sync.Mutex
	var files errgroup.Group
	files.SetLimit(runtime.GOMAXPROCS(0))
	for path, pkg := range p.sources {
		if !p.rewritten(path) || p.origins[path] != builtIn && !slices.Contains(accepted, path) {
			continue
		}
		o.Modules[pkg.Module.Path] = pkg.Module
		obstacles := p.inspect(path)
		for _, file := range pkg.Syntax {
			files.Go(func() error {
				name := pkg.Fset.File(file.FileStart).Name()
				src, err := os.ReadFile(name)
				if err != nil {
					return err
				}
				text := p.rewrite(pkg, file, string(src), obstacles)
				mu.Lock()
				defer mu.Unlock()
				o.Files[name] = []byte(text)
				return nil
			})
		}
	}
	return o, files.Wait()
}

func (p *program) rewritten(path string) bool {
	return p.origins[path] >= downloaded || p.Target == Simulator && p.origins[path] == builtIn && within(path, simulated...)
}

// imports returns path and what it imports, directly or through local and downloaded packages.
func (p *program) imports(path string) []string {
	found := []string{path}
	if path == Tests {
		found = slices.Clone(p.tests)
	}
	for i := 0; i < len(found); i++ {
		if p.origins[found[i]] < downloaded {
			continue
		}
		for imported := range p.sources[found[i]].Imports {
			if !slices.Contains(found, imported) {
				found = append(found, imported)
			}
		}
	}
	slices.Sort(found)
	return found
}

func (t Target) load(ctx context.Context, dir string, env, flags, paths []string) (*program, error) {
	library := t.Main()
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	cfg := &packages.Config{Context: ctx, Dir: dir, Env: append(os.Environ(), env...), BuildFlags: flags}
	cfg.Mode = packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps | packages.NeedModule
	p := &program{Target: t, dir: dir}
	p.origins, p.sources, p.obstacles = map[string]origin{}, map[string]*packages.Package{}, map[string][]obstacle{}
	p.unchecked = map[string]string{}
	if cfg.Tests = slices.Contains(paths, Tests); cfg.Tests {
		library, paths, cfg.Mode = testLibrary, []string{"."}, cfg.Mode|packages.NeedForTest
	} else {
		paths = append([]string{library}, paths...)
	}
	roots, err := p.loadRoots(cfg, paths)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	used := map[string]bool{} // by xbench itself, which needs real goroutines and clocks
	all := slices.Collect(packages.Postorder(roots))
	for pkg := range packages.Postorder(slices.DeleteFunc(all, func(r *packages.Package) bool { return r.PkgPath != library })) {
		if within(pkg.PkgPath, "xidlab") {
			p.origins[pkg.PkgPath] = builtIn
		}
		// Only the go command's driver uses x/sync, and a rewritten xbench builds nothing.
		used[pkg.PkgPath] = !within(pkg.PkgPath, "golang.org/x/sync")
	}
	var needed []string
	for path := range p.origins {
		if p.rewritten(path) {
			needed = append(needed, path)
		}
	}
	packages.Visit(roots, func(pkg *packages.Package) bool {
		o := cmp.Or(p.origins[pkg.PkgPath], originOf(pkg))
		if p.origins[pkg.PkgPath] = o; o >= foreign {
			needed = append(needed, pkg.PkgPath)
		}
		return o >= foreign
	}, nil)
	if len(needed) == 0 {
		return p, nil
	}
	if !cfg.Tests {
		paths = needed
	}
	cfg.Mode, cfg.ParseFile = cfg.Mode|packages.LoadAllSyntax, declarationsBeside(needed, roots)
	if roots, err = p.loadRoots(cfg, paths); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	for pkg := range packages.Postorder(roots) {
		if !slices.Contains(needed, pkg.PkgPath) {
			continue
		} else if len(pkg.Errors) > 0 {
			return nil, fmt.Errorf("cannot instrument %s: %w", pkg.PkgPath, pkg.Errors[0])
		}
		path, cgo := pkg.PkgPath, !slices.Equal(pkg.GoFiles, pkg.CompiledGoFiles)
		if p.sources[path] = pkg; cgo && p.tests != nil && !slices.Contains(p.tests, path) {
			p.origins[path] = foreign
		}
		if t == ModelChecker && p.origins[path] == foreign && !used[path] && !cgo && !within(path, pureModules...) && !within(path, "xidlab") {
			p.origins[path] = downloaded
		}
		if p.origins[path] == foreign && !within(path, pureModules...) {
			p.unchecked[path] = path
		} else if p.origins[path] >= downloaded && hasAssembly(pkg) {
			p.unchecked[path] = "the assembly of " + path
		}
	}
	return p, nil
}

// declarationsBeside returns a parser that drops the function bodies of all but the needed packages.
//
// So all types come from source. Export data would be faster to read, but the go command would compile every needed
// package for it, which takes as long as the rewritten build.
func declarationsBeside(needed []string, roots []*packages.Package) func(*token.FileSet, string, []byte) (*ast.File, error) {
	unneeded := map[string]bool{}
	for pkg := range packages.Postorder(roots) {
		for _, name := range pkg.GoFiles {
			unneeded[name] = !slices.Contains(needed, pkg.PkgPath)
		}
	}
	return func(fset *token.FileSet, name string, src []byte) (*ast.File, error) {
		file, err := parser.ParseFile(fset, name, src, parser.ParseComments|parser.SkipObjectResolution)
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && unneeded[name] {
				f.Body = nil
			}
		}
		return file, err
	}
}

func originOf(pkg *packages.Package) origin {
	switch m := pkg.Module; {
	case m == nil && len(pkg.Errors) == 0:
		return standard
	case within(pkg.PkgPath, "xidlab/sim", "xidlab/core"):
		return builtIn
	case m == nil, version.Compare("go"+m.GoVersion, minVersion) < 0:
		return foreign
	case m.Main, m.Replace != nil && m.Replace.Version == "":
		return local
	}
	return foreign
}

// within reports whether an import path is one of roots, or below one.
func within(path string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return strings.HasPrefix(path+"/", root+"/") })
}
