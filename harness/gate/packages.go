package gate

import (
	"context"
	"encoding/json"
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A testPackage has tests.
type testPackage struct {
	path, dir  string
	benchmarks []string // the benchmark functions that its test files declare
	broken     error    // why it does not load or build, or nil
}

// A listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir                                              string
	GoFiles, CgoFiles, TestGoFiles, XTestGoFiles, InvalidGoFiles []string
	Error                                                        *loadError
	DepsErrors                                                   []*loadError
}

const listedFields = "ImportPath,Dir,GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,InvalidGoFiles,Error,DepsErrors"

type loadError struct{ Pos, Err string }

func (e *loadError) Error() string {
	if e.Pos == "" {
		return e.Err
	}
	return e.Pos + ": " + e.Err
}

func (p *listedPackage) files() []string {
	return slices.Concat(p.GoFiles, p.CgoFiles, p.TestGoFiles, p.XTestGoFiles, p.InvalidGoFiles)
}

// goList runs go list. Errors of single packages and patterns are in the result.
func (t *tree) goList(ctx context.Context, args ...string) (listed []*listedPackage, err error) {
	out, err := t.goTool(ctx, append([]string{"list", "-e", "-json=" + listedFields}, args...)...)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		p := new(listedPackage)
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("cannot read the output of go list in %s: %w", t.name, err)
		}
		listed = append(listed, p)
	}
	return listed, nil
}

// packages returns those of the patterns that have tests, by import path. In a folder
// that is not there are none: it is new, or gone.
func (t *tree) packages(ctx context.Context, patterns []string) (found []testPackage, err error) {
	patterns = slices.DeleteFunc(slices.Clone(patterns), func(p string) bool {
		if start, _, ok := strings.Cut(p, "..."); ok {
			p = start[:strings.LastIndex(start, "/")+1]
		}
		return build.IsLocalImport(p) && !exists(filepath.Join(t.dir, p))
	})
	if len(patterns) == 0 || !exists(t.dir) {
		return nil, nil
	}
	listed, err := t.goList(ctx, patterns...)
	if err != nil {
		return nil, err
	}
	for _, p := range listed {
		if p.Error != nil && len(p.files()) == 0 {
			return nil, t.failure(p.Error.Error(), p.Error)
		}
		if slices.ContainsFunc(p.files(), isTestFile) {
			found = append(found, t.inspect(ctx, p))
		}
	}
	return found, ctx.Err()
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// inspect finds the benchmarks of a package, and whether it loads.
func (t *tree) inspect(ctx context.Context, p *listedPackage) testPackage {
	pkg := testPackage{path: p.ImportPath, dir: p.Dir}
	parsed := true
	for _, file := range p.files() {
		if !isTestFile(file) {
			continue
		}
		names, err := declaredBenchmarks(filepath.Join(p.Dir, file))
		parsed = parsed && err == nil
		for _, name := range names {
			if !slices.Contains(pkg.benchmarks, name) {
				pkg.benchmarks = append(pkg.benchmarks, name)
			}
		}
	}
	switch {
	case p.Error != nil:
		pkg.broken = t.failure(p.Error.Error(), p.Error)
	case len(p.DepsErrors) > 0:
		pkg.broken = t.failure(p.DepsErrors[0].Error(), p.DepsErrors[0])
	case !parsed: // the toolchain decides: it may know newer syntax than our parser
		pkg.broken = t.build(ctx, pkg, 1, os.DevNull)
	}
	return pkg
}
