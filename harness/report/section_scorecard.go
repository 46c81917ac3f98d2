package report

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/internal/scorecard"
)

// An opening is the part of a report that only a run with a ranking has.
type opening struct {
	memory, sweep, work *Figure // each may be nil

	Table      *Table // the short one, or nil
	Disclaimer Text   // stands for the notes of a missing table
	Hollow     bool   // a bar is unreliable
	Limits     []Text // those that every run has
}

// firstPlots returns the main plot and the one that follows it. Either may be nil.
func (r *Report) firstPlots() (lead, beside *Figure) {
	if r.opening.memory != nil {
		return r.opening.memory, r.Slide
	}
	return cmp.Or(r.opening.sweep, r.Slide), r.opening.work
}

// openWith gives r the tables and the plots of the main run's verdict.
func (m *model) openWith(card *scorecard.Card, r *Report) {
	run, o := m.runs[0].Without(r.Excluded), &r.opening
	first := func(names ...string) *Figure {
		for _, name := range names {
			if plots := m.figuresOf(run, name); len(plots) > 0 {
				return plots[0]
			}
		}
		return nil
	}
	r.Overview, r.Slide, o.Limits = m.overview(run), first("scorecard"), literals(card.Limits())
	o.memory, o.work = first("reader-heap"), first("sweep-work-mean")
	if key, _, _ := strings.Cut(run.About().Swept, ","); card.Swept() {
		o.sweep = first("sweep-"+key+"-baseline", when(key == "ops", "length-baseline"))
	}
	if heads, rows := card.Table(); rows != nil {
		var variants []string
		for _, s := range card.Standings() {
			variants, o.Hollow = append(variants, s.Variant), o.Hollow || s.Speedup.Unreliable
		}
		o.Table = variantTable(literal(cmp.Or(card.Scope(), "Nothing was measured.")), heads, variants, rows)
		if text := card.Disclaimer(); text != "" {
			o.Table.Notes = []Text{literal(text)}
		}
	} else {
		o.Disclaimer = literal(card.Disclaimer())
	}
	if run.Scorecard {
		var variants []string
		var rows [][]string
		for _, l := range card.Lines {
			variants, rows = append(variants, l.Variant), append(rows, card.Cells(l))
		}
		ratios, rest := card.Title()
		r.Scorecard = variantTable("**"+literal(ratios)+"** "+literal(rest), card.Heads(), variants, rows)
		r.Scorecard.Notes = []Text{literal(card.Legend())}
	}
}

// variantTable returns a table with a row for each variant.
func variantTable(caption Text, heads, variants []string, rows [][]string) *Table {
	t := &Table{Caption: caption}
	t.column(heads[0])
	for _, head := range heads[1:] {
		t.figures(string(literal(head)))
	}
	marks := map[string]Mark{
		scorecard.Passed: Good, scorecard.Steady: Good, scorecard.Undecided: Doubtful,
		scorecard.Grows: Bad, scorecard.Stalls: Bad, scorecard.Violated: Bad,
	}
	for i, cells := range rows {
		row := Row{Variant: variants[i], Group: true, Cells: plain(code(cells[0]))}
		for _, text := range cells[1:] {
			row.Cells = append(row.Cells, Cell{literal(text), marks[text]})
		}
		t.Rows = append(t.Rows, row)
	}
	return t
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
