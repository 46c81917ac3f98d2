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

// loadPackages loads the packages of [Tests] together with their test files, and all others without.
func (p *program) loadPackages(cfg *packages.Config, paths []string) (loaded []*packages.Package, err error) {
	isTest := func(path string) bool { return path == Tests || slices.Contains(p.tests, path) }
	if others := slices.DeleteFunc(slices.Clone(paths), isTest); len(others) > 0 {
		if loaded, err = packages.Load(cfg, others...); err != nil || len(others) == len(paths) {
			return loaded, err
		}
	}
	with := *cfg
	with.Tests, with.Mode = true, cfg.Mode|packages.NeedForTest
	found, err := packages.Load(&with, ".")
	p.tests = nil
	for _, pkg := range found {
		if pkg.ForTest != "" {
			loaded, p.tests = append(loaded, pkg), append(p.tests, pkg.PkgPath)
		}
	}
	if err == nil && p.tests == nil {
		err = errors.New("the tag sim excludes all test files: remove the build constraint of this test")
	}
	return loaded, err
}
