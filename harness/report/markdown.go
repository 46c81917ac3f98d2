package report

import (
	"cmp"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"xidlab/internal/format"
)

// mostMarkdown is how many characters a comment on GitHub may have, or the text of a pull
// request, less a few for who adds a line.
const mostMarkdown = 65536 - 500

// A piece is a block in Markdown.
type piece struct {
	text string
	rank int // 0: never left out; of the others the highest go first
}

// WriteMarkdown writes the report as text and tables for a pull request. Each plot is replaced by its
// description and data. If the result is too long for a pull request, WriteMarkdown omits the long
// lists and then the plots, longest first, and adds a note that says so.
func WriteMarkdown(w io.Writer, r *Report) error {
	b := &strings.Builder{}
	fmt.Fprintf(b, "# %s\n\n%s\n\n%s\n", r.Title, escaped(richText(r.Subtitle)), escaped(r.Asked))
	for _, t := range r.Answer {
		fmt.Fprintf(b, "\n- %s", escaped(t))
	}
	b.WriteString("\n")
	for _, t := range r.Caveats {
		fmt.Fprintf(b, "\n> %s\n", escaped(t))
	}
	if r.opening.Table != nil {
		b.WriteString("\n")
		writeTable(b, r.opening.Table)
	}
	for _, f := range r.opening.Plots {
		b.WriteString("\n")
		writeFigure(b, f)
	}
	if r.Scorecard != nil {
		b.WriteString("\n")
		writeTable(b, r.Scorecard)
	} else if r.Overview != nil {
		b.WriteString("\n")
		writeTable(b, r.Overview.Data()[0])
	}
	for _, t := range r.opening.Limits {
		fmt.Fprintf(b, "\n%s\n", escaped(t))
	}
	pieces := []piece{{text: b.String()}, {}} // the second is about what is left out
	for _, s := range r.Sections {
		pieces = append(pieces, piece{text: fmt.Sprintf("\n## %s\n", s.Title)})
		for _, x := range s.Blocks {
			b := &strings.Builder{}
			b.WriteString("\n")
			writeBlock(b, x)
			p := piece{text: b.String()}
			switch x := x.(type) {
			case *figure:
				p.rank = 2
				if x.Chart.Kind == "cost" { // what the designs differ in most, and in no table
					p.rank = 1
				}
			case *dataTable:
				if x.Fold != "" || s.Folded {
					p.rank = 3
				}
			}
			pieces = append(pieces, p)
		}
	}
	if n := fit(pieces); n > 0 {
		pieces[1].text = fmt.Sprintf("\n> Omitted to fit a pull request: %s. The HTML report has them: `xbench report`.\n", format.Plural(n, "table"))
	}
	for _, p := range pieces {
		if _, err := io.WriteString(w, p.text); err != nil {
			return err
		}
	}
	return nil
}

// fit empties pieces until the others are not too long, and returns how many.
func fit(pieces []piece) (left int) {
	length := 0
	var spare []int
	for i, p := range pieces {
		length += utf8.RuneCountInString(p.text)
		if p.rank > 0 {
			spare = append(spare, i)
		}
	}
	slices.SortStableFunc(spare, func(a, b int) int {
		return cmp.Or(pieces[b].rank-pieces[a].rank, len(pieces[b].text)-len(pieces[a].text))
	})
	for _, i := range spare {
		if length <= mostMarkdown {
			break
		}
		length -= utf8.RuneCountInString(pieces[i].text)
		pieces[i].text = ""
		left++
	}
	return left
}

func writeBlock(b *strings.Builder, x block) {
	switch x := x.(type) {
	case paragraph:
		b.WriteString(escaped(x.Text) + "\n")
	case note:
		b.WriteString("> " + escaped(x.Text) + "\n")
	case heading:
		b.WriteString("### " + x.Title + "\n")
	case terms:
		for _, t := range x {
			fmt.Fprintf(b, "- **%s**: %s\n", escaped(t.Name), escaped(t.Means))
		}
	case *dataTable:
		if x.Fold == "" {
			writeTable(b, x)
			break
		}
		fmt.Fprintf(b, "<details><summary>%s</summary>\n\n", html.EscapeString(x.Fold))
		writeTable(b, x)
		b.WriteString("\n</details>\n")
	case *figure:
		writeFigure(b, x)
	}
}

func writeTable(b *strings.Builder, t *dataTable) {
	if t.Caption != "" {
		b.WriteString(escaped(t.Caption) + "\n\n")
	}
	b.WriteString(t.grid(markdownCell).Markdown())
	for _, n := range t.Notes {
		b.WriteString("\n" + escaped(n) + "\n")
	}
	writeCommand(b, t.Command)
}

func writeCommand(b *strings.Builder, c *shellCommand) {
	if c != nil {
		fmt.Fprintf(b, "\n<sub>%s: %s</sub>\n", c.Makes, format.Code(c.Text))
	}
}

func writeFigure(b *strings.Builder, f *figure) {
	fmt.Fprintf(b, "<details><summary>%s</summary>\n\n%s\n", html.EscapeString(f.Chart.Title()), escaped(literal(f.Chart.Alt())))
	for _, t := range f.Data() {
		b.WriteString("\n")
		writeTable(b, t)
	}
	for _, caveat := range f.Chart.Caveats() {
		b.WriteString("\n" + escaped(literal(caveat)) + "\n")
	}
	writeCommand(b, f.Command)
	b.WriteString("\n</details>\n")
}

// markup escapes everything but the bold mark and bars. A backslash does not stop GitHub's math and
// mentions; an element around the sign does.
var markup = strings.NewReplacer(
	"**", "**", "*", `\*`, `\`, `\\`, "<", "&lt;", "&", "&amp;", "_", `\_`, "~", `\~`, "[", `\[`, "]", `\]`,
	"$", "<span>$</span>", "@", "<span>@</span>",
)

// escaped keeps code and what matters, and makes harmless what else Markdown would take
// for its own.
func escaped(t richText) string {
	return outsideCode(t, func(s string) string { return strings.ReplaceAll(markup.Replace(s), "|", `\|`) })
}

func outsideCode(t richText, escape func(string) string) string {
	parts := strings.Split(string(t), "`")
	for i := 0; i < len(parts); i += 2 {
		parts[i] = escape(parts[i])
	}
	return strings.Join(parts, "`")
}

// markdownCell leaves the bars to [format.Table.Markdown].
func markdownCell(c tableCell, again bool) string {
	text := strings.ReplaceAll(outsideCode(c.Text, markup.Replace), "\n", " ")
	if again {
		return ""
	}
	if text != "" && c.Mark == bad && !strings.Contains(text, "**") {
		return "**" + text + "**"
	}
	return text
}
