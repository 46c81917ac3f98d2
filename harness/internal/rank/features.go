package rank

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// UnequalWork is the caveat for the rows that [Unequal] reports.
const UnequalWork = "session-horizon compares unequal work: a manager with only sessions may ignore active xids."

// MissingFeatures returns sentences that say what the variants cannot do, or "". Variants that lack the same share one.
// With brief, a long list has only its last two features, which matter most to a database.
func MissingFeatures(r *measured.Run, variants []string, brief bool) string {
	var ends []string
	who, singular := map[string][]string{}, map[string]string{}
	for _, v := range variants {
		facts, lacks := r.Designs.Of(v).Facts, []string(nil)
		for _, f := range format.Features {
			if slices.Contains(strings.Split(facts.Lacks, ","), f.Interface) {
				lacks = append(lacks, f.Offers)
			}
		}
		end := " cannot do " + format.List(lacks, "or") + "."
		if more := len(lacks) - 2; brief && more > 1 {
			what := fmt.Sprintf("%s and %d more features.", strings.Join(lacks[more:], ", "), more)
			end = " lack " + what
			singular[end] = " lacks " + what
		}
		if facts.Adapted {
			end = " ran only through sessions, so this run shows nothing about further features."
		}
		if who[end] = append(who[end], v); len(lacks) > 0 && len(who[end]) == 1 {
			ends = append(ends, end)
		}
	}
	for i, end := range ends {
		variants := who[end]
		if len(variants) == 1 {
			end = cmp.Or(singular[end], end)
		}
		ends[i] = format.Line(format.List(variants, "and")) + end
	}
	return strings.Join(ends, " ")
}

// Conflicts returns a sentence with the cases of a store in which most transactions abort, if there are any.
func Conflicts(r *measured.Run) []string {
	m := New(r)
	if m == nil {
		return nil
	}
	var names []string
	for _, c := range m.Cases(m.Ends()...) {
		for _, e := range c.Entries {
			if percent, _ := e.Row.Metric("write-conflicts-percent"); percent > 50 {
				names = append(names, c.Row.FullName()+" with "+format.Plural(c.Row.Threads, "thread"))
				break
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{"Only commits count, and most transactions end in a write conflict on " +
		format.First(names, 2) + "."}
}
