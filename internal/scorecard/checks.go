package scorecard

import (
	"fmt"
	"slices"

	"xidlab/harness/result"
	"xidlab/internal/format"
)

// A Violation is a breach of the contract that some stage of a run found.
type Violation struct{ Variant, Text string }

// Violations returns those of the check, of the endurance runs and of the workloads.
func Violations(r *result.Run) (list []Violation) {
	for _, c := range r.Checks {
		list = append(list, Violation{c.Variant, c.Violation})
	}
	for _, e := range r.Endurance {
		list = append(list, Violation{e.Variant, e.Violation})
	}
	list = slices.DeleteFunc(list, func(v Violation) bool { return v.Text == "" })
	for _, f := range r.Failures {
		list = append(list, Violation{f.Variant, f.Row + ": " + f.Error})
	}
	return list
}

// CheckNotes says what the short checks without a violation show.
func CheckNotes(checks []result.Check) (notes []string) {
	var operations, workers, readers, ages []int
	var vacuous []string
	for _, c := range checks {
		if c.Passed() {
			operations = append(operations, c.Operations)
			workers, readers, ages = append(workers, c.Workers), append(readers, c.Readers), append(ages, c.ReaderAge)
		} else if c.Violation == "" {
			vacuous = append(vacuous, c.Variant)
		}
	}
	if len(operations) > 0 {
		who := "per variant"
		if len(operations) < len(checks) {
			who = fmt.Sprintf("on %d of %d variants", len(operations), len(checks))
		}
		if slices.Min(workers) > 0 {
			who += ", nor with " + format.Reach(slices.Min(workers), slices.Min(readers), slices.Min(ages))
		}
		notes = append(notes, fmt.Sprintf("No violation in at least %s operations %s; xbench explore checks more.", format.Compact(slices.Min(operations)), who))
	}
	if len(vacuous) > 0 {
		notes = append(notes, "The check of "+format.First(vacuous, 3)+" was vacuous, as hardly any operations overlapped: run xbench check.")
	}
	return notes
}
