package scorecard

import (
	"cmp"
	"fmt"

	"xidlab/harness/result"
	"xidlab/internal/format"
)

// Reach continues "no violation" with how far the scale check went. Each figure is the lowest of the variants to which
// it applies. The result is "" unless all have had that check.
func Reach(checks []result.Check) string {
	var least [7]int
	for _, c := range checks {
		if c.Workers == 0 {
			return ""
		}
		a := c.Ages
		for i, n := range [...]int{c.Workers, c.Readers, c.ReaderAge, a.Writer, a.Abort, a.Pin, a.Commit} {
			least[i] = cmp.Or(min(least[i], n), least[i], n)
		}
	}
	var ages []string
	for i, what := range []string{"a writer ", "an abort ", "a pin ", "an unfinished commit "} {
		ages = append(ages, when(least[3+i] > 0, what+format.Compact(least[3+i])))
	}
	ages = present(ages...)
	return when(len(checks) > 0, fmt.Sprintf(", nor with %d workers, %d open readers and a reader %s commits old",
		least[0], least[1], format.Compact(least[2]))) +
		when(len(ages) > 0, ", nor with "+and(ages)+" transactions old")
}
