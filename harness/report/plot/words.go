package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// Title returns the chart's title, such as "txn: throughput".
func (c *Chart) Title() string { return c.title }

// Subtitle says what is drawn, in which unit, which way is better, and under which
// conditions.
func (c *Chart) Subtitle() string { return c.subtitle }

// About says what the table of a chart, or of one of its parts, contains.
func (c *Chart) About() string {
	if c.head != "" {
		return c.head + ": " + c.figure.name
	}
	return c.title + ": " + c.subtitle
}

// Caption explains in a few sentences how to read the points, and names the machine that they were
// measured on.
func (c *Chart) Caption() []string { return slices.Clone(c.caption) }

// Caveats returns the sentences of [Chart.Caption] that a page with many charts need state only once.
func (c *Chart) Caveats() []string { return slices.Clone(c.caveats) }

// Alt returns the chart's alternative text, in a few sentences.
func (c *Chart) Alt() string { return c.alt(c.panels) }

func (c *Chart) alt(panels []panel) string {
	var names []string
	for _, l := range firstLines(panels) {
		names = append(names, l.name+l.remark)
	}
	points, hollow := pointsOf(panels...), 0
	for _, pt := range points {
		if pt.hollow {
			hollow++
		}
	}
	var b strings.Builder
	b.WriteString(c.title)
	if !strings.EqualFold(c.title, c.figure.name) {
		b.WriteString(", " + c.figure.name)
	}
	if !c.verdicts {
		b.WriteString(", of " + format.List(names, "and"))
	}
	b.WriteString(".")
	if c.summary != "" {
		b.WriteString(" " + c.summary)
	}
	for _, p := range panels {
		if s := c.extremes(p); s != "" {
			b.WriteString(" " + s)
		}
	}
	if hollow > 0 {
		fmt.Fprintf(&b, " %d of %d %ss are unreliable.", hollow, len(points), c.Points())
	}
	return b.String()
}

// extremes tells of the highest and the lowest figure of a panel: of those with the
// greatest x that most lines have, or of a dot plot of all.
func (c *Chart) extremes(p panel) string {
	type place struct {
		name string
		pt   point
	}
	var at []place
	if c.categories != nil {
		for _, l := range p.lines {
			for _, pt := range l.points {
				at = append(at, place{l.name, pt})
			}
		}
	} else {
		for _, x := range slices.Backward(xsOf(p)) {
			var here []place
			for _, l := range p.lines {
				if i := slices.IndexFunc(l.points, func(pt point) bool { return pt.x == x }); i >= 0 {
					here = append(here, place{l.name + l.remark, l.points[i]})
				}
			}
			if len(here) > len(at) && (at == nil || !c.predicted) { // predicted curves may end early
				at = here
			}
		}
	}
	if len(at) == 0 {
		return ""
	}
	byFigure := func(a, b place) int { return cmp.Compare(a.pt.y, b.pt.y) }
	low, high := slices.MinFunc(at, byFigure), slices.MaxFunc(at, byFigure)
	where := ""
	if p.title != "" && len(c.panels) > 1 {
		where = p.title + ": "
	}
	say := func(q place) string {
		s := q.name + " " + c.figure.text(q.pt.y)
		if c.verdicts {
			return c.xText(q.pt.x) + " " + c.figure.text(q.pt.y) + " (" + q.name + ")"
		}
		if c.categories != nil {
			s += " (" + c.xText(q.pt.x) + ")"
		}
		return s
	}
	if c.categories == nil {
		where += c.where(low.pt.x) + ": "
	}
	if len(at) == 1 || low.pt.y == high.pt.y && c.categories != nil {
		return where + say(low) + "."
	}
	return where + "lowest " + say(low) + ", highest " + say(high) + "."
}

// where says at which x.
func (c *Chart) where(x float64) string {
	switch t := c.xText(x); {
	case (c.xLabel == "threads" || c.xLabel == "cores" || c.Kind == "scaling") && t == "1":
		return "1 " + strings.TrimSuffix(c.xLabel, "s")
	case c.Kind == "sweep":
		return c.xLabel + " = " + t
	case c.xLabel == "percentile":
		return t + " of calls"
	default:
		return t + " " + c.xLabel
	}
}

// tell is the tooltip of a point.
func (c *Chart) tell(p panel, l line, pt point) string {
	parts := []string{l.name + l.remark}
	if c.categories != nil {
		parts = append(parts, c.xText(pt.x))
	} else {
		parts = append(parts, c.where(pt.x))
	}
	if p.title != "" && len(c.panels) > 1 {
		parts = append(parts, p.title)
	}
	s := strings.Join(parts, ", ") + ": " + c.value(pt)
	if pt.note != "" {
		s += "; " + pt.note
	}
	if pt.hollow {
		s += "; unreliable"
	}
	return s
}

// value writes a figure with its interval.
func (c *Chart) value(pt point) string {
	s := c.figure.text(pt.y)
	if pt.hi > pt.lo {
		s += " (" + c.figure.text(pt.lo) + " to " + c.figure.text(pt.hi) + ")"
	}
	return s
}

// Table returns the chart's data as text, with a row for each position in a panel and a column for
// each variant. "?" marks an unreliable value, and a missing value is an empty cell.
func (c *Chart) Table() (head []string, rows [][]string) {
	titles := len(c.panels) > 1
	if titles {
		head = append(head, "")
	}
	head = append(head, c.xLabel)
	lines := firstLines(c.panels)
	for _, l := range lines {
		head = append(head, l.name+l.remark)
	}
	if c.Kind == "why" {
		head = append(head, "meaning")
	}
	for _, p := range c.panels {
		cells := c.cells(p)
		for _, x := range xsOf(p) {
			var row []string
			if titles {
				row = append(row, p.title)
			}
			row = append(row, c.xText(x))
			for _, l := range lines {
				row = append(row, cells[place{l.name, x}])
			}
			if c.Kind == "why" {
				row = append(row, p.notes(x))
			}
			rows = append(rows, row)
		}
	}
	return head, rows
}

// A place is where a line has a point.
type place struct {
	line string
	x    float64
}

// cells returns the text of the first point at each place.
func (c *Chart) cells(p panel) map[place]string {
	cells := map[place]string{}
	for _, l := range p.lines {
		for _, pt := range l.points {
			at := place{l.name, pt.x}
			if _, seen := cells[at]; seen {
				continue
			}
			cells[at] = c.value(pt)
			if pt.hollow {
				cells[at] += " ?"
			}
		}
	}
	return cells
}

// Twin returns the same chart with a logarithmic value axis instead of a linear one, or the reverse.
// It returns nil if the other scale does not suit the chart.
func (c *Chart) Twin() *Chart {
	if c.figure.fixed {
		return nil
	}
	t := *c
	t.figure.log = !c.figure.log
	t.Name += "-linear"
	if t.figure.log {
		t.Name = c.Name + "-log"
		if _, _, least, _ := c.dataRange(); !(least > 0) {
			return nil // it has no place for 0
		}
	}
	return &t
}

// notes returns the notes of the points at x, each once.
func (p panel) notes(x float64) string {
	var notes []string
	for _, pt := range pointsOf(p) {
		if pt.x == x && !slices.Contains(notes, pt.note) {
			notes = append(notes, pt.note)
		}
	}
	return strings.Join(notes, "; or ")
}

// xsOf returns the places of the points of all lines, ascending.
func xsOf(panels ...panel) (xs []float64) {
	for _, pt := range pointsOf(panels...) {
		xs = append(xs, pt.x)
	}
	slices.Sort(xs)
	return slices.Compact(xs)
}

// plainExact writes a percentile: 99.95.
func plainExact(x float64) string { return format.Significant(x, 9) }
