// Releases runs the black-box tests of a release in a copy of the working tree. The script .ci/releases
// prepares the two folders, and CONTRIBUTING.md has the rules.
//
// Usage: releases EXCEPTIONS RELEASE_DIR WORK_DIR [PACKAGE...]
package main

import (
	"bytes"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 4 {
		log.Fatal("usage: releases EXCEPTIONS RELEASE_DIR WORK_DIR [PACKAGE...]")
	}
	if err := check(os.Args[1], os.Args[2], os.Args[3], os.Args[4:]); err != nil {
		log.Fatal(err)
	}
}

// check runs the tests in the chosen folders, or in all. The release's folder is named after its commit.
func check(exceptionsFile, release, work string, chosen []string) error {
	text, err := os.ReadFile(exceptionsFile)
	if err != nil {
		return err
	}
	exceptions, err := parseExceptions(string(text), filepath.Base(release))
	if err != nil {
		return err
	}
	unchosen := func(dir string) bool { return len(chosen) > 0 && !slices.Contains(chosen, dir) }
	exceptions = slices.DeleteFunc(exceptions, func(e *exception) bool { return unchosen(e.dir) })
	driver, err := namesIn(filepath.Join(work, commands), true)
	if err != nil {
		return err
	}
	v, seen := &verdict{exceptions: exceptions}, map[test]bool{}
	var private, whiteBox int
	for _, tags := range []string{"", "sim"} { // the second build runs only the tests that the first lacks
		files, err := load(release, tags)
		if err != nil {
			return err
		}
		classify(files, driver)
		due := map[string][]string{}
		for _, f := range files {
			if f.public() || f.dir() == "." || f.dir() == repository { // the example's tests use helpers there
				if err := f.write(release, work); err != nil {
					return err
				}
			}
			for _, d := range f.decls {
				t := test{f.dir(), d.test()}
				switch {
				case t.name == "" || seen[t] || unchosen(t.dir):
				case !f.public():
					private++
				case d.whiteBox:
					whiteBox++
				default:
					due[t.dir] = append(due[t.dir], t.name)
				}
				seen[t] = true
			}
		}
		for _, dir := range slices.Sorted(maps.Keys(due)) {
			fmt.Printf("%4d tests of %s %s\n", len(due[dir]), path.Join("xidlab", dir), tags)
			if err := goTest(v, work, tags, dir, due[dir]); err != nil {
				return err
			}
		}
	}
	fmt.Printf("%s: %d tests passed, %d failed with %d listed exceptions, and %d skipped themselves\n",
		filepath.Base(release), v.passed, v.failed, len(exceptions), v.skipped)
	fmt.Printf("left out: %d that use internal names, and %d of internal packages and documents\n", whiteBox, private)
	return v.err()
}

func goTest(v *verdict, work, tags, dir string, names []string) error {
	run := "-run=^(" + strings.Join(names, "|") + ")$"
	cmd := exec.Command("go", "test", "-json", "-count=1", "-vet=off", "-timeout=1h", "-tags="+tags, run, "./"+dir)
	cmd.Dir, cmd.Stderr = work, os.Stderr
	out, err := cmd.Output()
	if _, failed := errors.AsType[*exec.ExitError](err); err != nil && !failed {
		return err
	}
	return v.add(dir, names, bytes.NewReader(out))
}
