package report

import (
	"fmt"
	"slices"

	"xidlab/harness/costs"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// costs is the table of what operations cost, with the aims.
func (m *model) costs() *Section {
	s := &Section{ID: "costs", Title: "What each operation costs"}
	if len(m.judged) == 0 {
		s.note("Not measured: `xbench run -costs` measures one operation at a time, and judges it by its aim.")
		return s
	}
	r := m.judged[0]
	var names []string
	for _, row := range r.Rows {
		if row.Variant != result.Reference && !slices.Contains(names, row.Variant) {
			names = append(names, row.Variant)
		}
	}
	lines := costs.Judge(r, names, func(string) bool { return true }, max(r.Env.CPUs(), 1))
	counts := map[costs.Verdict]int{}
	for _, l := range lines {
		if l.Aim != "" {
			counts[l.Verdict]++
		}
	}
	if n := counts[costs.Pass] + counts[costs.Miss] + counts[costs.Unknown]; n > 0 {
		unknown := ""
		if k := counts[costs.Unknown]; k > 0 {
			unknown = "; of " + number(k) + " it is unknown"
		}
		s.say(Text(fmt.Sprintf("Of %d lines with an aim, **%d pass and %d miss**%s. An aim is a multiple of what this machine itself can do: F1 is an uncontended fetch-add with one thread, C an interface call that loads a word, R a load and a comparison, L the transfer of a cache line between two CPUs. Each verdict is of ratios within one round, so that the drift of the machine does not decide it. It is a target that the design set itself: a miss says that it falls short of that, not that another design is faster.",
			n, counts[costs.Pass], counts[costs.Miss], unknown)))
	}
	s.add(m.references(r))
	for _, v := range names {
		t := &Table{Caption: Text("Costs of " + format.Code(v) + ". Time of a thread per operation, and what part of its aim it is.")}
		t.column("Operation")
		t.figures("Threads", "ns", "±", "× F1", "B/op")
		t.column("Aim, at most")
		t.figures("Of it")
		t.column("Verdict")
		reasons := []string{}
		last := ""
		for _, l := range lines {
			if l.Variant != v {
				continue
			}
			row := Row{Variant: v, Group: l.Operation != last}
			last = l.Operation
			verdict := Cell{Text: Text(l.Verdict)}
			switch l.Verdict {
			case costs.Pass:
				verdict.Mark = Good
			case costs.Miss:
				verdict.Mark = Bad
			case costs.Unknown:
				verdict.Mark = Doubtful
				at := slices.Index(reasons, l.Reason)
				if at < 0 {
					at, reasons = len(reasons), append(reasons, l.Reason)
				}
				verdict.Text += Text(fmt.Sprintf(" %d", at+1))
			case costs.Shown:
				verdict.Text = "–"
			}
			row.Cells = append(plain(Text(l.Operation), Text(fmt.Sprint(l.Threads)), dash(l.NsPerOp), ofSpread(l), dash(l.Multiple), allocated(l.Bytes), Text(l.Aim), dash(l.OfAim)), verdict)
			t.Rows = append(t.Rows, row)
		}
		for i, reason := range reasons {
			t.Notes = append(t.Notes, Text(fmt.Sprintf("unknown %d: %s.", i+1, reason)))
		}
		t.Command = m.commandOf(r, "")
		s.add(t)
	}
	s.add(m.figures("costs")...)
	return s
}

// references are the rows of the machine itself.
func (m *model) references(r *result.Run) *Table {
	t := &Table{Caption: "What the machine itself can do, in the same run: the yardsticks."}
	t.column("Reference")
	t.figures("Threads", "ns/op", "±")
	for i := range r.Rows {
		row := &r.Rows[i]
		if row.Variant != result.Reference || len(row.Slices) == 0 {
			continue
		}
		f := r.Figures(row)
		ns := Cell{Text: Text(digits(f.NsPerOp.Median))}
		if f.Doubtful() || f.NeverTogether() {
			ns.Text += " *"
			ns.Mark = Doubtful
		}
		t.Rows = append(t.Rows, Row{Cells: []Cell{{Text: Text(format.Code(row.Workload))}, {Text: Text(fmt.Sprint(row.Threads))}, ns, {Text: Text(percent(f.NsPerOp.Spread()))}}})
	}
	t.Notes = append(t.Notes, Text("±: the far end of the "+stats.Percent(stats.DefaultConfidence)+" interval of the median (the range, of too few slices). * in doubt: half of the slices or more were disturbed."))
	return t
}

func dash(x float64) Text {
	if x == 0 {
		return "–"
	}
	return Text(digits(x))
}

func ofSpread(l costs.Line) Text {
	if l.NsPerOp == 0 {
		return "–"
	}
	return Text(percent(l.Spread))
}

func allocated(x float64) Text {
	if x == pin.Unknown {
		return "?"
	}
	if x < 0.05 {
		return "0"
	}
	return Text(digits(x))
}
