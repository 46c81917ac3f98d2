package plot

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// verdicts are how the points of costs are drawn: by shape as by colour.
var verdicts = []struct {
	verdict costs.Verdict
	look    look
}{
	{costs.Pass, look{2, looks[2].color, nil, circle}},
	{costs.Miss, look{6, looks[6].color, nil, triangle}},
	{costs.Unknown, look{3, looks[3].color, nil, square}},
}

// costs draws, of a run that measured all of their workloads, how the costs compare
// with what they were meant to be, a picture for each variant that there are aims
// for.
func (d *drawing) costs() (charts []*Chart) {
	for _, load := range costs.Workloads() {
		if !slices.ContainsFunc(d.rows(), func(row *measured.Row) bool { return row.FullName() == load }) {
			return nil
		}
	}
	for _, variant := range costs.Variants() {
		charts = append(charts, d.costsOf(variant)...)
	}
	return charts
}

func (d *drawing) costsOf(variant string) []*Chart {
	if !slices.Contains(d.run.Variants(), variant) {
		return nil
	}
	c := &Chart{
		Name:     "costs-" + fileName(variant),
		title:    variant + ": costs",
		subtitle: "time per operation as a multiple of the target; to pass, at most 1 (dashed)",
		yLabel:   "multiple of the target",
		verdicts: true,
		figure:   figure{text: plain, name: "time per operation as a multiple of the target", log: true, fixed: true, order: -1, rules: []rule{{1, "target"}}},
	}
	lines := costs.Judge(d.run, []string{variant}, func(string) bool { return true }, d.run.Env.CPUs())
	counts := map[costs.Verdict]int{}
	var without []string
	for _, l := range lines {
		if l.Aim == "" {
			continue
		}
		counts[l.Verdict]++
		if !(l.OfAim > 0) {
			without = append(without, fmt.Sprintf("%s, %s: %s", l.Operation, format.Plural(l.Threads, "thread"), l.Verdict))
		}
	}
	for _, v := range verdicts { // in the order of the legend
		for _, l := range lines {
			if l.Aim == "" || !(l.OfAim > 0) || l.Verdict != v.verdict {
				continue
			}
			note := fmt.Sprintf("%s, target at most %s", duration(l.NsPerOp), l.Aim)
			if l.Reason != "" {
				note += "; " + l.Reason
			}
			c.dot(format.Plural(l.Threads, "thread"), l.Operation, string(v.verdict), v.look, single(l.OfAim, v.verdict == costs.Unknown, note))
		}
	}
	if len(c.categories) == 0 {
		return nil // it has no aims for time
	}
	c.sortCategories(lines)
	c.summary = fmt.Sprintf("%d pass, %d miss.", counts[costs.Pass], counts[costs.Miss])
	note := "Medians over repetitions."
	if n := counts[costs.Unknown]; n > 0 {
		c.summary = fmt.Sprintf("%d pass, %d miss, %d are unknown.", counts[costs.Pass], counts[costs.Miss], n)
		note += " Hollow: unknown, as too few samples were free of external load."
	}
	if len(without) > 0 {
		note += " Not drawn: " + strings.Join(without, "; ") + "."
	}
	c.caption = []string{c.summary + " " + note, d.machine()}
	return c.dotted("operation")
}

// sortCategories puts the rows, and the panels, in the order of the table of costs.
func (c *Chart) sortCategories(lines []costs.Line) {
	rank := func(operation string) int {
		return slices.IndexFunc(lines, func(l costs.Line) bool { return l.Operation == operation })
	}
	was := slices.Clone(c.categories)
	slices.SortStableFunc(c.categories, func(a, b string) int { return rank(a) - rank(b) })
	for i := range c.panels {
		for j := range c.panels[i].lines {
			for k := range c.panels[i].lines[j].points {
				pt := &c.panels[i].lines[j].points[k]
				pt.x = float64(slices.Index(c.categories, was[int(pt.x)]))
			}
		}
	}
	slices.SortStableFunc(c.panels, func(a, b panel) int { return strings.Compare(a.title, b.title) })
}
