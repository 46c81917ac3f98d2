package main

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/explore"
)

// A count is a number about the code itself.
type count struct {
	from string // where it is counted
	n    func(e *engine) (int, error)
}

// counts lists them by name.
var counts = map[string]count{
	"programs": {"harness/explore", func(*engine) (int, error) { return len(explore.Programs), nil }},
	"cases":    {"core/coretest", (*engine).kitCases},
}

var codeVerbs = map[string]verb{
	"count": {"count WHAT", func(e *engine, c *call, s style) (value, error) {
		if err := c.want("what to count"); err != nil {
			return value{}, err
		}
		what, ok := counts[c.args[0]]
		if !ok {
			return value{}, unknown("count of", c.args[0], slices.Collect(maps.Keys(counts)))
		}
		n, err := what.n(e)
		return countValue(n, what.from), err
	}},
}

// source returns the concatenated Go files of a folder, without tests.
func (e *engine) source(folder string) (all []byte, err error) {
	names, err := fs.Glob(e.root, path.Join(folder, "*.go"))
	for _, name := range slices.DeleteFunc(names, isTest) {
		src, err := fs.ReadFile(e.root, name)
		if err != nil {
			return nil, err
		}
		all = append(all, src...)
	}
	_, err = some(len(all), err, "Go files in "+folder)
	return all, err
}

func isTest(name string) bool { return strings.HasSuffix(name, "_test.go") }

var caseName = regexp.MustCompile(`"case (\d+): `)

// kitCases counts the faults of other systems that the kit has tests of: by the
// numbers that these begin with, as one may need several.
func (e *engine) kitCases() (int, error) {
	seen := map[string]bool{}
	src, err := e.source("core/coretest")
	for _, m := range caseName.FindAllSubmatch(src, -1) {
		seen[string(m[1])] = true
	}
	return some(len(seen), err, "cases in core/coretest")
}

// some is an error if nothing was counted: the code is not where it was.
func some(n int, err error, what string) (int, error) {
	if err == nil && n == 0 {
		err = fmt.Errorf("there are no %s", what)
	}
	return n, err
}
