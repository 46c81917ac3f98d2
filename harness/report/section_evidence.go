package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/evidence"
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
func again(f *evidence.File) *Command {
	return &Command{Text: format.Command(f.Command), Makes: "Reproduce"}
}

// evidence has the details of the checks.
func (m *model) evidence() *Section {
	s := &Section{ID: "evidence", Title: "Correctness in detail"}
	m.detail(s, "explored", evidence.KindExplore, m.explored)
	m.detail(s, "stressed", evidence.KindCheck, m.stressed)
	m.detail(s, "isolation", evidence.KindIsolation, m.isolated)
	m.mutants(s)
	m.gate(s)
	return s
}

// detail adds a heading, and under it every file that contributes to one kind of verdict.
func (m *model) detail(s *Section, id, kind string, write func(*Section, *evidence.File)) {
	check := checks[slices.IndexFunc(checks, func(c verdictKind) bool { return c.kind == kind })]
	s.add(Heading{id, check.title})
	if m.newest(kind) == nil {
		s.note("Not checked: run " + code(check.command+m.with()) + ".")
	}
	for _, f := range m.files {
		if f.kind() == kind {
			write(s, f.Evidence)
		}
	}
}

// explored is how completely the interleavings of small programs were searched.
func (m *model) explored(s *Section, f *evidence.File) {
	e := f.Explore
	if names := e.Subjects(); len(names) > 0 {
		t := &Table{Caption: "Number of programs, by how completely they were searched. Exhaustive: every interleaving. Bounded: up to a preemption bound. Truncated: until the budget ran out."}
		t.column("Variant")
		t.figures("Exhaustive", "Bounded", "Truncated", "Not searched", "Lacks an interface", "Violations", "Executions", "Longest, steps")
		for _, name := range names {
			x := e.Totals("", name)
			row := Row{Variant: name, Cells: plain(Text(format.Code(name)))}
			for _, state := range []string{evidence.Complete, evidence.Bounded, evidence.Cut, evidence.NotSearched, evidence.Lacks, evidence.Wrong} {
				c := Cell{Text: Text(fmt.Sprint(x.States[state]))}
				switch {
				case state == evidence.Complete && x.States[state] > 0:
					c.Mark = Good
				case state == evidence.Wrong && x.States[state] > 0:
					c.Mark = Bad
				case x.States[state] == 0:
					c.Text = "–"
				}
				row.Cells = append(row.Cells, c)
			}
			row.Cells = append(row.Cells, plain(Text(thousands(float64(x.Executions))), Text(fmt.Sprint(x.Longest)))...)
			t.Rows = append(t.Rows, row)
		}
		if f.Partial {
			t.Notes = append(t.Notes, "The search was interrupted.")
		}
		if e.ProgramsChosen {
			t.Notes = append(t.Notes, "Only some programs were chosen.")
		}
		t.Command = again(f)
		s.add(t)
	}
	for _, x := range e.Searches {
		if why := searchViolation(x); why != "" {
			s.note("**Violation** by " + code(x.Subject) + " in " + literal(why) + ".")
		}
	}
	m.waits(s, f)
}

// waits is what waits for a thread that stands still, by variant and operation.
func (m *model) waits(s *Section, f *evidence.File) {
	var subjects, operations []string
	type call struct{ subject, operation string }
	known := map[call]evidence.Wait{} // of all programs together
	for _, w := range f.Explore.Waits {
		if !slices.Contains(subjects, w.Subject) {
			subjects = append(subjects, w.Subject)
		}
		if !slices.Contains(operations, w.Operation) {
			operations = append(operations, w.Operation)
		}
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
	t := &Table{Caption: "Each operation was run while another thread was stalled, at each of that thread's steps in turn. A cell shows what the operation can wait for, or else the most steps that it took."}
	t.column("Operation")
	t.variant(subjects...)
	for _, op := range operations {
		row := Row{Cells: plain(Text(format.Code(op)))}
		for _, v := range subjects {
			c := Cell{Text: "–"}
			switch w, ok := known[call{v, op}]; {
			case !ok:
			case w.Blocked != "":
				c = Cell{"waits for " + literal(cmp.Or(w.On, "another thread")), Doubtful}
			case !w.Complete:
				c.Text = Text(fmt.Sprintf("%d (search truncated)", w.Steps))
			default:
				c.Text = Text(fmt.Sprint(w.Steps))
			}
			row.Cells = append(row.Cells, c)
		}
		t.Rows = append(t.Rows, row)
	}
	t.Command = again(f)
	s.add(t)
}

// stressed is what real threads did, recorded and judged.
func (m *model) stressed(s *Section, f *evidence.File) {
	t := &Table{Caption: "Recorded histories of real threads. A violation is a result that no valid order of the operations explains."}
	t.column("Variant")
	t.figures("Histories", "Operations", "Overlapped", "Visibility checks", "Commit/abort races", "Too old", "Undecided")
	t.column("Verdict")
	for _, x := range f.Check.Subjects {
		verdict := verdicts(f)[x.Subject]
		overlapped := "–"
		if x.Operations > 0 {
			overlapped = percent(float64(x.Overlapped) / float64(x.Operations))
		}
		t.Rows = append(t.Rows, Row{Variant: x.Subject, Cells: append(plain(Text(format.Code(x.Subject)), whole(x.Recordings), whole(x.Operations), Text(overlapped), whole(x.Answers), whole(x.Raced), whole(x.TooOld), whole(x.Undecided)), verdict)})
		if len(x.Lacks) > 0 {
			t.Notes = append(t.Notes, "Skipped for "+code(x.Subject)+": the operations of "+Text(and(format.Codes(x.Lacks)))+".")
		}
	}
	t.Command = again(f)
	s.add(t)
}

func whole(n int) Text { return Text(thousands(float64(n))) }

// isolated is which anomalies each isolation level showed.
func (m *model) isolated(s *Section, f *evidence.File) {
	t := &Table{Caption: "Anomalies at each isolation level, with the number of runs that showed them."}
	t.column("Variant", "Level")
	t.figures("Runs", "Committed", "Serialization failures")
	t.column("Anomalies seen", "Verdict")
	for _, x := range f.Isolation.Subjects {
		for i, l := range x.Levels {
			var seen []string
			verdict := Cell{"no violation", Good}
			for _, a := range l.Anomalies {
				seen = append(seen, fmt.Sprintf("%s (%d)", a.Name, a.Runs))
				if a.Forbidden {
					verdict = Cell{"forbidden: " + Text(a.Name), Bad}
				}
			}
			switch {
			case verdict.Mark == Bad:
			case strings.HasPrefix(x.Violation, l.Name+","):
				verdict = Cell{literal("violation: " + x.Violation), Bad}
			case l.Unsupported():
				verdict = Cell{"skipped for lack of a capability", Doubtful}
			case l.Runs == 0:
				verdict = Cell{"not run", Doubtful}
			case l.Blind:
				verdict = Cell{"vacuous: the permitted anomalies did not occur", Doubtful}
			case len(l.Skipped) > 0 || !l.Supported:
				verdict.Text += literal("; skipped for lack of a capability: " + cmp.Or(and(l.Skipped), "some workloads"))
			}
			if l.Runs == 0 {
				seen = []string{"–"}
			} else if len(seen) == 0 {
				seen = []string{"none"}
			}
			t.Rows = append(t.Rows, Row{Variant: x.Subject, Group: i == 0, Cells: append(plain(Text(format.Code(x.Subject)), literal(l.Name), whole(l.Runs), whole(l.Committed), whole(l.Refused), literal(and(seen))), verdict)})
		}
	}
	t.Command = again(f)
	s.add(t)
}

var layerTitles = map[string]string{
	evidence.LayerExplore: "model checker", evidence.LayerProgress: "progress check", evidence.LayerKit: "conformance suite", evidence.LayerStress: "stress test",
}

// mutants is the matrix of who kills whom.
func (m *model) mutants(s *Section) {
	s.add(Heading{"mutants", "Mutation testing"})
	f := m.newest(evidence.KindMutants)
	if f == nil {
		s.note("Not checked: run `xbench mutants -save results`.")
		return
	}
	t := &Table{
		Fold:    "All mutants",
		Caption: "Each mutant has one injected bug. A cell shows which test detected (killed) the mutant, and after how many operations or executions. A dot means that the test layer was not run.",
	}
	layers := &Table{Caption: "Mutants by test layer."}
	layers.column("Layer")
	layers.figures("Must kill", "Killed", "Killed by no other")
	t.column("Mutant", "Bug")
	for _, name := range evidence.Layers {
		t.column(layerTitles[name])
	}
	for i := range f.Mutants.Mutants {
		x := &f.Mutants.Mutants[i]
		row := Row{Cells: plain(Text(format.Code(x.Name)), literal(x.Mistake))}
		for _, l := range x.Layers {
			switch {
			case l.Killed:
				row.Cells = append(row.Cells, Cell{literal(l.How), Good})
			case l.Claimed:
				row.Cells = append(row.Cells, Cell{"survived", Bad})
			case l.Ran:
				row.Cells = append(row.Cells, Cell{"not killed", Plain})
			default:
				row.Cells = append(row.Cells, Cell{"·", Plain})
			}
		}
		t.Rows = append(t.Rows, row)
	}
	if all := f.Mutants.Totals("", ""); len(all.Survivors) == 0 {
		s.say(Text(fmt.Sprintf("**All %d mutants were killed** by every layer that must kill them.", all.Mutants)))
	} else {
		s.say(Text(fmt.Sprintf("**%d of %d mutants survived**: %s.", len(all.Survivors), all.Mutants, and(format.Codes(all.Survivors)))))
	}
	for _, name := range evidence.Layers {
		x := f.Mutants.Totals(name, "")
		layers.Rows = append(layers.Rows, Row{Cells: plain(Text(layerTitles[name]), whole(x.Claimed), whole(x.Killed), whole(x.Only))})
	}
	t.Command = again(f)
	s.add(layers, t)
}

// gate is how often the regression gate was right.
func (m *model) gate(s *Section) {
	f := m.newest(evidence.KindSelfTest)
	if f == nil {
		return
	}
	s.add(Heading{"gate", "Error rates of the regression gate"})
	x := f.SelfTest
	t := &Table{Caption: Text(fmt.Sprintf("Verdicts of the gate on identical sources, and with some benchmarks slowed by %s.", percent(x.Slowdown)))}
	t.column("Runs")
	t.figures("PASS", "FAIL", "Inconclusive")
	for _, r := range []struct {
		name string
		of   evidence.Tally
	}{{"nothing slowed", x.SameRuns}, {"something slowed", x.SlowedRuns}, {"benchmarks that were slowed", x.SlowedBench}, {"benchmarks that were not", x.OtherBench},
		{"a periodic cost, which should fail", x.Periodic}, {"a one-time cost, which should pass", x.OneTime}} {
		if r.of.All() == 0 {
			continue
		}
		t.Rows = append(t.Rows, Row{Cells: plain(Text(r.name), whole(r.of.Pass), whole(r.of.Fail), whole(r.of.Inconclusive))})
	}
	t.Command = again(f)
	s.add(t)
}
