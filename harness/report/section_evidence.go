package report

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// newest returns the newest evidence of a kind, nil if there is none.
func (m *model) newest(kind string) *evidence.File {
	for _, f := range m.files {
		if f.Evidence != nil && f.Evidence.Kind == kind {
			return f.Evidence
		}
	}
	return nil
}

// again is how to make evidence again.
func again(f *evidence.File) *shellCommand {
	return &shellCommand{Text: format.Command(f.Command), Makes: "Reproduce"}
}

// evidence has the details of the checks.
func (m *model) evidence() *section {
	s := &section{ID: "evidence", Title: "Correctness in detail"}
	m.detail(s, "explored", evidence.KindExplore, m.explored)
	m.detail(s, "stressed", evidence.KindCheck, m.stressed)
	m.detail(s, "isolation", evidence.KindIsolation, m.isolated)
	m.mutants(s)
	m.gate(s)
	return s
}

// detail adds a heading, and under it every file that contributes to one kind of verdict.
func (m *model) detail(s *section, id, kind string, write func(*section, *evidence.File)) {
	check := checks[slices.IndexFunc(checks, func(c verdictKind) bool { return c.kind == kind })]
	if m.newest(kind) != nil {
		s.add(heading{id, check.title})
	}
	for _, f := range m.files {
		if f.kind() == kind {
			write(s, f.Evidence)
		}
	}
}

// explored is how completely the interleavings of small programs were searched.
func (m *model) explored(s *section, f *evidence.File) {
	e := f.Explore
	if len(e.Searches) > 0 {
		t := exploreTable(e).captioned("Number of programs, by how completely they were searched. Complete: every " +
			"interleaving. Bounded: up to a preemption bound. Incomplete: until the budget ran out.")
		if f.Partial {
			t.Notes = append(t.Notes, "The search was interrupted.")
		}
		if e.ProgramsChosen {
			t.Notes = append(t.Notes, "Only some programs were chosen.")
		}
		t.Command = again(f)
		s.add(t)
	}
	noteViolations(s, e.Searches)
	m.waits(s, f)
}

// noteViolations tells one violation of each subject and kind, because one bug often fails a hundred programs.
func noteViolations(s *section, searches []evidence.Search) {
	kindOf := func(x evidence.Search) [2]string {
		return [2]string{x.Subject, cmp.Or(x.Violation, new(evidence.Interleaving)).Kind}
	}
	wrong := slices.DeleteFunc(toldFirst(searches), func(x evidence.Search) bool { return x.State != evidence.Wrong })
	for len(wrong) > 0 {
		x, before := wrong[0], len(wrong)
		wrong = slices.DeleteFunc(wrong, func(other evidence.Search) bool { return kindOf(other) == kindOf(x) })
		text := "**Violation** by " + code(x.Subject) + " in " + literal(searchViolation(x)) + "."
		if n := before - len(wrong); n > 1 {
			text += richText(fmt.Sprintf(" In all, %d programs have a failure of this kind.", n))
		}
		s.note(text)
	}
}

// waits is what waits for a thread that stands still, by variant and operation.
func (m *model) waits(s *section, f *evidence.File) {
	subjects := format.Distinct(f.Explore.Waits, func(w evidence.Wait) string { return w.Subject })
	operations := format.Distinct(f.Explore.Waits, func(w evidence.Wait) string { return w.Operation })
	type call struct{ subject, operation string }
	known := map[call]evidence.Wait{} // of all programs together
	for _, w := range f.Explore.Waits {
		of := call{w.Subject, w.Operation}
		if k, ok := known[of]; ok {
			if k.Blocked != "" {
				w.Blocked, w.On = k.Blocked, k.On
			}
			w.Steps, w.Complete = max(w.Steps, k.Steps), w.Complete && k.Complete
		}
		known[of] = w
	}
	if len(operations) == 0 {
		return
	}
	t := &dataTable{Caption: "Each operation was run while another thread was stalled, at each of that thread's steps in turn. A cell shows what the operation can wait for, or else the most steps that it took."}
	t.column("Operation")
	t.variant(subjects...)
	for _, op := range operations {
		row := tableRow{Cells: plain(richText(format.Code(op)))}
		for _, v := range subjects {
			c := tableCell{Text: "–"}
			switch w, ok := known[call{v, op}]; {
			case !ok:
			case w.Blocked != "":
				c = tableCell{"waits for " + literal(cmp.Or(w.On, "another thread")), doubtful}
			case !w.Complete:
				c.Text = richText(fmt.Sprintf("%d (incomplete search)", w.Steps))
			default:
				c.Text = richText(fmt.Sprint(w.Steps))
			}
			row.Cells = append(row.Cells, c)
		}
		t.Rows = append(t.Rows, row)
	}
	t.Command = again(f)
	s.add(t)
}

// stressed is what real threads did, recorded and judged.
func (m *model) stressed(s *section, f *evidence.File) {
	t := checkTable(f.Check, percent).captioned(
		"Recorded histories of real threads. A violation is a result that no valid order of the operations explains.")
	t.column("Verdict")
	for i, x := range f.Check.Subjects {
		t.Rows[i].Cells = append(t.Rows[i].Cells, verdicts(f)[x.Subject])
		if len(x.Lacks) > 0 {
			t.Notes = append(t.Notes, "Skipped for "+code(x.Subject)+": the operations of "+richText(and(format.Codes(x.Lacks)))+".")
		}
	}
	t.Command = again(f)
	s.add(t)
}

func whole(n int) richText { return richText(thousands(float64(n))) }

// isolated is which anomalies each isolation level showed.
func (m *model) isolated(s *section, f *evidence.File) {
	t := isolationTable(f.Isolation).captioned(
		"Anomalies at each isolation level, with the number of runs that showed them.")
	t.Command = again(f)
	s.add(t)
}

// mutants is the matrix of who kills whom.
func (m *model) mutants(s *section) {
	f := m.newest(evidence.KindMutants)
	if f == nil {
		return
	}
	s.add(heading{"mutants", "Mutation testing"})
	t := &dataTable{
		Fold:    "All mutants",
		Caption: "Each mutant has one injected bug. A cell shows which test detected (killed) the mutant, and after how many operations or executions. A dot means that the test layer was not run.",
	}
	t.column("Mutant", "Bug")
	for _, name := range evidence.Layers {
		t.column(layerTitles[name])
	}
	for i := range f.Mutants.Mutants {
		x := &f.Mutants.Mutants[i]
		row := tableRow{Cells: plain(richText(format.Code(x.Name)), literal(x.Mistake))}
		for _, l := range x.Layers {
			switch {
			case l.Killed:
				row.Cells = append(row.Cells, tableCell{literal(l.How), good})
			case l.Claimed:
				row.Cells = append(row.Cells, tableCell{"survived", bad})
			case l.Ran:
				row.Cells = append(row.Cells, tableCell{"not killed", unmarked})
			default:
				row.Cells = append(row.Cells, tableCell{"·", unmarked})
			}
		}
		t.Rows = append(t.Rows, row)
	}
	if all := f.Mutants.Totals(""); len(all.Survivors) == 0 {
		s.say(richText(fmt.Sprintf("**All %d mutants were killed** by every layer that must kill them.", all.Mutants)))
	} else {
		s.say(richText(fmt.Sprintf("**%d of %d mutants survived**: %s.", len(all.Survivors), all.Mutants, and(format.Codes(all.Survivors)))))
	}
	t.Command = again(f)
	s.add(mutantsTable(f.Mutants).captioned("Mutants by test layer."), t)
}

// gate is how often the regression gate was right.
func (m *model) gate(s *section) {
	f := m.newest(evidence.KindSelfTest)
	if f == nil {
		return
	}
	s.add(heading{"gate", "Error rates of the regression gate"})
	t := selfTestTable(f.SelfTest).captioned(richText("Verdicts of the gate on identical sources, " +
		"and with some benchmarks slowed by " + percent(f.SelfTest.Slowdown) + "."))
	t.Command = again(f)
	s.add(t)
}
