package report

import (
	"fmt"
	"slices"

	"xidlab/harness/report/plot"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// figuresOf returns the plots of r with those kinds or names.
func (m *model) figuresOf(r *measured.Run, names ...string) (list []*figure) {
	if m.charts[r] == nil {
		m.charts[r] = plot.ForPage(r, m.variantNames())
	}
	for _, c := range m.charts[r] {
		if slices.Contains(names, c.Kind) || slices.Contains(names, c.Name) {
			m.drawn++
			command := commandOf(r)
			command.Text += " && xbench plot -kind " + c.Kind
			list = append(list, &figure{ID: fmt.Sprintf("figure-%d", m.drawn), Chart: c, Command: command, machine: r.Env.Fingerprint()})
		}
	}
	return list
}

// figures returns each plot with those kinds or names from the first run that has it.
func (m *model) figures(names ...string) (list []block) {
	seen := map[string]bool{}
	for _, r := range m.runs {
		for _, f := range m.figuresOf(r, names...) {
			if !seen[f.Chart.Name] {
				seen[f.Chart.Name] = true
				list = append(list, f)
			}
		}
	}
	return list
}

// overview returns the overview plot of r, or nil.
func (m *model) overview(r *measured.Run) *figure {
	if list := m.figuresOf(r, "overview"); len(list) > 0 {
		return list[0]
	}
	return nil
}

func commandOf(r *measured.Run) *shellCommand {
	return &shellCommand{Text: format.Command(r.Command), Makes: "Reproduce"}
}
