package instrument

import (
	"errors"
	"slices"

	"golang.org/x/tools/go/packages"
)

// Tests stands for the tests of the working directory, if it is the only path given to [Target.Overlay].
//
// Tests import much that their engine does not use. So their packages get the leniency of libraries: most obstacles
// end a search only if it reaches them.
const Tests = "(tests)"

// testLibrary takes the place of [Target.Main] in such tests.
const testLibrary = "xidlab/cli/xidtest"

// loadRoots loads packages. For [Tests] it returns only those that have the test files.
func (p *program) loadRoots(cfg *packages.Config, paths []string) ([]*packages.Package, error) {
	roots, err := packages.Load(cfg, paths...)
	if err != nil || !cfg.Tests {
		return roots, err
	}
	roots, p.tests = slices.DeleteFunc(roots, func(pkg *packages.Package) bool { return pkg.ForTest == "" }), nil
	for _, pkg := range roots {
		p.tests = append(p.tests, pkg.PkgPath)
	}
	if p.tests == nil {
		err = errors.New("the tag sim excludes all test files: remove the build constraint of this test")
	}
	return roots, err
}
