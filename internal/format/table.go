package format

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// Columns aligns the tab-separated cells written to it to the left. Flush it at the end.
func Columns(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 0, 2, ' ', 0) }

// RightColumns is [Columns] aligned to the right. Every cell must end in a tab.
func RightColumns(w io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
}

// A Table holds rows of cells, and has a back end for plain text, for Markdown and for HTML. Its first
// row is the header. The caller writes the cells in the markup of the back end that it will use.
type Table struct {
	Align string // a letter per column: l(eft), r(ight), or - to hide it
	Gap   int    // the spaces between columns of plain text; 2 if 0
	rows  [][]string
}

// Row adds a row with at most one cell per column.
func (t *Table) Row(cells ...string) {
	t.rows = append(t.rows, slices.Concat(cells, make([]string, max(len(t.Align)-len(cells), 0))))
}

// Rule adds a horizontal line, which only plain text shows.
func (t *Table) Rule() { t.rows = append(t.rows, nil) }

// Widths returns the width of each column in plain text.
func (t *Table) Widths() []int {
	widths := make([]int, len(t.Align))
	for _, row := range t.rows {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell))
		}
	}
	return widths
}

// write joins what cell returns for each visible cell of a row, and passes that to line.
func (t *Table) write(cell func(row, column int) string, line func(row int, cells string) string) string {
	var b strings.Builder
	for n := range t.rows {
		cells := ""
		for i, align := range t.Align {
			if align != '-' {
				cells += cell(n, i)
			}
		}
		b.WriteString(line(n, cells))
	}
	return b.String()
}

// String returns the table as plain text without trailing spaces.
func (t *Table) String() string {
	widths, gap := t.Widths(), cmp.Or(t.Gap, 2)
	return t.write(func(n, i int) string {
		switch {
		case t.rows[n] == nil:
			return strings.Repeat("─", widths[i]+gap)
		case t.Align[i] == 'r':
			return fmt.Sprintf("%*s%*s", widths[i], t.rows[n][i], gap, "")
		}
		return fmt.Sprintf("%-*s", widths[i]+gap, t.rows[n][i])
	}, func(_ int, cells string) string { return strings.TrimRight(cells, " ") + "\n" })
}

// withoutRules returns the table for a back end that has no rules.
func (t *Table) withoutRules() *Table {
	return &Table{Align: t.Align, rows: slices.DeleteFunc(slices.Clone(t.rows), func(row []string) bool { return row == nil })}
}

var (
	markdownCell  = strings.NewReplacer("|", `\|`, "\n", "<br/>")
	markdownAlign = strings.NewReplacer("l", "|---", "r", "|--:", "-", "")
)

// Markdown returns the table in GitHub's Markdown. It escapes the bars in cells.
func (t *Table) Markdown() string {
	t = t.withoutRules()
	return t.write(func(n, i int) string { return "| " + markdownCell.Replace(t.rows[n][i]) + " " }, func(n int, cells string) string {
		if n == 0 {
			cells += "|\n" + markdownAlign.Replace(t.Align)
		}
		return cells + "|\n"
	})
}

// HTML returns the content of a table element. The first cell of a row is its heading. attributes
// returns those of a cell, or of its row for column -1, each with a leading space.
func (t *Table) HTML(attributes func(row, column int) string) string {
	t = t.withoutRules()
	return t.write(func(n, i int) string {
		switch rest := attributes(n, i) + ">" + t.rows[n][i]; {
		case n == 0:
			return `<th scope="col"` + rest + "</th>"
		case i == 0:
			return `<th scope="row"` + rest + "</th>"
		default:
			return "<td" + rest // the end tag is optional, and a large page has thousands
		}
	}, func(n int, cells string) string {
		if n == 0 {
			return "<thead><tr>" + cells + "</tr></thead>\n<tbody>\n"
		}
		return "<tr" + attributes(n, -1) + ">" + cells + "</tr>\n"
	}) + "</tbody>"
}
