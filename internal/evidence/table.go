package evidence

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// A Row is a line in the table of an [Interleaving]. It covers a part of one operation that no
// other thread interrupted.
type Row struct {
	Thread  int
	Text    string // the operation, such as "s=Snapshot"
	Note    string // its progress or answer: "begins", "continues", "-> {1} below 3"
	Failing bool   // this answer shows the violation
}

// sameCall reports whether next continues the row that first began. A flush of the store
// buffer belongs to no call, and does not interrupt one.
func sameCall(first, next Move) bool { return next.Call == first.Call || next.Call < 0 }

// Rows returns the table of the interleaving. A new row starts at each switch of thread or operation.
// An uninterrupted operation is one row with its answer; an interrupted one has rows where it begins
// and returns.
func (x *Interleaving) Rows() (rows []Row) {
	for i := 0; i < len(x.Moves); {
		first := x.Moves[i]
		n := 1
		for i+n < len(x.Moves) && x.Moves[i+n-1].Kind != MoveReturn && x.Moves[i+n].Thread == first.Thread && sameCall(first, x.Moves[i+n]) {
			n++
		}
		part := x.Moves[i : i+n]
		i += n
		if first.Call < 0 {
			if !slices.ContainsFunc(x.Calls, func(c Call) bool { return c.Thread == first.Thread }) {
				rows = append(rows, Row{Thread: first.Thread, Text: "goroutine", Note: strings.TrimSpace("runs " + first.Where)})
			}
			continue
		}
		c := x.Calls[first.Call]
		row := Row{Thread: first.Thread, Text: c.Text}
		begins, ends := first.Kind == MoveCall, part[n-1].Kind == MoveReturn
		switch {
		case ends:
			row.Note, row.Failing = arrow(c), c.Failing
			if !begins {
				row.Text = "… " + row.Text
			}
		case begins:
			row.Note = "begins"
		default:
			row.Text, row.Note = "… "+row.Text, "continues"
		}
		rows = append(rows, row)
	}
	for _, c := range x.Calls {
		switch {
		case !c.Called:
			rows = append(rows, Row{Thread: c.Thread, Text: c.Text, Note: "is not called"})
		case c.Stopped:
			rows = append(rows, Row{Thread: c.Thread, Text: "… " + c.Text, Note: "shows the failure", Failing: true})
		case !c.Returned:
			note := "does not return"
			if c.Answer != "" {
				note += ": " + c.Answer
			}
			rows = append(rows, Row{Thread: c.Thread, Text: "… " + c.Text, Note: note, Failing: true})
		}
	}
	return rows
}

func arrow(c Call) string {
	if c.Answer == "" {
		return "returns"
	}
	return "→ " + c.Answer
}

// ThreadName returns the name of a thread: A, B, ...
func ThreadName(thread int) string { return string(rune('A' + thread)) }

// Markdown returns the interleaving as a Markdown table with a column for each thread, along with the
// calls before and after the threads and an explanation of the violation.
func (x *Interleaving) Markdown() string {
	var b strings.Builder
	if len(x.Before) > 0 {
		fmt.Fprintf(&b, "Before: %s.\n\n", codeList(x.Before))
	}
	table := x.table("", func(row Row) string {
		text := code(row.Text) + " " + escape(row.Note)
		if row.Failing {
			return "**" + text + "**"
		}
		return text
	})
	b.WriteString(strings.ReplaceAll(table.Markdown(), "|  ", "| ")) // an empty cell is one space
	if len(x.After) > 0 {
		fmt.Fprintf(&b, "\nAfterwards: %s.\n", codeList(x.After))
	}
	if len(x.Why) > 0 {
		b.WriteString("\n")
	}
	for _, w := range x.Why {
		fmt.Fprintf(&b, "- %s\n", escapeBars(escape(w)))
	}
	return b.String()
}

// table has a numbered line for each row, with its text in the column of its thread.
func (x *Interleaving) table(corner string, text func(Row) string) *format.Table {
	t, head := &format.Table{Align: "r" + strings.Repeat("l", x.Threads())}, []string{corner}
	for thread := range x.Threads() {
		head = append(head, ThreadName(thread))
	}
	t.Row(head...)
	for i, row := range x.Rows() {
		cells := make([]string, len(head))
		cells[0], cells[1+row.Thread] = fmt.Sprint(i+1), text(row)
		t.Row(cells...)
	}
	return t
}

func codeList(calls []Call) string {
	var list []string
	for _, c := range calls {
		list = append(list, code(c.Text)+" "+escape(arrow(c)))
	}
	return escapeBars(strings.Join(list, ", "))
}

// code returns text as code in a cell of a table, with the mark of a part outside.
func code(text string) string {
	mark := ""
	if rest, ok := strings.CutPrefix(text, "… "); ok {
		mark, text = "… ", rest
	}
	return mark + format.Code(text)
}

var escaper = strings.NewReplacer("*", `\*`, "_", `\_`, "`", "\\`", "<", "&lt;", "[", `\[`, "]", `\]`)

func escape(text string) string { return escaper.Replace(text) }

func escapeBars(text string) string { return strings.ReplaceAll(text, "|", `\|`) }

// String returns the interleaving as plain text, with a column for each thread.
func (x *Interleaving) String() string {
	var b strings.Builder
	for _, c := range x.Before {
		fmt.Fprintf(&b, "before  %s %s\n", c.Text, arrow(c))
	}
	const corner = "      " // as wide as "before"
	b.WriteString(x.table(corner, func(row Row) string { return row.Text + " " + row.Note }).String())
	for _, c := range x.After {
		fmt.Fprintf(&b, "after   %s %s\n", c.Text, arrow(c))
	}
	for _, w := range x.Why {
		fmt.Fprintf(&b, "%s\n", w)
	}
	return b.String()
}
