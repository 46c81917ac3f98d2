package report

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/measured"
)

// An opening is the part of a report that only a run with a ranking has.
type opening struct {
	Plots []*figure // the slides of a review, or else the main plots

	Table      *dataTable // the short one, or nil
	Disclaimer richText   // stands for the notes of a missing table
	Hollow     bool       // a bar is unreliable
	Limits     []richText // those that every run has
}

// openWith gives r the tables and the plots of the main run's verdict.
func (m *model) openWith(v *verdict.Verdict, r *Report) {
	run, o := m.runs[0], &r.opening
	r.Overview, o.Limits = m.overview(run.Without(r.excluded)), literals(scorecard.Limits(v))
	if o.Plots = m.figuresOf(run, plot.Review); o.Plots == nil {
		key, _, _ := strings.Cut(run.Facts.Swept, ",")
		main := []string{"reader-heap", "scorecard", "sweep-work-mean"}
		if v.Swept && v.Reader == nil {
			main = []string{"sweep-" + key + "-baseline", when(key == "ops", "length-baseline")}
		}
		for _, name := range main {
			o.Plots = append(o.Plots, m.figuresOf(run, name)...)
		}
		o.Plots = append(o.Plots, m.curve(r.excluded)...)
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
		row := tableRow{Cells: plain(code(of.Columns[0].Cell(l)))}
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

// endurance is empty if the slide on latency says enough, as it does for one run whose variants are all steady.
func (m *model) endurance() *section {
	doubtful := func(e measured.Endurance) bool { return e.Grows || e.Stalls || e.Short }
	if len(m.runs) == 1 && m.runs[0].Facts.Brief && len(m.runs[0].Endurance) > 1 && !slices.ContainsFunc(m.runs[0].Endurance, doubtful) {
		return new(section)
	}
	return measuredSection("endurance", "Endurance",
		"Each variant runs on one manager, with guards, rollbacks and a vacuum. The goroutines never yield, so a preempted transaction holds the horizon until it runs again.",
		m.figures("endurance"))
}

func (m *model) store() *section {
	s := measuredSection("store", "In a store", "Whole transactions on an MVCC store, beside a vacuum. Only commits count.",
		m.figures("store", "length"))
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
