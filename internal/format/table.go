package format

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// Columns aligns the tab-separated cells written to it to the left. Flush it at the end.
func Columns(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 0, 2, ' ', 0) }

// RightColumns is [Columns] aligned to the right. Every cell must end in a tab.
func RightColumns(w io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
}

// A Table has an alignment for each column. Its first row is the header.
type Table struct {
	Align  string // a letter per column: l(eft), r(ight), or - to hide it
	Stroke string // of rules; "─" if empty
	rows   [][]string
}

// Row adds a row with one cell per column.
func (t *Table) Row(cells ...string) { t.rows = append(t.rows, cells) }

// Rule adds a horizontal line, which only plain text shows.
func (t *Table) Rule() { t.rows = append(t.rows, nil) }

// String returns the table as plain text without trailing spaces.
func (t *Table) String() string {
	widths := make([]int, len(t.Align))
	for _, row := range t.rows {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell))
		}
	}
	var b strings.Builder
	for _, row := range t.rows {
		line := ""
		for i, align := range t.Align {
			switch {
			case align == '-':
			case row == nil:
				line += strings.Repeat(cmp.Or(t.Stroke, "─"), widths[i]+2)
			case align == 'r':
				line += fmt.Sprintf("%*s  ", widths[i], row[i])
			default:
				line += fmt.Sprintf("%-*s  ", widths[i], row[i])
			}
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

var markdownCell = strings.NewReplacer("|", `\|`, "\n", "<br/>")

// Markdown returns the table in GitHub's Markdown.
func (t *Table) Markdown() string {
	var b strings.Builder
	for n, row := range t.rows {
		if row == nil {
			continue
		}
		for i, cell := range row {
			if t.Align[i] != '-' {
				b.WriteString("| " + markdownCell.Replace(cell) + " ")
			}
		}
		b.WriteString("|\n")
		if n == 0 {
			b.WriteString(strings.NewReplacer("l", "| --- ", "r", "| ---:", "-", "").Replace(t.Align) + "|\n")
		}
	}
	return b.String()
}
