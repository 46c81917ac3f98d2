package rank

import (
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/internal/format"
)

// UnequalWork is the caveat for the rows that [Unequal] reports.
const UnequalWork = "session-horizon compares unequal work: a manager with only sessions may ignore active xids."

// MissingFeatures returns sentences that say what the variants cannot do, or "". Variants that lack the same share one.
func MissingFeatures(r *result.Run, variants []string) string {
	var ends []string
	who := map[string][]string{}
	for _, v := range variants {
		facts, lacks := r.AboutVariant(v), []string(nil)
		for _, f := range format.Features {
			if slices.Contains(strings.Split(facts.Lacks, ","), f.Interface) {
				lacks = append(lacks, f.Offers)
			}
		}
		end := " cannot do " + format.List(lacks, "or") + "."
		if facts.Adapted {
			end = " ran only through sessions, so this run shows nothing about further features."
		}
		if who[end] = append(who[end], v); len(lacks) > 0 && len(who[end]) == 1 {
			ends = append(ends, end)
		}
	}
	for i, end := range ends {
		ends[i] = format.Line(format.List(who[end], "and")) + end
	}
	return strings.Join(ends, " ")
}
