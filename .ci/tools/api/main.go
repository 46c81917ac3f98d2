// Api compares the exported API of two copies of a module, with and without the sim tag. See .ci/apidiff.
//
//	api OLD NEW [ADDITIONS]
//
// It exits with 1 on an incompatible change, or unless the additions are exactly the lines of the file ADDITIONS.
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: api OLD NEW [ADDITIONS]")
		os.Exit(2)
	}
	problems, err := compare(os.Args[1], os.Args[2], strings.Join(os.Args[3:], ""))
	if err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(2)
	}
	if len(problems) > 0 {
		fmt.Println(strings.Join(problems, "\n"))
		os.Exit(1)
	}
}

// compare returns a line for each problem. If list is "", any addition is allowed.
func compare(oldDir, newDir, list string) (problems []string, err error) {
	added := map[string]bool{}
	for _, tags := range []string{"", "sim"} {
		before, oldErr := load(oldDir, tags)
		after, newErr := load(newDir, tags)
		if err := errors.Join(oldErr, newErr); err != nil {
			return nil, err
		}
		for _, c := range apidiff.ModuleChanges(before, after).Changes {
			if c.Compatible {
				added[c.Message] = true
			} else {
				problems = append(problems, fmt.Sprintf("incompatible with -tags=%s: %s", tags, c.Message))
			}
		}
	}
	if list == "" {
		return problems, nil
	}
	text, err := os.ReadFile(list)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' && !added[line] {
			problems = append(problems, fmt.Sprintf("no addition, so delete it from %s: %s", list, line))
		}
		delete(added, line)
	}
	for _, line := range slices.Sorted(maps.Keys(added)) {
		problems = append(problems, fmt.Sprintf("unexport it, or add this line to %s: %s", list, line))
	}
	return problems, nil
}

// load returns the packages that other modules can import. With NeedDeps, the types come from the sources, which is
// faster than compiling them.
func load(dir, tags string) (*apidiff.Module, error) {
	loaded, err := packages.Load(&packages.Config{
		Dir: dir, BuildFlags: []string{"-buildvcs=false", "-tags=" + tags},
		Env:  append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedModule | packages.NeedTypes | packages.NeedImports | packages.NeedDeps,
	}, "./...")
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
