package report

import (
	"html/template"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
)

// A drawing is a figure as a page needs it.
type drawing struct {
	Own    template.HTML
	Wide   bool          // Own is in landscape format
	Narrow template.HTML // replaces a wide Own on small screens, or ""
}

// svg draws a figure. A wide one also gets the layout for small screens.
func svg(f *figure) (d drawing, err error) {
	own, err := f.Chart.InlineWide(f.ID + "-own")
	var small string
	if d.Wide = own != ""; err == nil && !d.Wide {
		own, err = f.Chart.Inline(f.ID + "-own")
	} else if err == nil {
		small, err = f.Chart.Inline(f.ID + "-narrow")
	}
	d.Own, d.Narrow = template.HTML(own), template.HTML(small)
	return d, err
}

// Caption explains how to read the points. It omits the machine, which the report states once, and the
// caveats, which are folded.
func (f *figure) Caption() []string {
	lines := slices.DeleteFunc(f.Chart.Caption(), func(line string) bool { return strings.Contains(line, f.machine) })
	for i := range lines {
		for _, caveat := range f.Chart.Caveats() {
			lines[i] = strings.Replace(lines[i], " "+caveat, "", 1)
		}
	}
	return lines
}

// Data returns the data of each part of the chart as a table.
func (f *figure) Data() (tables []*dataTable) {
	for _, part := range f.Chart.Parts() {
		if head, rows := part.Table(); len(rows) > 0 {
			tables = append(tables, dataOf(part, head, rows))
		}
	}
	return tables
}

func dataOf(c *plot.Chart, head []string, rows [][]string) *dataTable {
	t := &dataTable{Caption: literal(c.About() + ". ? marks an unreliable " + c.Points() + ".")}
	series := c.Series()
	for _, h := range head {
		if name, _, _ := strings.Cut(h, " (hypothetical)"); slices.Contains(series, name) {
			t.variant(name)
			t.Columns[len(t.Columns)-1].Head += richText(h[len(name):])
			continue
		}
		t.column(h)
	}
	for _, r := range rows {
		row := tableRow{}
		for _, text := range r {
			c := tableCell{Text: literal(text)}
			if strings.HasSuffix(text, " ?") {
				c.Mark = doubtful
			}
			row.Cells = append(row.Cells, c)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// literal is a text that may have marks in it that are none.
func literal(s string) richText {
	for strings.Contains(s, "**") {
		s = strings.ReplaceAll(s, "**", "* *")
	}
	return richText(strings.ReplaceAll(s, "`", "'"))
}
