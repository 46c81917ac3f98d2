package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A Table selects some columns of some lines of a verdict.
type Table struct {
	Title, Caption, Legend string // the short table has no title
	Lines                  []*verdict.Line
	Columns                []Column
}

// A Column prints one figure of each line.
type Column struct {
	Head   string
	Cell   func(*verdict.Line) string
	Status func(*verdict.Line) verdict.Status // for the colour of a cell; may be nil
}

func (t *Table) add(head string, cell func(*verdict.Line) string) {
	t.Columns = append(t.Columns, Column{Head: head, Cell: cell})
}

func (t *Table) addStatus(head string, status func(*verdict.Line) verdict.Status) {
	cell := func(l *verdict.Line) string { return cmp.Or(string(status(l)), missing) }
	t.Columns = append(t.Columns, Column{head, cell, status})
}

func (t *Table) String() string {
	grid, rows := format.Table{Align: "l" + strings.Repeat("r", len(t.Columns)-1)}, make([][]string, 1+len(t.Lines))
	for _, c := range t.Columns {
		rows[0] = append(rows[0], format.Line(c.Head))
		for i, l := range t.Lines {
			rows[i+1] = append(rows[i+1], c.Cell(l))
		}
	}
	for _, row := range rows {
		grid.Row(row...)
	}
	return grid.String()
}

// cell words a speed-up with its interval, as in "1.20±5%" or "1.20(0.70–1.30)".
func cell(f *verdict.Figure) string {
	if f == nil {
		return missing
	}
	return when(f.Unreliable, "?") + format.Factor(f.Median) +
		when(!f.Short() && f.Of != f.Over, format.Attached("", f.Median, f.Lo, f.Hi, format.Factor))
}

func isModel(v *verdict.Verdict, l *verdict.Line) bool {
	return v.Run.Designs.Of(l.Variant).Models != ""
}

// ShortTable returns the standings, or nil for a sweep.
func ShortTable(v *verdict.Verdict) *Table {
	if v = v.Focus(); v == nil {
		return nil
	}
	t := &Table{Caption: Caption(v), Lines: v.Standings}
	for _, head := range v.Lines {
		stands := slices.ContainsFunc(v.Lines, func(l *verdict.Line) bool {
			return l.Folded && l.Family == head.Variant
		})
		t.Legend = sentences(t.Legend, when(stands && v.Run.Facts.Shown == nil, head.Variant+" stands for its variants."))
	}
	t.add("variant", func(l *verdict.Line) string { return format.Line(l.Variant) + when(isModel(v, l), "†") })
	if v.Reader != nil {
		t.add("heap growth", heapGrowth)
		t.add("old versions", oldVersions)
	}
	t.add("speed-up over "+cmp.Or(v.Baseline, "the baseline"), func(l *verdict.Line) string { return cell(l.Speedup) })
	t.add(cmp.Or(when(v.Scope.InStore(), "commits/s"), "ops/s"), func(l *verdict.Line) string {
		if l.Speedup == nil {
			return missing
		}
		return format.Scaled(l.Rate)
	})
	if len(v.Rates) > 0 {
		r := v.Rates[0]
		t.add("p50", quantile(r.Rate, 0.5))
		t.add("p99", quantile(r.Rate, 0.99))
		t.Caption += fmt.Sprintf(" p50, p99: %s at %s %ss/s from %s, in requests of %.0f; %s.", workloadOf(v)(r.Case),
			format.Scaled(r.Rate), unit(r), format.Plural(r.Case.Threads, "client"), r.Ops(), r.Case.Mode())
	}
	t.addStatus("check", func(l *verdict.Line) verdict.Status {
		if !l.Failed && !l.Eligible() {
			return l.Health()
		}
		return l.Checked()
	})
	return t
}

// Caption says what the standings measure.
func Caption(v *verdict.Verdict) string {
	s := v.Scope
	if len(s.Cases) == 0 {
		return ""
	}
	text := "Throughput " + where(v, s) + "; " + s.Cases[0].Mode() +
		when(v.Gain == nil, "; "+format.Plural(s.CPUs, "CPU")) + "." // or else the gain has them
	if v.OnStage(s) {
		text = "In-memory " + strings.Join(format.Distinct(s.Cases, workloadOf(v)), ", ") + "; " +
			Threads(s, "worker") + "."
	}
	if v.Reader != nil && len(s.Cases) > 1 {
		text += " Memory on " + v.Reader.FullName() + "."
	}
	return text
}

// settings returns the columns of speed-ups that the run has.
func settings(v *verdict.Verdict) []verdict.Setting {
	return verdict.Only(verdict.Settings, func(s verdict.Setting) bool {
		return v.Columns[s].Cases != nil
	})
}

// WholeTable returns the results of all stages, or nil if the run has no scorecard.
func WholeTable(v *verdict.Verdict) *Table {
	if !v.Run.Scorecard {
		return nil
	}
	t := &Table{Title: "Speed-up over " + cmp.Or(v.Baseline, "the baseline"), Legend: legend(v), Lines: v.Lines}
	t.add("variant", func(l *verdict.Line) string { return format.Line(l.Variant) })
	t.addStatus("check", (*verdict.Line).Checked)
	t.Columns[1].Cell = func(l *verdict.Line) string {
		if l.Checked() == verdict.Passed {
			return "0 in " + format.Compact(l.Check.Operations)
		}
		return cmp.Or(string(l.Checked()), missing)
	}
	for _, s := range settings(v) {
		t.add(s, func(l *verdict.Line) string { return cell(l.Columns[s]) })
	}
	endured := func(head string, text func(*measured.Endurance) string) {
		t.add(head, func(l *verdict.Line) string {
			if l.Endurance == nil {
				return missing
			}
			return text(l.Endurance)
		})
	}
	if len(v.Run.Clients) > 0 {
		t.add("p99", response)
	}
	endured("heap", func(e *measured.Endurance) string { return format.Fixed(float64(e.PeakHeap)/(1<<20), 0) + " MiB" })
	endured("lag", func(e *measured.Endurance) string { return cmp.Or(when(e.LagHasGaps, missing), lag(e)) })
	load := "no endurance run"
	t.addStatus("verdict", (*verdict.Line).Health)
	if e := v.Run.Endurance; len(e) > 0 {
		length := time.Duration(e[0].Planned * float64(time.Second)).Round(time.Millisecond)
		load = fmt.Sprintf("%s for %v", format.Plural(e[0].Goroutines, "goroutine"), length)
	}
	t.Caption = fmt.Sprintf("%s. Heap, lag and verdict: %s.", phrasesOf(settings(v)), load)
	return t
}

const over = "over" // the variant did not keep up with the clients

func response(l *verdict.Line) string {
	r := cmp.Or(l.Client, new(verdict.Response))
	ns, ok := r.Latency.At(0.99)
	return cmp.Or(when(r.Saturated(), over), when(ok, when(r.Disturbed, "?")+duration(ns)), missing)
}

// lag returns the peak of the horizon's lag.
func lag(e *measured.Endurance) string {
	lag := int64(0)
	for _, v := range e.Intervals {
		lag = max(lag, v.LagTransactions)
	}
	return cmp.Or(when(1000 <= lag && lag < 100_000, format.Fixed(float64(lag)/1000, 0)+"k"), format.Compact(int(lag)))
}

// legend explains the columns of the whole table.
func legend(v *verdict.Verdict) string {
	list := []string{"check: violations in recorded operations."}
	for _, s := range verdict.Settings {
		list = append(list, method(v, s))
	}
	clients, marked := "", false
	for _, l := range v.Lines {
		if r := l.Client; r != nil {
			clients, marked = fmt.Sprintf("p99: response time of %s, %s, %s commits/s; too noisy to rank by.",
				r.Case.Workload,
				format.Plural(r.Case.Threads, "client"), format.Compact(int(r.Rate))), marked || r.Disturbed
		}
		for _, f := range l.Columns {
			marked = marked || f != nil && f.Unreliable
		}
	}
	return sentences(append(list, "± or a range: 95 % interval.", clients,
		"lag: of the horizon, in transactions.",
		when(those(v, func(l *verdict.Line) bool { return response(l) == over }) != nil,
			over+": overloaded; give a lower -rate."),
		when(marked, unreliableMark))...)
}

// method says what a column of speed-ups contains, or is "".
func method(v *verdict.Verdict, setting verdict.Setting) string {
	s := v.Columns[setting]
	if len(s.Cases) == 0 {
		return ""
	}
	families, row := format.Distinct(s.Cases, workloadOf(v)), s.Cases[0]
	what, conditions := format.First(families, 3), Threads(s, "thread")+", "+row.Mode()
	if len(families) > 3 && !(v.OwnMix && s.InStore()) {
		what = fmt.Sprintf("geometric mean of %d workload families", len(families))
	}
	switch rows, sized := row.Param("rows"); {
	case setting == verdict.Alone:
		what = "only the manager, " + what
	case setting == verdict.Store:
		what = cmp.Or(when(v.Swept, "a sweep has no mean"), what)
		conditions = when(sized && !v.OwnMix, format.Group(rows, ",")+" rows, ") + Threads(s, "worker") +
			when(v.OwnMix, ", "+row.Mode())
	case v.Columns[verdict.Alone].Cases != nil:
		conditions = "" // those of that column
	}
	return setting + ": " + strings.Join(present(what, conditions), "; ") + "."
}
