package benchsource

import (
	"fmt"
	"regexp"
	"slices"
)

// A filter is a pattern of go test -bench or -skip: alternatives, each with one
// expression per slash-separated level of a name.
type filter [][]*regexp.Regexp

// parseFilter splits a pattern at the bars and slashes outside of brackets and parentheses.
func parseFilter(pattern string) (f filter, err error) {
	if pattern == "" {
		return nil, nil
	}
	var levels []*regexp.Regexp
	from := 0
	for i, c := range []byte(pattern + "|") {
		if c != '/' && c != '|' {
			continue
		}
		// The text before a separator that is bracketed or escaped does not compile.
		var re *regexp.Regexp
		if re, err = regexp.Compile(pattern[from:i]); err != nil {
			continue
		}
		levels, from = append(levels, re), i+1
		if c == '|' {
			f, levels = append(f, levels), nil
		}
	}
	return f, err
}

// Selected returns the benchmark functions that go test starts under these patterns.
func Selected(functions []string, bench, skip string) ([]string, error) {
	include, err := parseFilter(bench)
	if err != nil {
		return nil, fmt.Errorf("-bench: %w", err)
	}
	exclude, err := parseFilter(skip)
	if err != nil {
		return nil, fmt.Errorf("-skip: %w", err)
	}
	return slices.DeleteFunc(slices.Clone(functions), func(name string) bool {
		return include.levels(name) == 0 || exclude.levels(name) == 1
	}), nil
}

// levels returns the length of the first alternative that matches a function, or 0.
func (f filter) levels(function string) int {
	for _, levels := range f {
		if levels[0].MatchString(function) {
			return len(levels)
		}
	}
	return 0
}
