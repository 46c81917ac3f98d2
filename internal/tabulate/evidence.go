package tabulate

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"xidlab/harness/evidence"
	"xidlab/internal/format"
)

// Explore counts the programs of each variant by how completely they were searched.
func Explore(e *evidence.Explore) *Table {
	t := &Table{Align: "lrrrrrrrr", Heads: []string{
		"Variant", "Complete", "Bounded", "Incomplete", "Not searched", "Lacks an interface", "Violations",
		"Executions", "Longest, steps",
	}}
	for _, name := range e.Subjects() {
		x := e.Totals("", name)
		count := func(state string, mark Mark) Cell {
			if x.States[state] == 0 {
				return text(none)
			}
			return Cell{Text: fmt.Sprint(x.States[state]), Mark: mark}
		}
		t.add(name, code(name), count(evidence.Complete, good), count(evidence.Bounded, ""), count(evidence.Cut, ""),
			count(evidence.NotSearched, ""), count(evidence.Lacks, ""), count(evidence.Wrong, bad),
			whole(x.Executions), text(fmt.Sprint(x.Longest)))
	}
	return t
}

// Check has the extent of the recorded histories, in a row for each subject. It has no verdicts.
func Check(c *evidence.Check, percent func(share float64) string) *Table {
	t := &Table{Align: "lrrrrrrr", Heads: []string{
		"Variant", "Histories", "Operations", "Overlapped", "Visibility checks", "Commit/abort races", "Too old",
		"Undecided",
	}}
	for _, x := range c.Subjects {
		overlapped := none
		if x.Operations > 0 {
			overlapped = percent(float64(x.Overlapped) / float64(x.Operations))
		}
		t.add(x.Subject, code(x.Subject), whole(x.Recordings), whole(x.Operations), text(overlapped), whole(x.Answers),
			whole(x.Raced), whole(x.TooOld), whole(x.Undecided))
	}
	return t
}

// Isolation has the anomalies of each variant and level, with the number of runs that showed them.
func Isolation(e *evidence.Isolation) *Table {
	t := &Table{Align: "llrrrll", Heads: []string{
		"Variant", "Level", "Runs", "Committed", "Serialization failures", "Anomalies seen", "Verdict",
	}}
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
			t.add(x.Subject, code(x.Subject), text(l.Name), whole(l.Runs), whole(l.Committed), whole(l.Refused),
				text(cmp.Or(format.List(seen, "and"), "none")), Cell{Text: verdict, Mark: mark})
		}
	}
	return t
}

// LayerTitles has the title of each of evidence.Layers.
var LayerTitles = map[string]string{
	evidence.LayerExplore: "model checker", evidence.LayerProgress: "progress check",
	evidence.LayerKit: "conformance suite", evidence.LayerStress: "stress test",
}

// Mutants counts the kills of each test layer.
func Mutants(m *evidence.Mutants) *Table {
	t := &Table{Align: "lrrr", Heads: []string{"Layer", "Must kill", "Killed", "Killed by no other"}}
	for _, name := range evidence.Layers {
		x := m.Totals(name, "")
		t.add("", text(LayerTitles[name]), whole(x.Claimed), whole(x.Killed), whole(x.Only))
	}
	return t
}

// SelfTest counts the verdicts of the gate.
func SelfTest(x *evidence.SelfTest) *Table {
	t := &Table{Align: "lrrr", Heads: []string{"Runs", "PASS", "FAIL", "Inconclusive"}}
	row := func(name string, of evidence.Tally) {
		if of.All() > 0 {
			t.add("", text(name), whole(of.Pass), whole(of.Fail), whole(of.Inconclusive))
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

// Limits has the cache line that limits each curve at its end.
func Limits(p *evidence.Prediction, curves []evidence.Curve) *Table {
	t := &Table{Align: "llrrrr", Heads: []string{
		"Variant", "Limiting cache line", "Cores", "Transfers per op", "Waiting", "Predicted ops per second",
	}}
	for _, c := range curves {
		last := c.Last()
		field, transfers, waiting := last.LimitCells()
		name, unit := text(field), math.Pow10(int(math.Log10(last.Rate))-2) // for three digits
		if last.Limit() != nil {
			name = code(field)
		}
		rate := format.Group(format.Fixed(math.Round(last.Rate/unit)*unit, 0), "\u00a0")
		t.add(c.Variant, Cell{Code: c.Variant, Text: c.Remark()}, name, whole(last.Cores), text(transfers),
			text(waiting), text(rate+last.Mark()))
	}
	return t
}

// Targets says which targets of the validation are met.
func Targets(v *evidence.Validation) *Table {
	t := &Table{Align: "llll", Heads: []string{"Target", "Wanted", "Found", "Verdict"}}
	for _, x := range v.Targets() {
		verdict := Cell{Text: x.Verdict(), Mark: bad}
		if x.Met {
			verdict.Mark = good
		}
		t.add("", text(x.Name), text(x.Wanted), text(x.Found), verdict)
	}
	return t
}
