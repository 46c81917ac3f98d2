package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"xidlab/harness/evidence"
)

const historyCheck = "xbench check -save results"

// checks are the kinds of evidence that give a verdict on a variant.
var checks = []struct{ kind, title, command string }{
	{evidence.KindExplore, "Bounded model checking", "go run -tags sim ./cmd/xbench explore -save results"},
	{evidence.KindCheck, "History checking under stress", historyCheck},
	{evidence.KindIsolation, "Isolation anomalies", "xbench check -isolation -save results"},
}

// verdicts returns what a file shows about each of its subjects: Good, Bad, or
// Doubtful if the check was vacuous or interrupted.
func verdicts(f *evidence.File) map[string]Cell {
	if f == nil {
		return nil
	}
	of := map[string]Cell{}
	set := func(subject, violation string, vacuous bool, extent string) {
		switch {
		case of[subject].Mark == Bad:
		case violation != "":
			of[subject] = Cell{literal("violation: " + violation), Bad}
		case vacuous:
			of[subject] = Cell{"inconclusive: too little was exercised", Doubtful}
		case f.Partial:
			of[subject] = Cell{Text("incomplete: no violation in " + extent), Doubtful}
		default:
			of[subject] = Cell{Text("no violation in " + extent), Good}
		}
	}
	switch f.Kind {
	case evidence.KindExplore:
		searched, exhausted := map[string]int{}, map[string]int{}
		for _, x := range f.Explore.Searches {
			if x.Executions > 0 {
				searched[x.Subject]++
			}
			if x.State == evidence.Complete {
				exhausted[x.Subject]++
			}
			set(x.Subject, searchViolation(x), searched[x.Subject] == 0, fmt.Sprintf("%d programs, %d searched exhaustively", searched[x.Subject], exhausted[x.Subject]))
		}
	case evidence.KindCheck:
		for _, x := range f.Check.Subjects {
			set(x.Subject, x.Violation, x.Idle || x.Operations == 0, string(whole(x.Operations))+" operations")
		}
	case evidence.KindIsolation:
		for _, x := range f.Isolation.Subjects {
			violation, vacuous, committed := x.Violation, false, 0
			for _, l := range x.Levels {
				vacuous, committed = vacuous || l.Supported && l.Blind, committed+l.Committed
				if i := slices.IndexFunc(l.Anomalies, func(a evidence.Anomaly) bool { return a.Forbidden }); i >= 0 {
					violation = cmp.Or(violation, l.Anomalies[i].Name+" at "+l.Name)
				}
			}
			set(x.Subject, violation, vacuous || committed == 0, string(whole(committed))+" transactions")
		}
	}
	return of
}

func searchViolation(x evidence.Search) string {
	if x.State != evidence.Wrong {
		return ""
	}
	if x.Violation != nil {
		return cmp.Or(x.Program, x.Text) + ": " + x.Violation.Failure
	}
	return cmp.Or(x.Program, x.Text) + ": " + x.Error
}

// unresolved reports whether f has a violation by a variant that no newer file of its
// kind has passed.
func unresolved(f File, newer []File) bool {
	for subject, c := range verdicts(f.Evidence) {
		passes := func(n File) bool { return f.sameKind(n) && verdicts(n.Evidence)[subject].Mark == Good }
		if c.Mark == Bad && !slices.ContainsFunc(newer, passes) {
			return true
		}
	}
	return false
}

// collectVerdicts merges the files, newest first, by subject and kind. A violation in
// any of them stands.
func collectVerdicts(files []File) map[string]map[string]Cell {
	all := map[string]map[string]Cell{}
	for _, f := range files {
		for subject, c := range verdicts(f.Evidence) {
			if all[subject] == nil {
				all[subject] = map[string]Cell{}
			}
			if _, ok := all[subject][f.kind()]; !ok || c.Mark == Bad {
				all[subject][f.kind()] = c
			}
		}
	}
	return all
}

// subjects returns the measured variants, then those that were only checked.
func (m *model) subjects() []string {
	names := m.variantNames()
	for _, name := range slices.Sorted(maps.Keys(m.verdicts)) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func (m *model) hasVerdict(variant string, marks ...Mark) bool {
	for _, c := range m.verdicts[variant] {
		if slices.Contains(marks, c.Mark) {
			return true
		}
	}
	return false
}

func (m *model) failed() []string {
	return slices.DeleteFunc(m.subjects(), func(v string) bool { return !m.hasVerdict(v, Bad) })
}

func (m *model) unchecked() []string {
	return slices.DeleteFunc(m.variantNames(), func(v string) bool { return m.hasVerdict(v, Good, Bad) })
}
