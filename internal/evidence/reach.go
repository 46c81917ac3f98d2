package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// Reach continues "no violation" with how far the scale check went. Each figure is the lowest of the variants to which
// it applies. The result is "" unless all have had that check.
func Reach(checks []Checked) string {
	if len(checks) == 0 || slices.ContainsFunc(checks, func(c Checked) bool { return c.Workers == 0 }) {
		return ""
	}
	least := func(of func(Checked) int) (n int) {
		for _, c := range checks {
			n = cmp.Or(min(n, of(c)), n, of(c))
		}
		return n
	}
	var ages []string
	add := func(what string, age int) {
		if age > 0 {
			ages = append(ages, fmt.Sprintf("%s (%s)", what, format.Compact(age)))
		}
	}
	for i, what := range []string{"a reader", "a writer", "an abort", "a pin", "an unfinished commit"} {
		add(what, least(func(c Checked) int {
			return [...]int{c.ReaderAge, c.Ages.Writer, c.Ages.Abort, c.Ages.Pin, c.Ages.Commit}[i]
		}))
	}
	for i := range len(Ages{}.Crowds) {
		size := Crowd{Readers: least(func(c Checked) int { return c.Ages.Crowds[i].Readers }),
			Writers: least(func(c Checked) int { return c.Ages.Crowds[i].Writers })}
		add(size.String(), least(func(c Checked) int { return c.Ages.Crowds[i].Age }))
	}
	return fmt.Sprintf(", nor with %d workers and %d young readers, nor beside any one of these (age in transactions): %s",
		least(func(c Checked) int { return c.Workers }), least(func(c Checked) int { return c.Readers }),
		strings.Join(ages, ", "))
}
