package report

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// headlineMode is the value of -mode that matches every mode, so that the one with the highest rank is taken.
const headlineMode = "headline"

// onlyVariants marks the variants of r that a -variant flag selects. A name that r has only with parameters
// selects all of those.
func onlyVariants(r *measured.Run, list []string) (*measured.Run, error) {
	if list == nil {
		return r, nil
	}
	shown, err := selectedNames(list, slices.Sorted(slices.Values(verdict.Variants(r))))
	return verdict.Showing(r, shown), err
}

func selectedNames(list []string, all []string) (shown []string, err error) {
	names, err := parameter.ExpandVariants(list, all)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		name, err := inspect.StoredName(name, all)
		if err != nil {
			return nil, err
		}
		selected := func(v string) bool { return v == name || !slices.Contains(all, name) && parameter.Base(v) == name }
		if !slices.ContainsFunc(all, selected) {
			return nil, fmt.Errorf("the run has no variant %q: choose from %s, or measure it with xbench run -variant",
				name, format.Line(strings.Join(all, ", ")))
		}
		shown = append(shown, verdict.Only(all, selected)...)
	}
	return shown, nil
}

// onlyMode keeps one mode in each stage of r. It is the one with the highest rank among those that have all words
// of the -mode flag, such as "pinned/gc=off".
func onlyMode(r *measured.Run, mode string) (*measured.Run, error) {
	if mode == "" {
		return r, nil
	}
	words := func(s string) []string {
		return strings.FieldsFunc(s, func(c rune) bool { return strings.ContainsRune("/=, ", c) })
	}
	part, found, known := *r, mode == headlineMode, []string{headlineMode}
	for _, rows := range append([]*[]measured.Row{&part.Rows}, part.AllLists()...) {
		var best *measured.Row
		for _, row := range (&measured.Run{Rows: *rows}).Measured() {
			if name := strings.Replace(row.Mode(), ", gc ", "/gc=", 1); !slices.Contains(known, name) {
				known = append(known, name)
			}
			lacks := func(word string) bool { return word != headlineMode && !slices.Contains(words(row.Mode()), word) }
			if !slices.ContainsFunc(words(mode), lacks) && (best == nil || r.ModeRank(row) > r.ModeRank(best)) {
				best, found = row, true
			}
		}
		*rows = slices.DeleteFunc(slices.Clone(*rows), func(row measured.Row) bool {
			return row.Variant != measured.Reference && (best == nil || row.Mode() != best.Mode())
		})
	}
	if !found {
		return nil, fmt.Errorf("the run has no mode %q: choose from %s, or measure it with -pinned and -gc of xbench run",
			mode, strings.Join(known, ", "))
	}
	return &part, nil
}
