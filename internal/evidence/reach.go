package evidence

import (
	"cmp"
	"fmt"

	"xidlab/internal/format"
)

// Reach continues "no violation" with how far the scale check went. Each figure is the lowest of the variants to which
// it applies. The result is "" unless all have had that check.
func Reach(checks []Checked) string {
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
	if len(checks) == 0 {
		return ""
	}
	text := fmt.Sprintf(", nor with %d workers, %d open readers and a reader %s commits old",
		least[0], least[1], format.Compact(least[2]))
	var ages []string
	for i, what := range []string{"a writer ", "an abort ", "a pin ", "an unfinished commit "} {
		if least[3+i] > 0 {
			ages = append(ages, what+format.Compact(least[3+i]))
		}
	}
	if len(ages) > 0 {
		text += ", nor with " + format.List(ages, "and") + " transactions old"
	}
	return text
}
