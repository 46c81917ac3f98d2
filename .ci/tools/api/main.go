// Api compares the exported API of two copies of a module, with and without the sim tag. See .ci/apidiff.
//
//	api OLD NEW PACKAGE...
//
// It exits with 1 on an incompatible change, unless the section "Unreleased" of the new copy's changelog has the
// changed name as code.
package main

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 4 {
		fmt.Fprintln(os.Stderr, "usage: api OLD NEW PACKAGE...")
		os.Exit(2)
	}
	problems, err := compare(os.Args[1], os.Args[2], os.Args[3:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(2)
	}
	if len(problems) > 0 {
		fmt.Println(strings.Join(problems, "\n"))
		os.Exit(1)
	}
}

// compare returns a line for each problem.
func compare(oldDir, newDir string, patterns []string) (problems []string, err error) {
	changelog, err := os.ReadFile(filepath.Join(newDir, "CHANGELOG.md"))
	if err != nil {
		return nil, err
	}
	_, unreleased, _ := strings.Cut(string(changelog), "## Unreleased\n")
	unreleased, _, _ = strings.Cut(unreleased, "\n## ")
	for _, tags := range []string{"", "sim"} {
		before, oldErr := load(oldDir, tags, patterns)
		after, newErr := load(newDir, tags, patterns)
		if err := errors.Join(oldErr, newErr); err != nil {
			return nil, err
		}
		for _, c := range apidiff.ModuleChanges(before, after).Changes {
			name, _, _ := strings.Cut(c.Message, ": ") // apidiff has no field for the name
			if !c.Compatible && !strings.Contains(unreleased, "`"+path.Base(name)+"`") {
				problems = append(problems, fmt.Sprintf("incompatible with -tags=%s: %s", tags, c.Message))
			}
		}
	}
	return problems, nil
}

// load returns the packages that other modules can import. With NeedDeps, the types come from the sources, which is
// faster than compiling them.
func load(dir, tags string, patterns []string) (*apidiff.Module, error) {
	loaded, err := packages.Load(&packages.Config{
		Dir: dir, BuildFlags: []string{"-buildvcs=false", "-tags=" + tags},
		Env:  append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedModule | packages.NeedTypes | packages.NeedImports | packages.NeedDeps,
	}, patterns...)
	if err != nil {
		return nil, err
	}
	if len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		return nil, fmt.Errorf("cannot read the packages in %s with -tags=%s", dir, tags)
	}
	m := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, p := range loaded {
		if !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			m.Packages = append(m.Packages, p.Types)
		}
	}
	return m, nil
}
