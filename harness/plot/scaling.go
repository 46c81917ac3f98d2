package plot

import (
	"fmt"
	"strings"

	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// scaling adds the curves of the Universal Scalability Law to a chart of throughput
// against threads, and says in its caption what they are, or that there are none and
// why.
func (d *drawing) scaling(c *Chart, workload string) {
	few := false
	var fits, unfit []string
	for _, s := range d.scalings() {
		if base, _, _ := strings.Cut(s.Workload, "/"); base != workload {
			continue
		}
		l, panel := c.measured(s.Workload, s.Variant, s.Mode)
		if l == nil {
			continue
		}
		of := s.Variant
		if panel != "" && len(c.panels) > 1 {
			of += " (" + panel + ")"
		}
		switch {
		case s.Fit != nil:
			const mega = 1e6
			l.curve = func(threads float64) float64 { return s.Fit.At(threads) / mega }
			fits = append(fits, of+" "+s.String())
		case len(s.Threads) < stats.MinPoints:
			few = true
		default:
			unfit = append(unfit, of)
		}
	}
	if len(fits) > 0 {
		c.caption[0] += " Thin lines: Universal Scalability Law fit: " + strings.Join(fits, "; ") + "."
	}
	if len(unfit) > 0 {
		c.caption[0] += " The Universal Scalability Law does not fit " + format.List(unfit, "and") + "."
	}
	if few {
		c.caption[0] += fmt.Sprintf(" A Universal Scalability Law fit needs %d thread counts.", stats.MinPoints)
	}
}

// measured returns the line of the rows of that workload, variant and mode, and the
// title of its panel; nil if there is none.
func (c *Chart) measured(workload, variant, mode string) (l *line, panel string) {
	for i := range c.panels {
		for j := range c.panels[i].lines {
			l := &c.panels[i].lines[j]
			if l.name == variant && l.workload == workload && l.mode == mode {
				return l, c.panels[i].title
			}
		}
	}
	return nil, ""
}
