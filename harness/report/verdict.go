package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

const historyCheck = "xbench check -save results"

// A verdictKind is a kind of evidence that gives a verdict on a variant.
type verdictKind struct{ kind, title, command string }

var checks = []verdictKind{
	{evidence.KindExplore, "Bounded model checking", "xbench explore -save results"},
	{evidence.KindCheck, "History checking under stress", historyCheck},
	{evidence.KindIsolation, "Isolation anomalies", "xbench check -isolation -save results"},
}

// verdicts returns what a file shows about each of its subjects: good, bad, or
// Doubtful if the check was vacuous or interrupted.
func verdicts(f *evidence.File) map[string]tableCell {
	if f == nil {
		return nil
	}
	of := map[string]tableCell{}
	set := func(subject, violation string, vacuous bool, extent string) {
		switch {
		case of[subject].Mark == bad:
		case violation != "":
			of[subject] = tableCell{literal("violation: " + violation), bad}
		case vacuous:
			of[subject] = tableCell{"inconclusive: too little was exercised", doubtful}
		case f.Partial || narrow(f):
			of[subject] = tableCell{richText("incomplete: no violation in " + extent), doubtful}
		default:
			of[subject] = tableCell{richText("no violation in " + extent), good}
		}
	}
	switch f.Kind {
	case evidence.KindExplore:
		type tally struct{ searched, exhausted, skipped, undecided int }
		tallies := map[string]tally{}
		for _, x := range toldFirst(f.Explore.Searches) {
			t := tallies[x.Subject]
			switch {
			case x.State == evidence.Complete:
				t.exhausted++
			case x.State == evidence.Lacks:
				t.skipped++
			case x.NoVerdict != "":
				t.undecided++
			}
			if x.Executions > 0 {
				t.searched++
			}
			tallies[x.Subject] = t
			extent := fmt.Sprintf("%d programs, %d searched exhaustively", t.searched, t.exhausted)
			if t.skipped > 0 {
				extent += fmt.Sprintf(" (%d more skipped)", t.skipped)
			}
			if packages := f.Designs.Of(x.Subject).Uninstrumented; packages != "" {
				extent += "; data races in " + format.Code(packages) + " were not checked"
			}
			set(x.Subject, searchViolation(x), t.searched == 0, extent)
			if t.undecided > 0 && of[x.Subject].Mark != bad {
				of[x.Subject] = tableCell{richText("inconclusive: no verdict on " + format.Plural(t.undecided, "program")), doubtful}
			}
		}
	case evidence.KindCheck:
		for _, x := range f.Check.Subjects {
			extent := string(whole(x.Operations)) + " operations"
			if c := x.Conformance; c != nil {
				extent += fmt.Sprintf(" and %d conformance checks (%d skipped)", c.Passed, len(c.Skipped))
				if n := len(c.Warnings); n > 0 {
					extent += ", with " + format.Plural(n, "warning")
				}
			}
			set(x.Subject, x.Violation, x.Idle || x.Operations == 0, extent)
		}
	case evidence.KindIsolation:
		for _, x := range f.Isolation.Subjects {
			violation, vacuous, committed := x.Violation, false, 0
			var skipped []string
			for _, l := range x.Levels {
				if !l.Supported {
					skipped = append(skipped, l.Name)
				}
				vacuous, committed = vacuous || l.Supported && l.Blind, committed+l.Committed
				if i := slices.IndexFunc(l.Anomalies, func(a evidence.Anomaly) bool { return a.Forbidden }); i >= 0 {
					violation = cmp.Or(violation, l.Anomalies[i].Name+" at "+l.Name)
				}
			}
			if slices.ContainsFunc(x.Levels, func(l evidence.Level) bool { return l.Runs > 0 && len(l.Skipped) > 0 }) {
				skipped = append(skipped, "some workloads")
			}
			extent := string(whole(committed)) + " transactions"
			if skipped != nil {
				extent += string(literal(" (skipped: " + and(skipped) + ")"))
			}
			set(x.Subject, violation, vacuous || committed == 0, extent)
		}
	}
	return of
}

// narrow reports whether f searched only chosen programs.
func narrow(f *evidence.File) bool { return f != nil && f.Explore != nil && f.Explore.ProgramsChosen }

// passedSome reports whether the model checker has searched a subject, and decided each search without a violation.
func passedSome(f *evidence.File, subject string) bool {
	some := func(is func(evidence.Search) bool) bool {
		return slices.ContainsFunc(f.Explore.Searches, func(x evidence.Search) bool {
			return x.Subject == subject && is(x)
		})
	}
	return some(func(x evidence.Search) bool { return x.Executions > 0 }) &&
		!some(func(x evidence.Search) bool { return x.State == evidence.Wrong || x.NoVerdict != "" })
}

// adds reports whether f passes or leaves open a subject that none of the newer files has
// checked as broadly. A file with a violation is for [unresolved] to keep.
func adds(f File, newer []File) (added bool) {
	for subject, c := range verdicts(f.Evidence) {
		if c.Mark == bad {
			return false
		}
		added = added || !slices.ContainsFunc(newer, func(n File) bool {
			_, has := verdicts(n.Evidence)[subject]
			return has && f.sameKind(n) && (narrow(f.Evidence) || !narrow(n.Evidence))
		})
	}
	return added
}

// toldFirst moves the violations that xbench explore has chosen to print to the front.
func toldFirst(all []evidence.Search) []evidence.Search {
	return slices.SortedStableFunc(slices.Values(all), func(a, b evidence.Search) int {
		return min(len(b.Told), 1) - min(len(a.Told), 1)
	})
}

func searchViolation(x evidence.Search) string {
	if x.State != evidence.Wrong {
		return ""
	}
	if x.Violation != nil {
		return cmp.Or(x.Program, x.Text) + ": " + strings.TrimSuffix(cmp.Or(x.Told, x.Violation.Failure), ".")
	}
	return cmp.Or(x.Program, x.Text) + ": " + x.Error
}

// unresolved reports whether f has a violation by a variant that no newer file of its
// kind has passed. The model checker must pass the same program, exhaustively or in
// more executions than the violation took.
func unresolved(f File, newer []File) bool {
	if f.kind() == evidence.KindExplore {
		return slices.ContainsFunc(f.Evidence.Explore.Searches, func(old evidence.Search) bool {
			passes := func(x evidence.Search) bool {
				return x.Subject == old.Subject && x.Program == old.Program && (x.Program != "" || x.Text == old.Text) &&
					x.State != evidence.Wrong && (x.State == evidence.Complete || x.Executions > old.Executions)
			}
			return old.State == evidence.Wrong && !slices.ContainsFunc(newer, func(n File) bool {
				return f.sameKind(n) && slices.ContainsFunc(n.Evidence.Explore.Searches, passes)
			})
		})
	}
	for subject, c := range verdicts(f.Evidence) {
		passes := func(n File) bool { return f.sameKind(n) && verdicts(n.Evidence)[subject].Mark == good }
		if c.Mark == bad && !slices.ContainsFunc(newer, passes) {
			return true
		}
	}
	return len(predictedFailures(f, newer)) > 0
}

// openFailures returns the violations of a run whose workload no newer, complete run
// has passed with that variant and at least as many threads.
func openFailures(f File, newer []File) []evidence.Failure {
	if f.Run == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.Run.Failures), func(x evidence.Failure) bool {
		passes := func(row *measured.Row) bool {
			return row.Variant == x.Variant && row.Threads >= x.Threads && row.FullName() == x.Workload
		}
		return slices.ContainsFunc(newer, func(n File) bool {
			return n.Run != nil && !n.Run.Partial && slices.ContainsFunc(n.Run.Measured(), passes)
		})
	})
}

// collectVerdicts merges the files, newest first, by subject and kind. A violation in
// any of them stands. A pass counts only for the code in designs.
func collectVerdicts(files []File, designs evidence.Designs) map[string]map[string]tableCell {
	all := map[string]map[string]tableCell{}
	provisional := map[string]bool{} // subjects whose model checking is so far from a narrow file
	put := func(subject, kind string, c tableCell) {
		if all[subject] == nil {
			all[subject] = map[string]tableCell{}
		}
		if _, ok := all[subject][kind]; !ok || c.Mark == bad {
			all[subject][kind] = c
		}
	}
	for i, f := range files {
		for subject, c := range verdicts(f.Evidence) {
			if c.Mark != bad && f.Evidence.Designs.Changed(designs, subject) {
				c = tableCell{"not checked: the code has changed since the saved check", doubtful}
			}
			if f.kind() == evidence.KindExplore {
				switch newer, known := all[subject][f.kind()]; {
				case !known:
					provisional[subject] = narrow(f.Evidence) && !f.Evidence.Designs.Changed(designs, subject) &&
						passedSome(f.Evidence, subject)
				case provisional[subject] && newer.Mark != bad && c.Mark == good:
					all[subject][f.kind()], provisional[subject] = c, false
				}
			}
			put(subject, f.kind(), c)
		}
		for _, x := range predictedFailures(f, files[:i]) {
			if !f.Evidence.Designs.Changed(designs, x.Variant) {
				put(x.Variant, evidence.KindCheck, tableCell{literal("violation in xbench predict: " + x.Error), bad})
			}
		}
		for _, x := range openFailures(f, files[:i]) {
			first, _, _ := strings.Cut(x.Error, "\n")
			put(x.Variant, evidence.KindCheck, tableCell{literal("violation in xbench run: " + first), bad})
		}
		for _, x := range openViolations(f, files[:i]) {
			put(x.Variant, evidence.KindCheck, tableCell{literal("violation in xbench run: " + x.Text), bad})
		}
	}
	for i, f := range files {
		for _, variant := range openExclusions(f, files[:i]) {
			known := slices.Collect(maps.Values(all[variant]))
			if !slices.ContainsFunc(known, func(c tableCell) bool { return c.Mark == bad }) {
				put(variant, evidence.KindCheck, tableCell{"violation in a check that was saved beside the run", bad})
			}
		}
	}
	for _, f := range files { // last, so that a full check takes precedence
		for subject, c := range shortPasses(f.Run, designs) {
			if all[subject][evidence.KindCheck].Mark == doubtful {
				delete(all[subject], evidence.KindCheck)
			}
			put(subject, evidence.KindCheck, c)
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

func (m *model) hasVerdict(variant string, marks ...mark) bool {
	for _, c := range m.verdicts[variant] {
		if slices.Contains(marks, c.Mark) {
			return true
		}
	}
	return false
}

func (m *model) failed() []string {
	return slices.DeleteFunc(m.subjects(), func(v string) bool { return !m.hasVerdict(v, bad) })
}

func (m *model) unchecked() []string {
	return slices.DeleteFunc(m.variantNames(), func(v string) bool { return m.hasVerdict(v, good, bad) })
}
