package format

import (
	"fmt"
	"slices"
	"strings"
)

// CheckName returns nil if name is in known, and otherwise an error that suggests a similar name
// if there is one. kind is the noun used in the error, such as "workload" or "variant".
func CheckName(kind, name string, known []string) error {
	best, distance := "", 1+max(2, len(name)/2)
	for _, k := range known {
		if k == name {
			return nil
		}
		d := EditDistance(name, k)
		if strings.HasPrefix(k, name) && name != "" {
			d = 1 // what was typed is an abbreviation
		}
		if d < distance {
			best, distance = k, d
		}
	}
	if best != "" {
		return fmt.Errorf("unknown %s %q: did you mean %q?", kind, name, best)
	}
	return fmt.Errorf("unknown %s %q: known are %s", kind, name, strings.Join(known, ", "))
}

// Choose returns the elements that have the names, in the order of all. No name selects everything.
func Choose[T any](kind string, names []string, all []T, name func(T) string) (chosen []T, err error) {
	var known []string
	for _, x := range all {
		known = append(known, name(x))
		if len(names) == 0 || slices.Contains(names, name(x)) {
			chosen = append(chosen, x)
		}
	}
	for _, n := range names {
		if err := CheckName(kind, n, known); err != nil {
			return nil, err
		}
	}
	return chosen, nil
}
