package gate

import (
	"fmt"
	"go/build"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// sameFolders returns the folders of the module at root that are the working tree's on both sides. They have the
// packages that the workloads import, except the managers and what those import.
func sameFolders(root string) (folders []string, err error) {
	all, err := imported(root, true, path.Clean(gatePackage))
	if err != nil {
		return nil, err
	}
	managers, err := imported(root, false, slices.DeleteFunc(slices.Clone(all), func(pkg string) bool {
		return !strings.HasPrefix(pkg, "variants/") && !strings.HasPrefix(pkg, "core/")
	})...)
	for _, pkg := range all {
		if strings.HasPrefix(pkg, "harness/") {
			folders = append(folders, "harness")
		} else if pkg != "variants" && !slices.Contains(managers, pkg) {
			folders = append(folders, pkg)
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders), err
}

// imported returns the packages, and all others of the module that they import. With tests, it also follows the
// tests of the first.
func imported(root string, tests bool, packages ...string) ([]string, error) {
	for i := 0; i < len(packages); i++ {
		pkg, err := build.ImportDir(filepath.Join(root, packages[i]), 0)
		if err != nil {
			return nil, err
		}
		if i == 0 && tests {
			pkg.Imports = slices.Concat(pkg.Imports, pkg.TestImports, pkg.XTestImports)
		}
		for _, name := range pkg.Imports {
			if local, ok := strings.CutPrefix(name, "xidlab/"); ok && !slices.Contains(packages, local) {
				packages = append(packages, local)
			}
		}
	}
	return packages, nil
}

// ownModule returns the root of the module of xbench, of which dir is a folder.
func ownModule(dir string) (string, error) {
	for at := dir; ; at = filepath.Dir(at) {
		if mod, err := os.ReadFile(filepath.Join(at, "go.mod")); err == nil && modfile.ModulePath(mod) == "xidlab" {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s is not in the module of xbench's workloads: add -pkg ./... to compare its Go benchmarks, or -with PACKAGE for a manager", dir)
		}
	}
}
