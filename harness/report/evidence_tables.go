package report

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// evidenceTable returns the table that sums up a file, without a caption. It is nil for a kind that has none. percent
// formats a share.
func evidenceTable(f *evidence.File, percent func(share float64) string) *dataTable {
	switch f.Kind {
	case evidence.KindExplore:
		return exploreTable(f.Explore)
	case evidence.KindMutants:
		return mutantsTable(f.Mutants)
	case evidence.KindCheck:
		return checkTable(f.Check, percent)
	case evidence.KindIsolation:
		return isolationTable(f.Isolation)
	case evidence.KindSelfTest:
		return selfTestTable(f.SelfTest)
	case evidence.KindValidation:
		return targetsTable(f.Validation)
	}
	return nil
}

// newTable returns a table without rows. align has an l or an r for each head.
func newTable(align string, heads ...string) *dataTable {
	t := new(dataTable)
	for i, head := range heads {
		t.columns(align[i] == 'r', []string{head})
	}
	return t
}

func (t *dataTable) add(variant string, cells ...tableCell) {
	t.Rows = append(t.Rows, tableRow{Variant: variant, Cells: cells})
}

func (t *dataTable) captioned(caption richText) *dataTable {
	t.Caption = caption
	return t
}

const none = "–"

func textCell(s string) tableCell { return tableCell{Text: literal(s)} }
func codeCell(s string) tableCell { return tableCell{Text: code(s)} }
func wholeCell(n int) tableCell   { return tableCell{Text: whole(n)} }

// exploreTable counts the programs of each variant by how completely they were searched.
func exploreTable(e *evidence.Explore) *dataTable {
	t := newTable("lrrrrrrrr",
		"Variant", "Complete", "Bounded", "Incomplete", "Not searched", "Lacks an interface", "Violations",
		"Executions", "Longest, steps")
	for _, name := range e.Subjects() {
		x := e.Totals(name)
		count := func(state string, mark mark) tableCell {
			if x.States[state] == 0 {
				return textCell(none)
			}
			return tableCell{Text: whole(x.States[state]), Mark: mark}
		}
		t.add(name, codeCell(name), count(evidence.Complete, good), count(evidence.Bounded, ""), count(evidence.Cut, ""),
			count(evidence.NotSearched, ""), count(evidence.Lacks, ""), count(evidence.Wrong, bad),
			wholeCell(x.Executions), textCell(fmt.Sprint(x.Longest)))
	}
	return t
}

// checkTable has the extent of the recorded histories, in a row for each subject. It has no verdicts.
func checkTable(c *evidence.Check, percent func(share float64) string) *dataTable {
	t := newTable("lrrrrrrr",
		"Variant", "Histories", "Operations", "Overlapped", "Visibility checks", "Commit/abort races", "Too old",
		"Undecided")
	for _, x := range c.Subjects {
		overlapped := none
		if x.Operations > 0 {
			overlapped = percent(float64(x.Overlapped) / float64(x.Operations))
		}
		t.add(x.Subject, codeCell(x.Subject), wholeCell(x.Recordings), wholeCell(x.Operations), textCell(overlapped), wholeCell(x.Answers),
			wholeCell(x.Raced), wholeCell(x.TooOld), wholeCell(x.Undecided))
	}
	return t
}

// isolationTable has the anomalies of each variant and level, with the number of runs that showed them.
func isolationTable(e *evidence.Isolation) *dataTable {
	t := newTable("llrrrll",
		"Variant", "Level", "Runs", "Committed", "Serialization failures", "Anomalies seen", "Verdict")
	for _, x := range e.Subjects {
		for _, l := range x.Levels {
			var seen []string
			verdict, mark := "no violation", good
			for _, a := range l.Anomalies {
				seen = append(seen, fmt.Sprintf("%s (%d)", a.Name, a.Runs))
				if a.Forbidden {
					verdict, mark = "forbidden: "+a.Name, bad
				}
			}
			switch {
			case mark == bad:
			case strings.HasPrefix(x.Violation, l.Name+","):
				verdict, mark = "violation: "+x.Violation, bad
			case !l.Supported:
				verdict, mark = "skipped for lack of a capability", doubtful
			case l.Runs == 0:
				verdict, mark = "not run", doubtful
			case l.Blind:
				verdict, mark = "vacuous: the permitted anomalies did not occur", doubtful
			case len(l.Skipped) > 0:
				verdict += "; skipped for lack of a capability: " + format.List(l.Skipped, "and")
			}
			if l.Runs == 0 {
				seen = []string{none}
			}
			t.add(x.Subject, codeCell(x.Subject), textCell(l.Name), wholeCell(l.Runs), wholeCell(l.Committed), wholeCell(l.Refused),
				textCell(cmp.Or(format.List(seen, "and"), "none")), tableCell{Text: literal(verdict), Mark: mark})
		}
	}
	return t
}

// layerTitles has the title of each of evidence.Layers.
var layerTitles = map[string]string{
	evidence.LayerExplore: "model checker", evidence.LayerProgress: "progress check",
	evidence.LayerKit: "conformance suite", evidence.LayerStress: "stress test",
}

// mutantsTable counts the kills of each test layer.
func mutantsTable(m *evidence.Mutants) *dataTable {
	t := newTable("lrrr", "Layer", "Must kill", "Killed", "Killed by no other")
	for _, name := range evidence.Layers {
		x := m.Totals(name)
		t.add("", textCell(layerTitles[name]), wholeCell(x.Claimed), wholeCell(x.Killed), wholeCell(x.Only))
	}
	return t
}

// selfTestTable counts the verdicts of the gate.
func selfTestTable(x *evidence.SelfTest) *dataTable {
	t := newTable("lrrr", "Runs", "PASS", "FAIL", "Inconclusive")
	row := func(name string, of evidence.Tally) {
		if of.All() > 0 {
			t.add("", textCell(name), wholeCell(of.Pass), wholeCell(of.Fail), wholeCell(of.Inconclusive))
		}
	}
	row("nothing slowed", x.SameRuns)
	row("something slowed", x.SlowedRuns)
	row("benchmarks that were slowed", x.SlowedBench)
	row("benchmarks that were not", x.OtherBench)
	row("a periodic cost, which should fail", x.Periodic)
	row("a one-time cost, which should pass", x.OneTime)
	return t
}

// limitsTable has the cache line that limits each curve at its end.
func limitsTable(curves []evidence.Curve) *dataTable {
	t := newTable("llrrrr",
		"Variant", "Limiting cache line", "Cores", "Transfers per op", "Waiting", "Predicted ops per second")
	for _, c := range curves {
		last := c.Last()
		field, transfers, waiting := last.LimitCells()
		name, unit := textCell(field), math.Pow10(int(math.Log10(last.Rate))-2) // for three digits
		if last.Limit() != nil {
			name = codeCell(field)
		}
		rate := format.Group(format.Fixed(math.Round(last.Rate/unit)*unit, 0), "\u00a0")
		t.add(c.Variant, tableCell{Text: code(c.Variant) + richText(c.Remark())}, name, wholeCell(last.Cores), textCell(transfers),
			textCell(waiting), textCell(rate+last.Mark()))
	}
	return t
}

// targetsTable says which targets of the validation are met.
func targetsTable(v *evidence.Validation) *dataTable {
	t := newTable("llll", "Target", "Wanted", "Found", "Verdict")
	for _, x := range v.Targets() {
		verdict := tableCell{Text: richText(x.Verdict()), Mark: bad}
		if x.Met {
			verdict.Mark = good
		}
		t.add("", textCell(x.Name), textCell(x.Wanted), textCell(x.Found), verdict)
	}
	return t
}
