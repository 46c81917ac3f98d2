package report

import (
	"slices"

	"xidlab/harness/plot"
	"xidlab/internal/format"
)

// A Report is a page, in the order in which it is read.
type Report struct {
	Title    string
	Subtitle string
	Asked    Text    // the question, for whom
	Answer   []Text  // a sentence each
	Caveats  []Text  // what limits the answer, a sentence each
	Overview *Figure // nil unless two variants were compared
	Sections []*Section
	Variants []string          // in the order of the legend
	Colours  map[string]string // of the variants, as values of CSS
}

// A Text is words in which `code` and **what matters** are marked as in Markdown.
type Text string

// A Section is a part of the page with a heading.
type Section struct {
	ID     string // fit for a link
	Title  string
	Blocks []Block
	Folded bool // closed at first
}

// A Block is a [Paragraph], [Note], [List], [*Table], [*Figure] or [Heading].
type Block interface{ block() }

// A Paragraph is some sentences.
type Paragraph struct{ Text Text }

// A Note is what a section without data says instead, or a caveat beside one with
// data.
type Note struct{ Text Text }

// A List is points of equal rank.
type List struct{ Items []Text }

// A Heading divides a section.
type Heading struct{ ID, Title string }

// A Command is how to make again what stands above it.
type Command struct {
	Text  string // for a shell
	Makes string // what, in a few words
}

// A Table has a heading for each column, and for each row if its first cells are names.
type Table struct {
	Fold    string // if not "", it is closed at first, and this is what one opens
	Caption Text
	Columns []Column
	Rows    []Row
	Notes   []Text
	Command *Command
}

// A Column of a table.
type Column struct {
	Head    Text
	Number  bool   // figures, which are aligned to the right
	Variant string // whose column it is, so that it can be hidden; or ""
}

// A Row of a table.
type Row struct {
	Variant string // whose row it is, so that it can be hidden; or ""
	Group   bool   // the first of a group
	Cells   []Cell
}

// A Cell of a table.
type Cell struct {
	Text Text
	Mark Mark
}

// A Mark is what a cell is beside its words, for colours.
type Mark string

// The marks of cells.
const (
	Plain    Mark = ""
	Best     Mark = "best"     // shown to be
	Good     Mark = "good"     // a pass
	Bad      Mark = "bad"      // a miss
	Doubtful Mark = "doubtful" // disturbed, or undecided
)

// A Figure is a chart with its words.
type Figure struct {
	ID      string // unique in the report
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

// plain returns unmarked cells.
func plain(texts ...Text) (cells []Cell) {
	for _, t := range texts {
		cells = append(cells, Cell{Text: t})
	}
	return cells
}

// Terms are words and what they mean.
type Terms []Term

// A Term is a word and what it means.
type Term struct{ Name, Means Text }

func (Terms) block() {}
