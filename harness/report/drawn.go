package report

import (
	"html/template"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
)

// A drawing is a figure as a page needs it.
type drawing struct {
	Own, Twin           template.HTML // in both scales; Twin is "" if there is only one
	OwnScale, TwinScale string
	Wide                bool          // Own is in landscape format
	Narrow              template.HTML // replaces a wide Own on small screens, or ""
}

// svg draws a figure. With alternatives it adds the narrow layout or the other scale.
func svg(f *figure, alternatives bool) (d drawing, err error) {
	wide, err := f.Chart.InlineWide(f.ID + "-own")
	if err != nil {
		return d, err
	}
	if wide != "" {
		d.Own, d.Wide = template.HTML(wide), true
		if alternatives {
			d.Narrow, err = inline(f.Chart, f.ID+"-narrow")
		}
		return d, err
	}
	if d.Own, err = inline(f.Chart, f.ID+"-own"); err != nil {
		return d, err
	}
	if twin := f.Chart.Twin(); twin != nil && alternatives {
		d.OwnScale, d.TwinScale = "linear", "logarithmic"
		if strings.HasSuffix(twin.Name, "-linear") {
			d.OwnScale, d.TwinScale = d.TwinScale, d.OwnScale
		}
		d.Twin, err = inline(twin, f.ID+"-twin")
	}
	return d, err
}

func inline(c *plot.Chart, id string) (template.HTML, error) {
	s, err := c.Inline(id)
	return template.HTML(s), err
}

// Caption explains how to read the points. It omits the machine and the caveats, which the report
// states once.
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
	series := map[string]bool{}
	for _, s := range c.Series() {
		series[s.Name] = true
	}
	for _, h := range head {
		if name, _, _ := strings.Cut(h, " (hypothetical)"); series[name] {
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
