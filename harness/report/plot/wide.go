package plot

import (
	"cmp"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// byMode orders rows by their mode, with the headline mode last.
func (d *drawing) byMode(a, b *measured.Row) int {
	return cmp.Compare(d.run.ModeRank(a), d.run.ModeRank(b))
}

// inOneMode returns the rows of the mode that covers the most workloads. Among equals
// it prefers the headline mode.
func (d *drawing) inOneMode(rows []*measured.Row) (same []*measured.Row, mode string) {
	if len(rows) == 0 {
		return nil, ""
	}
	covered := map[string]int{}
	for _, row := range format.Firsts(rows, func(row *measured.Row) [2]string { return [2]string{row.Mode(), row.FullName()} }) {
		covered[row.Mode()]++
	}
	mode = slices.MaxFunc(rows, func(a, b *measured.Row) int {
		return cmp.Or(covered[a.Mode()]-covered[b.Mode()], d.byMode(a, b))
	}).Mode()
	return slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return row.Mode() != mode }), mode
}

// rows returns a new slice of all rows, in the order of workloads.
func (d *drawing) rows() (rows []*measured.Row) {
	for _, w := range d.workloads {
		rows = append(rows, w.rows...)
	}
	return rows
}

// fewAndMany returns those of the rows with the fewest and the most threads.
func fewAndMany(rows []*measured.Row) []*measured.Row {
	if len(rows) == 0 {
		return nil
	}
	byThreads := func(a, b *measured.Row) int { return cmp.Compare(a.Threads, b.Threads) }
	few, many := slices.MinFunc(rows, byThreads).Threads, slices.MaxFunc(rows, byThreads).Threads
	return slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return row.Threads != few && row.Threads != many })
}

// most returns those with the most threads.
func most(rows []*measured.Row) []*measured.Row {
	rows = fewAndMany(rows)
	many := 0
	for _, row := range rows {
		many = max(many, row.Threads)
	}
	return slices.DeleteFunc(rows, func(row *measured.Row) bool { return row.Threads != many })
}

// dot adds a point to a dot plot.
func (c *Chart) dot(panel, category, name string, look look, pt point) {
	i, isNew := c.categoryAt.of(category)
	if isNew {
		c.categories = append(c.categories, category)
	}
	pt.x = float64(i)
	l := c.line(panel, name, look)
	l.points = append(l.points, pt)
}

// dotted completes a dot plot with its points: of the rows, whose conditions it tells.
// It returns none if there are no points.
func (c *Chart) dotted(rows string) []*Chart {
	if len(c.categories) == 0 {
		return nil
	}
	c.xLabel = rows
	c.xText = func(x float64) string { return c.categories[int(x)] }
	// A line has the same lane in each panel.
	all := firstLines(c.panels)
	for i := range c.panels {
		p := &c.panels[i]
		lines := make([]line, 0, len(all))
		for _, s := range all {
			at := slices.IndexFunc(p.lines, func(l line) bool { return l.name == s.name })
			if at < 0 {
				lines = append(lines, line{name: s.name, look: s.look})
				continue
			}
			lines = append(lines, p.lines[at])
		}
		p.lines = lines
	}
	c.arrange()
	return []*Chart{c}
}

// caption sets the caption of c: the note, the meaning of hollow markers if there are
// any, and the machine.
func (d *drawing) caption(c *Chart, note string) {
	c.caption = []string{note, d.machine()}
	if !c.stacked && c.hasHollow() {
		c.caveat(hollowCaveat)
	}
}

func (c *Chart) hasHollow() bool {
	return slices.ContainsFunc(pointsOf(c.panels...), func(pt point) bool { return pt.hollow })
}

const hollowCaveat = "Hollow: unreliable (external load, or threads that did not overlap)."

func (c *Chart) caveat(sentence string) {
	c.caption[0] += " " + sentence
	c.caveats = append(c.caveats, sentence)
}

func single(y float64, hollow bool, note string) point {
	return point{y: y, lo: y, hi: y, hollow: hollow, note: note}
}
