package report

import (
	"cmp"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A measure is one named value of a benchmark case.
type measure struct {
	name string
	cell tableCell
}

// measures returns a table with a row for each workload and measure and a column for
// each variant that has such a measure, or nothing without data. Each workload comes from the first run that
// has data for it, with the most threads and in the mode closest to the headline.
func (m *model) measures(fold string, caption richText, of func(*measured.Run, *measured.Row) []measure) []block {
	t := &dataTable{Fold: fold, Caption: caption}
	t.column("Workload", "Conditions", "Measure")
	type rowOfRun struct {
		run *measured.Run
		row *measured.Row
	}
	byVariant := map[string][]rowOfRun{}
	for _, r := range m.runs {
		for i, row := range r.Rows {
			byVariant[row.Variant] = append(byVariant[row.Variant], rowOfRun{r, &r.Rows[i]})
		}
	}
	t.variant(slices.DeleteFunc(m.variantNames(), func(variant string) bool {
		return !slices.ContainsFunc(byVariant[variant], func(x rowOfRun) bool { return len(of(x.run, x.row)) > 0 })
	})...)
	seen := map[string]bool{}
	for _, r := range m.runs {
		rows := slices.DeleteFunc(r.Comparable(), func(row *measured.Row) bool { return seen[row.FullName()] || len(of(r, row)) == 0 })
		best := map[string]*measured.Row{}
		for _, row := range rows {
			b := best[row.FullName()]
			if b == nil || cmp.Or(row.Threads-b.Threads, r.ModeRank(row)-r.ModeRank(b)) > 0 {
				best[row.FullName()] = row
			}
		}
		for _, row := range rows {
			if conditions(row) != conditions(best[row.FullName()]) {
				continue
			}
			seen[row.FullName()] = true
			for _, x := range of(r, row) {
				t.put(plain(code(row.FullName()), conditions(row), literal(x.name)), row.Variant, x.cell)
			}
		}
		if len(rows) > 0 {
			t.Notes = append(t.Notes, "Reproduce: "+code(format.Command(r.Command)))
		}
	}
	if len(t.Rows) == 0 {
		return nil
	}
	return []block{t}
}

func conditions(row *measured.Row) richText {
	return literal(format.Plural(row.Threads, "thread") + ", " + row.Mode())
}

// metrics selects metrics of a row. Its arguments are pairs of name and label.
func metrics(pairs ...string) func(*measured.Run, *measured.Row) []measure {
	return func(_ *measured.Run, row *measured.Row) (list []measure) {
		for pair := range slices.Chunk(pairs, 2) {
			if x, ok := row.Metric(pair[0]); ok {
				list = append(list, measure{pair[1], tableCell{Text: counted(x)}})
			}
		}
		return list
	}
}

func percentiles(l measured.Latency, unreliable bool) tableCell {
	at := func(q float64) string {
		if ns, ok := l.At(q); ok {
			return nanoseconds(ns)
		}
		return "–"
	}
	return flagged(at(0.5)+" / "+at(0.99)+" / "+at(0.999), unreliable)
}

func flagged(text string, unreliable bool) tableCell {
	if unreliable {
		return tableCell{richText(text + " ?"), doubtful}
	}
	return tableCell{Text: richText(text)}
}
