package survey

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/format"
)

// List writes the workloads and the levels.
func List(out io.Writer) error {
	w := format.Columns(out)
	for _, l := range levels.Workloads {
		fmt.Fprintf(w, "%s\t%s\n", l.Name, l.About)
	}
	fmt.Fprintln(w)
	for _, l := range allLevels {
		fmt.Fprintf(w, "%v\t%s\n", judged(l), expected(l))
	}
	return w.Flush()
}

// expected describes which anomalies must occur at an isolation level, and which must not.
func expected(l mvcc.Level) string {
	p, has := shows(l)
	switch {
	case !has:
		return "shows no anomaly"
	case p == isolation.G2:
		return "shows G2 (write skew), and nothing worse"
	}
	return fmt.Sprintf("shows %v, and no G0, G1a, G1b, G1c", p)
}

// table has the anomalies that occurred at each isolation level, and those that were expected.
func table(reports []*findings) string {
	var b strings.Builder
	w := format.Columns(&b)
	fmt.Fprintln(w, "VARIANT\tLEVEL\tRUNS\tCOMMITTED\tCONFLICTS\tREFUSED\tANOMALIES (RUNS)")
	left := 0
	var shownLevels []mvcc.Level
	for _, r := range reports {
		for i := range r.Tallies {
			t := &r.Tallies[i]
			if !slices.Contains(shownLevels, t.Level) {
				shownLevels = append(shownLevels, t.Level)
			}
			var shown []string
			for _, a := range t.Shown {
				shown = append(shown, fmt.Sprintf("%s %d", a.Name(), a.Count))
			}
			what := cmp.Or(strings.Join(shown, "; "), "none")
			switch {
			case t.Unsupported && t.Runs == 0:
				what = "not supported"
			case t.Runs == 0:
				what = "not run"
			case len(t.Skipped) > 0:
				what += " (skipped for lack of a capability: " + strings.Join(t.Skipped, ", ") + ")"
			}
			fmt.Fprintf(w, "%s\t%v\t%d\t%s\t%s\t%s\t%s\n", r.Name, judged(t.Level), t.Runs, format.Compact(t.Committed), format.Compact(t.Conflicts), format.Compact(t.Refused), what)
		}
		left += r.Left
	}
	_ = w.Flush() // a Builder takes all
	b.WriteString("\nexpected\n")
	for _, l := range shownLevels {
		fmt.Fprintf(&b, "  %-20s%s\n", judged(l), expected(l))
	}
	b.WriteString("conflicts: transactions aborted by a write conflict or a duplicate key; refused: serialization\nfailures; docs/verification.md explains the anomalies\n")
	if left > 0 {
		fmt.Fprintf(&b, "note: %d runs of the first round did not fit in the time limit: use a longer -duration\n", left)
	}
	return b.String()
}

// strongest returns lines of text that say which consistency models a history is proven to
// satisfy, and which are undecided. An isolation level has several forms, such as strong-session
// and strict. For each level, the lines name the strongest form that is satisfied and the weakest
// that is undecided.
func strongest(v *isolation.Verdict) []string {
	var kept, reasons []string
	undecided := map[string][]string{} // by reason
	for _, l := range isolation.Levels {
		strongest := ""
		for _, order := range []isolation.Order{isolation.AnyOrder, isolation.SessionOrder, isolation.RealTimeOrder} {
			m := isolation.Model{Level: l, Order: order}
			j := v.Judge(m)
			if j.Outcome == isolation.Undecided {
				if undecided[j.Reason] == nil {
					reasons = append(reasons, j.Reason)
				}
				undecided[j.Reason] = append(undecided[j.Reason], m.String())
			}
			if j.Outcome != isolation.Kept {
				break
			}
			strongest = m.String()
		}
		if strongest != "" {
			kept = append(kept, strongest)
		}
	}
	var lines []string
	switch {
	case kept != nil:
		lines = append(lines, "the history satisfies "+strings.Join(kept, ", "))
	case reasons == nil:
		lines = append(lines, "the history satisfies no level")
	}
	for _, reason := range reasons {
		lines = append(lines, fmt.Sprintf("undecided: %s: %s", strings.Join(undecided[reason], ", "), reason))
	}
	return lines
}
