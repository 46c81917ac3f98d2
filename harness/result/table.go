package result

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Marks of rows with a footnote.
const (
	markDoubtful      = "*"
	markNeverTogether = "†"
)

// WriteTables writes a table with footnotes for each workload of r, reference rows first, and then a
// legend. It omits rows without samples. Lines have at most 100 columns unless names are very long.
func WriteTables(w io.Writer, r *measured.Run) error {
	var b strings.Builder
	index := r.Index()
	for _, rows := range workloads(r) {
		b.WriteString(table(index, rows) + "\n")
	}
	b.WriteString(`ns/op: a worker's time per op, median over samples; ±: distance to the farther end of its
95 % interval (or of the samples' range, if there are fewer than 6); ×ref: the time as a multiple
of an uncontended (padded) fetch-add at the same thread count.
`)
	for _, warning := range append(Warnings(r), r.Designs.Notes(r.Variants())...) {
		b.WriteString(warning + "\n")
	}
	if r.Partial {
		b.WriteString("\nThis run is partial: it was interrupted before everything was measured.\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// workloads groups the rows that have slices: the reference rows into the first
// group, the others by workload, in order of appearance.
func workloads(r *measured.Run) [][]*measured.Row {
	groups := [][]*measured.Row{nil}
	index := map[string]int{}
	for i := range r.Rows {
		row := &r.Rows[i]
		if len(row.Slices) == 0 {
			continue
		}
		if row.Variant == measured.Reference {
			groups[0] = append(groups[0], row)
			continue
		}
		at, ok := index[row.Workload]
		if !ok {
			at = len(groups)
			index[row.Workload] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], row)
	}
	return slices.DeleteFunc(groups, func(g []*measured.Row) bool { return len(g) == 0 })
}

// A column is one of those that a table may have.
type column struct {
	head  string
	align string // see format.Table
	cell  func(row *measured.Row, f measured.Figures) string
}

func table(index *measured.Index, rows []*measured.Row) string {
	reference := rows[0].Variant == measured.Reference
	slices.SortStableFunc(rows, compareRows)
	columns := []column{
		{"thr", "r", func(row *measured.Row, _ measured.Figures) string { return strconv.Itoa(row.Threads) }},
	}
	if varies(rows, params) || params(rows[0]) != "" {
		columns = append(columns, column{"params", "l", func(row *measured.Row, _ measured.Figures) string { return params(row) }})
	}
	title := "machine reference"
	if !reference {
		title = rows[0].Workload + " (op: " + cmp.Or(rows[0].Unit, "op") + ")"
	}
	if varies(rows, (*measured.Row).Mode) {
		columns = append(columns, column{"mode", "l", func(row *measured.Row, _ measured.Figures) string { return row.Mode() }})
	} else {
		title += ", " + rows[0].Mode()
	}
	if reference {
		columns = append(columns, column{"workload", "l", func(row *measured.Row, _ measured.Figures) string {
			return strings.TrimPrefix(row.Workload, "ref-")
		}})
	} else {
		columns = append(columns, column{"variant", "l", func(row *measured.Row, _ measured.Figures) string { return row.Variant }})
	}
	columns = append(columns,
		column{"ns/op", "r", func(_ *measured.Row, f measured.Figures) string { return format.Digits(f.NsPerOp.Median) }},
		column{"±", "r", func(_ *measured.Row, f measured.Figures) string { return format.RoundPercent(f.NsPerOp.Spread()) }},
		column{"Mop/s", "r", func(_ *measured.Row, f measured.Figures) string { return format.Digits(f.Rate.Median / 1e6) }},
		column{"×ref", "r", func(_ *measured.Row, f measured.Figures) string { return format.OrDash(f.Multiple, 3) }},
	)
	if !reference {
		columns = append(columns,
			column{"÷" + index.Baseline, "r", func(_ *measured.Row, f measured.Figures) string {
				return format.OrDash(f.Ratio.Median, 3)
			}},
			column{"allocs/op", "r", func(row *measured.Row, _ measured.Figures) string {
				if row.AllocsPerOp == measured.NotMeasured {
					return "?"
				}
				return format.Digits(row.AllocsPerOp)
			}},
		)
	}
	columns = append(columns, column{"", "l", func(_ *measured.Row, f measured.Figures) string { return marks(f) }})

	var t format.Table
	var head []string
	for _, c := range columns {
		head = append(head, c.head)
		t.Align += c.align
	}
	t.Row(head...)
	notes := map[string]int{}
	for i, row := range rows {
		if i == 0 || !sameGroup(rows[i-1], row, reference) {
			t.Rule()
		}
		f := index.Figures(row)
		cells := make([]string, len(columns))
		for j, c := range columns {
			cells[j] = c.cell(row, f)
		}
		t.Row(cells...)
		for _, mark := range marks(f) {
			notes[string(mark)]++
		}
	}
	return title + "\n" + t.String() + footnotes(notes, len(rows))
}

func footnotes(notes map[string]int, rows int) string {
	var b strings.Builder
	if n := notes[markDoubtful]; n > 0 {
		fmt.Fprintf(&b, "%s %d of %d cases: at least half of the samples lost over %.0f %% of a CPU to external load;\n  the figures are unreliable.\n", markDoubtful, n, rows, 100*measured.Tolerated)
	}
	if n := notes[markNeverTogether]; n > 0 {
		fmt.Fprintf(&b, "%s %d of %d cases: the threads may never have run at the same time; these figures\n  do not measure contention.\n", markNeverTogether, n, rows)
	}
	return b.String()
}

func marks(f measured.Figures) string {
	marks := ""
	if f.Doubtful() {
		marks += markDoubtful
	}
	if f.NeverTogether() {
		marks += markNeverTogether
	}
	return marks
}

// compareRows sorts by parameters (numbers by value), mode and threads; within
// one group the order of measurement, which is that of the variants, stays.
func compareRows(a, b *measured.Row) int {
	byValue := func(p, q measured.Param) int { return compareNatural(p.Value, q.Value) }
	return cmp.Or(slices.CompareFunc(a.Params, b.Params, byValue), a.Threads-b.Threads, strings.Compare(a.Mode(), b.Mode()))
}

func compareNatural(a, b string) int {
	x, err1 := strconv.ParseFloat(a, 64)
	y, err2 := strconv.ParseFloat(b, 64)
	if err1 == nil && err2 == nil {
		return cmp.Compare(x, y)
	}
	return strings.Compare(a, b)
}

func sameGroup(a, b *measured.Row, reference bool) bool {
	return a.Threads == b.Threads && a.Mode() == b.Mode() && (reference || params(a) == params(b))
}

func params(r *measured.Row) string {
	parts := make([]string, len(r.Params))
	for i, p := range r.Params {
		parts[i] = p.Key + "=" + p.Value
	}
	return strings.Join(parts, " ")
}

func varies(rows []*measured.Row, of func(*measured.Row) string) bool {
	return slices.ContainsFunc(rows, func(row *measured.Row) bool { return of(row) != of(rows[0]) })
}
