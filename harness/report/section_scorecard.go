package report

import (
	"slices"

	"xidlab/internal/scorecard"
)

// openWith puts the scorecard of the main run and its plot at the top of r.
func (m *model) openWith(card *scorecard.Card, r *Report) {
	ratios, rest := card.Title() // the plot above has another base
	t := &Table{Caption: "**" + literal(ratios) + "** " + literal(rest), Notes: []Text{literal(card.Legend())}}
	t.column(card.Heads()[0])
	t.figures(card.Heads()[1:]...)
	marks := map[string]Mark{scorecard.Steady: Good, scorecard.Undecided: Doubtful, scorecard.Grows: Bad, scorecard.Stalls: Bad, scorecard.Violated: Bad}
	for _, l := range card.Lines {
		row := Row{Variant: l.Variant, Group: true, Cells: plain(code(l.Variant))}
		for _, text := range card.Cells(l)[1:] {
			row.Cells = append(row.Cells, Cell{literal(text), marks[text]})
		}
		t.Rows = append(t.Rows, row)
	}
	run := m.runs[0].Without(r.Excluded)
	r.Scorecard, r.Overview = t, m.overview(run)
	if plots := m.figuresOf(run, "scorecard"); len(plots) > 0 {
		r.Slide = plots[0]
	}
}

func (m *model) endurance() *Section {
	return m.measuredSection("endurance", "Endurance", "xbench run",
		"Each variant runs on one manager, with guards, rollbacks and a vacuum. The goroutines never yield, so a preempted transaction holds the horizon until it runs again.",
		m.figures("endurance"))
}

func (m *model) store() *Section {
	about := Text("Whole transactions on an MVCC store, beside a vacuum. Only commits count.")
	if len(m.runs) > 0 && len(m.runs[0].Final) > 0 {
		about += " The caption of the first plot says which figures are from the final."
	}
	s := m.measuredSection("store", "In a store", "xbench run", about, m.figures("store", "length"))
	if len(m.runs) > 0 {
		s.add(fits(scorecard.StoreCurve(m.runs[0].Without(m.failed())))...)
	}
	stores := &model{variants: m.variants}
	for _, r := range m.runs {
		store := scorecard.StoreCases(r)
		if !slices.ContainsFunc(store.Variants(), func(v string) bool { return !slices.Contains(m.variantNames(), v) }) {
			stores.runs = append(stores.runs, store)
		}
	}
	s.add(stores.measures("Write conflicts", "Transactions that met a write conflict.", metrics("write-conflicts-percent", "% of attempts"))...)
	return s
}

func (m *model) everyWorkload(overview *Figure) *Section {
	var plots []Block
	if overview != nil {
		plots = append(plots, overview)
	}
	return m.measuredSection("workloads", "Every workload", "xbench run",
		"The manager alone, and the trace. Unlike the scorecard's column alone, this mean includes the trace.", plots)
}
