package report

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/harness/report/plot"
	"xidlab/internal/format"
)

// A Report is the content of a report page, in reading order.
type Report struct {
	Title    string
	Subtitle string
	Asked    richText   // states what the report compares
	Answer   []richText // the recommendation, one paragraph each
	Caveats  []richText // warnings about the recommendation, one sentence each
	Overview *figure    // the plot of all speed-ups; nil unless at least two variants were compared
	// Scorecard is the whole table of a run with a scorecard, or nil. Overview is then in a section.
	Scorecard *dataTable
	excluded  []string // the variants that failed a correctness check
	Sections  []*section
	Variants  []string // those that were measured

	opening opening
}

// A richText is a string with Markdown markup for `code` and **emphasis**.
type richText string

// A section is a part of the page with a heading.
type section struct {
	ID     string // usable as a link anchor
	Title  string
	Blocks []block
	Folded bool // initially collapsed
}

// A block is a [paragraph], [note], [*dataTable], [*figure] or [heading].
type block interface {
	Kind() string // selects its template
}

// A paragraph is a block of running text.
type paragraph struct{ Text richText }

// A note is a caveat, or the explanation of why a section has no data.
type note struct{ Text richText }

// A heading divides a section.
type heading struct{ ID, Title string }

// A shellCommand is the command that reproduces a table or plot.
type shellCommand struct {
	Text  string // the shell command
	Makes string // what it produces, in a few words
}

// A dataTable has a heading for each column. If the first cell of each row is a name, that cell is the
// row's heading.
type dataTable struct {
	Fold    string // if not "", the table is initially collapsed under this label
	Caption richText
	Columns []tableColumn
	Rows    []tableRow
	Notes   []richText
	Command *shellCommand

	rowAt map[string]int // finds the rows that put has added, by their labels
}

// A tableColumn describes one column of a [dataTable].
type tableColumn struct {
	Head    richText
	Number  bool   // the column is numeric and right-aligned
	Variant string // the variant whose figures the column has; may be ""
}

// A tableRow is one row of a [dataTable].
type tableRow struct {
	Variant string // the variant that the row is about; may be ""
	Cells   []tableCell
}

// A tableCell is one cell of a [dataTable].
type tableCell struct {
	Text richText
	Mark mark
}

// A mark classifies a cell, and determines its colour.
type mark string

// The marks of cells.
const (
	unmarked mark = ""
	good     mark = "good"     // a passed check or a met target
	bad      mark = "bad"      // a failed check or a missed target
	doubtful mark = "doubtful" // affected by external load, or undecided
)

// A figure is a chart with its caption.
type figure struct {
	ID      string // an identifier that is unique within the report
	Chart   *plot.Chart
	Command *shellCommand
	machine string // its fingerprint
}

// A figureGrid has figures that follow one another in a page.
type figureGrid []*figure

func (paragraph) Kind() string  { return "paragraph" }
func (note) Kind() string       { return "note" }
func (heading) Kind() string    { return "heading" }
func (terms) Kind() string      { return "terms" }
func (*dataTable) Kind() string { return "table" }
func (*figure) Kind() string    { return "figure" }
func (figureGrid) Kind() string { return "figures" }

func (s *section) add(blocks ...block)       { s.Blocks = append(s.Blocks, blocks...) }
func (s *section) say(t richText)            { s.add(paragraph{t}) }
func (s *section) note(t richText)           { s.add(note{t}) }
func (t *dataTable) column(heads ...string)  { t.columns(false, heads) }
func (t *dataTable) figures(heads ...string) { t.columns(true, heads) }
func (t *dataTable) columns(number bool, heads []string) {
	for _, h := range heads {
		t.Columns = append(t.Columns, tableColumn{Head: richText(h), Number: number})
	}
}
func (t *dataTable) variant(names ...string) {
	for _, name := range names {
		t.Columns = append(t.Columns, tableColumn{Head: richText(format.Code(name)), Number: true, Variant: name})
	}
}

// put sets a variant's cell in the row that starts with the given labels. A new row
// has dashes for the other variants.
func (t *dataTable) put(labels []tableCell, variant string, cell tableCell) {
	if t.rowAt == nil {
		t.rowAt = map[string]int{}
	}
	key := fmt.Sprintf("%#v", labels)
	at, seen := t.rowAt[key]
	if !seen {
		at = len(t.Rows)
		t.rowAt[key] = at
		dashes := slices.Repeat(plain("–"), len(t.Columns)-len(labels))
		t.Rows = append(t.Rows, tableRow{Cells: slices.Concat(labels, dashes)})
	}
	column := slices.IndexFunc(t.Columns, func(c tableColumn) bool { return c.Variant == variant })
	t.Rows[at].Cells[column] = cell
}

// grid returns the table with its cells in one markup. again says that a cell only repeats the one above.
func (t *dataTable) grid(markup func(c tableCell, again bool) string) *format.Table {
	g, heads := &format.Table{}, []string{}
	for _, c := range t.Columns {
		heads = append(heads, markup(tableCell{Text: c.Head}, false))
		g.Align += cmp.Or(when(c.Number, "r"), "l")
	}
	g.Row(heads...)
	for i, row := range t.Rows {
		var cells []string
		for k, c := range row.Cells {
			cells = append(cells, markup(c, t.repeats(i, k)))
		}
		g.Row(cells...)
	}
	return g
}

// when returns text if it applies, and otherwise "".
func when(applies bool, text string) string {
	if applies {
		return text
	}
	return ""
}

// repeats reports whether a cell is one of the leading cells that only repeat the row above.
func (t *dataTable) repeats(row, column int) bool {
	return row > 0 && column <= 1 && !t.Columns[column].Number && column < len(t.Rows[row-1].Cells)-1 &&
		t.Rows[row-1].Cells[column].Text == t.Rows[row].Cells[column].Text && (column == 0 || t.repeats(row, 0))
}

// plain returns unmarked cells.
func plain(texts ...richText) (cells []tableCell) {
	for _, t := range texts {
		cells = append(cells, tableCell{Text: t})
	}
	return cells
}

// terms is a glossary.
type terms []term

// A term is a glossary entry.
type term struct{ Name, Means richText }
