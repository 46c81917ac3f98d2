package inspect

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// StoredName returns a variant's name as a run with these variants has it, with its parameters in their fixed order.
// An old run can have any name.
func StoredName(name string, stored []string) (string, error) {
	names, err := parameter.Expand([]string{name}, stored)
	if err == nil && len(names) == 1 {
		name = names[0]
	}
	if i := parameter.Match(name, stored); i >= 0 {
		return stored[i], nil
	} else if !IsOwn(parameter.Base(name)) {
		return name, nil
	}
	v, err := variants.Find(name)
	return v.Name, err
}

// IsOwn reports whether a built-in variant has the name.
func IsOwn(name string) bool {
	return slices.ContainsFunc(Own, func(v variants.Variant) bool { return v.Name == name })
}

// Baseline returns the one of the variants that a -baseline flag names, or "" if the flag is empty.
func Baseline(name string, names []string) (string, error) {
	if name == "" {
		return "", nil
	}
	if stored, err := StoredName(name, names); err == nil && slices.Contains(names, stored) {
		return stored, nil
	}
	return "", fmt.Errorf("-baseline %q: name exactly one of %s, or measure it with xbench run -variant",
		name, format.Line(strings.Join(names, ", ")))
}

// SetBaseline applies a -baseline flag to stored runs, of which one at least must have that variant.
func SetBaseline(name string, runs ...*measured.Run) (err error) {
	var names []string
	for _, r := range runs {
		r = r.Without(r.Failed())
		names = slices.Concat(names, r.Variants(), r.StoreRun().Variants())
	}
	slices.Sort(names)
	if name, err = Baseline(name, slices.Compact(names)); name == "" {
		return err
	}
	for _, r := range runs {
		r.Facts.Baseline = name
	}
	return nil
}
