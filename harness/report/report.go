package report

import (
	"cmp"
	"slices"

	"xidlab/harness/report/plot"
	"xidlab/internal/format"
)

// A Report is the content of a report page, in reading order.
type Report struct {
	Title    string
	Subtitle string
	Asked    Text    // states what the report compares
	Answer   []Text  // the recommendation, one paragraph each
	Caveats  []Text  // warnings about the recommendation, one sentence each
	Overview *Figure // the plot of all speed-ups; nil unless at least two variants were compared
	// Scorecard is the whole table of a run with a scorecard; Overview is then also in a section. Slide is the plot of
	// the deciding speed-ups. Either may be nil.
	Scorecard *Table
	Slide     *Figure
	// Curve is the scaling curve that follows the recommendation and its plots, or nil.
	Curve    *Figure
	Excluded []string // the variants that failed a correctness check
	Sections []*Section
	Variants []string          // in the order of the legend
	Colours  map[string]string // the variants' colours, as CSS values

	opening opening
}

// A Text is a string with Markdown markup for `code` and **emphasis**.
type Text string

// A Section is a part of the page with a heading.
type Section struct {
	ID     string // usable as a link anchor
	Title  string
	Blocks []Block
	Folded bool // initially collapsed
}

// A Block is a [Paragraph], [Note], [List], [*Table], [*Figure] or [Heading].
type Block interface{ block() }

// A Paragraph is a block of running text.
type Paragraph struct{ Text Text }

// A Note is a caveat, or the explanation of why a section has no data.
type Note struct{ Text Text }

// A List is an unordered list.
type List struct{ Items []Text }

// A Heading divides a section.
type Heading struct{ ID, Title string }

// A Command is the command that reproduces a table or plot.
type Command struct {
	Text  string // the shell command
	Makes string // what it produces, in a few words
}

// A Table has a heading for each column. If the first cell of each row is a name, that cell is the
// row's heading.
type Table struct {
	Fold    string // if not "", the table is initially collapsed under this label
	Caption Text
	Columns []Column
	Rows    []Row
	Notes   []Text
	Command *Command
}

// A Column describes one column of a [Table].
type Column struct {
	Head    Text
	Number  bool   // the column is numeric and right-aligned
	Variant string // the column is hidden when the reader hides this variant; may be ""
}

// A Row is one row of a [Table].
type Row struct {
	Variant string // the row is hidden when the reader hides this variant; may be ""
	Group   bool   // the row starts a group
	Cells   []Cell
}

// A Cell is one cell of a [Table].
type Cell struct {
	Text Text
	Mark Mark
}

// A Mark classifies a cell, and determines its colour.
type Mark string

// The marks of cells.
const (
	Plain    Mark = ""
	Best     Mark = "best"     // the best value, by a statistically significant margin
	Good     Mark = "good"     // a passed check or a met target
	Bad      Mark = "bad"      // a failed check or a missed target
	Doubtful Mark = "doubtful" // affected by external load, or undecided
)

// A Figure is a chart with its caption.
type Figure struct {
	ID      string // an identifier that is unique within the report
	Chart   *plot.Chart
	Command *Command
	machine string // its fingerprint
}

func (Paragraph) block() {}
func (Note) block()      {}
func (List) block()      {}
func (Heading) block()   {}
func (*Table) block()    {}
func (*Figure) block()   {}
func (*Command) block()  {}

func (s *Section) add(blocks ...Block)   { s.Blocks = append(s.Blocks, blocks...) }
func (s *Section) say(t Text)            { s.add(Paragraph{t}) }
func (s *Section) note(t Text)           { s.add(Note{t}) }
func (t *Table) column(heads ...string)  { t.columns(false, heads) }
func (t *Table) figures(heads ...string) { t.columns(true, heads) }
func (t *Table) columns(number bool, heads []string) {
	for _, h := range heads {
		t.Columns = append(t.Columns, Column{Head: Text(h), Number: number})
	}
}
func (t *Table) variant(names ...string) {
	for _, name := range names {
		t.Columns = append(t.Columns, Column{Head: Text(format.Code(name)), Number: true, Variant: name})
	}
}

// put sets a variant's cell in the row that starts with the given labels. A new row
// has dashes for the other variants.
func (t *Table) put(labels []Cell, variant string, cell Cell) {
	at := slices.IndexFunc(t.Rows, func(r Row) bool { return slices.Equal(r.Cells[:len(labels)], labels) })
	if at < 0 {
		at = len(t.Rows)
		dashes := slices.Repeat(plain("–"), len(t.Columns)-len(labels))
		t.Rows = append(t.Rows, Row{Cells: slices.Concat(labels, dashes)})
	}
	column := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Variant == variant })
	t.Rows[at].Cells[column] = cell
}

// grid returns the table with its cells in one markup. again says that a cell only repeats the one above.
func (t *Table) grid(markup func(c Cell, again bool) string) *format.Table {
	g, heads := &format.Table{}, []string{}
	for _, c := range t.Columns {
		heads = append(heads, markup(Cell{Text: c.Head}, false))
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
func (t *Table) repeats(row, column int) bool {
	return row > 0 && column <= 1 && !t.Columns[column].Number && column < len(t.Rows[row-1].Cells)-1 &&
		t.Rows[row-1].Cells[column].Text == t.Rows[row].Cells[column].Text && (column == 0 || t.repeats(row, 0))
}

// plain returns unmarked cells.
func plain(texts ...Text) (cells []Cell) {
	for _, t := range texts {
		cells = append(cells, Cell{Text: t})
	}
	return cells
}

// Terms is a glossary.
type Terms []Term

// A Term is a glossary entry.
type Term struct{ Name, Means Text }

func (Terms) block() {}
