package report

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
)

// An opening is the part of a report that only a run with a ranking has.
type opening struct {
	memory, sweep, work *figure // each may be nil

	Table      *dataTable // the short one, or nil
	Disclaimer richText   // stands for the notes of a missing table
	Hollow     bool       // a bar is unreliable
	Limits     []richText // those that every run has
}

// firstPlots returns the main plot and the one that follows it. Either may be nil.
func (r *Report) firstPlots() (lead, beside *figure) {
	if r.opening.memory != nil {
		return r.opening.memory, r.slide
	}
	return cmp.Or(r.opening.sweep, r.slide), r.opening.work
}

// openWith gives r the tables and the plots of the main run's verdict.
func (m *model) openWith(v *verdict.Verdict, r *Report) {
	run, o := m.runs[0], &r.opening
	first := func(names ...string) *figure {
		for _, name := range names {
			if plots := m.figuresOf(run, name); len(plots) > 0 {
				return plots[0]
			}
		}
		return nil
	}
	r.Overview, r.slide = m.overview(run.Without(r.excluded)), first("scorecard")
	o.Limits = literals(scorecard.Limits(v))
	o.memory, o.work = first("reader-heap"), first("sweep-work-mean")
	if key, _, _ := strings.Cut(run.Facts.Swept, ","); v.Swept {
		o.sweep = first("sweep-"+key+"-baseline", when(key == "ops", "length-baseline"))
	}
	if t := scorecard.ShortTable(v); t != nil {
		o.Hollow = slices.ContainsFunc(t.Lines, func(l *verdict.Line) bool {
			return l.Speedup != nil && l.Speedup.Unreliable
		})
		o.Table = variantTable(literal(cmp.Or(strings.TrimSpace(t.Caption+" "+t.Legend), "Nothing was measured.")), t)
		if text := scorecard.Disclaimer(v); text != "" {
			o.Table.Notes = []richText{literal(text)}
		}
	} else {
		o.Disclaimer = literal(scorecard.Disclaimer(v))
	}
	if t := scorecard.WholeTable(v); t != nil {
		r.Scorecard = variantTable("**"+literal(t.Title)+"** "+literal(t.Caption), t)
		r.Scorecard.Notes = []richText{literal(t.Legend)}
	}
}

var statusMarks = map[verdict.Status]mark{
	verdict.Passed: good, verdict.Steady: good, verdict.Undecided: doubtful, verdict.Vacuous: doubtful,
	verdict.Grows: bad, verdict.Stalls: bad, verdict.Violated: bad,
}

// variantTable returns a table with a row for each variant.
func variantTable(caption richText, of *scorecard.Table) *dataTable {
	t := &dataTable{Caption: caption}
	t.column(of.Columns[0].Head)
	for _, c := range of.Columns[1:] {
		t.figures(string(literal(c.Head)))
	}
	for _, l := range of.Lines {
		row := tableRow{Variant: l.Variant, Group: true, Cells: plain(code(of.Columns[0].Cell(l)))}
		for _, c := range of.Columns[1:] {
			cell := tableCell{Text: literal(c.Cell(l))}
			if c.Status != nil {
				cell.Mark = statusMarks[c.Status(l)]
			}
			row.Cells = append(row.Cells, cell)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func (m *model) endurance() *section {
	return m.measuredSection("endurance", "Endurance", "xbench run",
		"Each variant runs on one manager, with guards, rollbacks and a vacuum. The goroutines never yield, so a preempted transaction holds the horizon until it runs again.",
		m.figures("endurance"))
}

func (m *model) store() *section {
	about := richText("Whole transactions on an MVCC store, beside a vacuum. Only commits count.")
	if len(m.runs) > 0 && len(m.runs[0].Final) > 0 {
		about += " The caption of the first plot says which figures are from the final."
	}
	s := m.measuredSection("store", "In a store", "xbench run", about, m.figures("store", "length"))
	if len(m.runs) > 0 {
		s.add(fits(verdict.StoreCurve(m.runs[0].Without(m.failed())))...)
	}
	stores := &model{variants: m.variants}
	for _, r := range m.runs {
		store := verdict.StoreCases(r)
		if !slices.ContainsFunc(store.Variants(), func(v string) bool { return !slices.Contains(m.variantNames(), v) }) {
			stores.runs = append(stores.runs, store)
		}
	}
	s.add(stores.measures("Write conflicts", "Transactions that met a write conflict.", metrics("write-conflicts-percent", "% of attempts"))...)
	return s
}

func (m *model) everyWorkload(overview *figure) *section {
	var plots []block
	if overview != nil {
		plots = append(plots, overview)
	}
	return m.measuredSection("workloads", "Every workload", "xbench run",
		"The manager alone, and the trace. Unlike the scorecard's column alone, this mean includes the trace.", plots)
}
