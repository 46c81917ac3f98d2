package scorecard

import (
	"cmp"
	"fmt"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
)

// opensWithChange reports whether the first of [changes] is the headline. The memory of a long reader would precede it.
func opensWithChange(v *verdict.Verdict) bool { return len(v.Changes) > 0 && v.Reader == nil }

// changes returns a sentence for each effect of a mode on the only variant. The first has their scope.
func changes(v *verdict.Verdict) (list []string) {
	for i, c := range v.Changes {
		scope := when(i == 0, " "+where(v, c.Scope)+" on "+format.Plural(c.CPUs, "CPU"))
		if c.With.Pinned == c.Without.Pinned {
			list = append(list, fmt.Sprintf("With gc %s, %s has %s its throughput with gc %s%s (%spinned).",
				c.With.GC, c.Of, times(c.Figure, true), c.Without.GC, scope, when(!c.With.Pinned, "un")))
			continue
		}
		answer := "This run cannot tell whether pinning pays"
		switch {
		case c.Clear():
			answer = cmp.Or(when(c.Median > 1, "Pinning pays"), "Pinning costs throughput")
		case c.Slight():
			answer = "Pinning makes little difference"
		}
		list = append(list, fmt.Sprintf("%s: with gc %s, %s has %s its unpinned throughput%s.%s", answer, c.With.GC, c.Of,
			times(c.Figure, true), scope, when(i == 0 && !c.Clear() && !c.Slight(), " Take more samples with -slices 100.")))
	}
	return list
}

// allocates continues a subject, if the variants of the gain differ clearly in their allocated bytes.
func allocates(v *verdict.Verdict, subject string) string {
	if !v.MoreBytes {
		return ""
	}
	return fmt.Sprintf("%s allocates %s against %s bytes per %s", subject, format.Significant(v.Garbage[0].Bytes, 2),
		format.Significant(v.Garbage[1].Bytes, 2), cmp.Or(v.Gain.Cases[0].Unit, "op"))
}

// pauses compares the Go GC's pauses of those variants. It is "" if the pauses are negligible.
func pauses(v *verdict.Verdict) string {
	if v.Garbage == nil || max(v.Garbage[0].Pauses, v.Garbage[1].Pauses) < verdict.LeastPauses {
		return ""
	}
	return fmt.Sprintf("Go GC pauses take %s %% of the time with %s, and %s %% with %s.",
		format.Significant(100*v.Garbage[0].Pauses, 2), v.Gain.Of, format.Significant(100*v.Garbage[1].Pauses, 2), v.Gain.Over)
}
