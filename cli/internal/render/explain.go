package render

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Explanation writes the variants' internal counters, followed by a description of each counter.
// Two variants may use the same name for different counters.
func Explanation(out io.Writer, r *measured.Run) error {
	w := format.Columns(out)
	fmt.Fprintf(w, "\nInternal counters: events per 1000 ops, or (=) the value at the end of a sample.\n")
	groups, variants := largest(r)
	type meaning struct {
		name, text string
		variants   []string
	}
	var meanings []*meaning
	for _, g := range groups {
		s := newSheet(g, variants)
		for _, row := range g.rows {
			for _, c := range row.Counters {
				name := c.Name
				if c.Gauge {
					name = "= " + name
				}
				s.put(name, row.Variant, count(c.Value))
				i := slices.IndexFunc(meanings, func(m *meaning) bool { return m.name == name && m.text == c.Meaning })
				if i < 0 {
					i = len(meanings)
					meanings = append(meanings, &meaning{name: name, text: c.Meaning})
				}
				if m := meanings[i]; !slices.Contains(m.variants, row.Variant) {
					m.variants = append(m.variants, row.Variant)
				}
			}
		}
		s.write(w)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if len(meanings) == 0 {
		_, err := io.WriteString(out, "None: these variants have no counters, or all counters are zero.\n")
		return err
	}
	var b strings.Builder
	b.WriteString("\n")
	for i, m := range meanings {
		of := ""
		if slices.ContainsFunc(meanings, func(o *meaning) bool { return o != meanings[i] && o.name == m.name }) {
			of = " (" + strings.Join(m.variants, ", ") + ")"
		}
		b.WriteString(format.Paragraph("", 4, m.name+of+": "+m.text))
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// count writes about three digits of what is not 0.
func count(x float64) string {
	switch {
	case x < 0.001:
		return "<0.001"
	case x < 100:
		return fmt.Sprintf("%.3g", x)
	}
	return fmt.Sprintf("%.0f", x)
}
