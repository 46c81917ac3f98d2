package plot

import (
	"cmp"
	"slices"
	"strings"

	gonum "gonum.org/v1/plot"

	"xidlab/internal/measured"
)

// latency draws the time of manager calls against the percentile, which is
// spaced by its number of nines, a panel for each kind of call. It shows the
// most threads, in the headline mode if sampled there, and of the parameters the last; nil if
// nothing was sampled often enough.
func (d *drawing) latency(workload string, rows []*measured.Row) *Chart {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return len(row.Latencies) == 0 })
	if len(rows) == 0 {
		return nil
	}
	// One set of conditions, the same for all variants.
	slices.SortStableFunc(rows, func(a, b *measured.Row) int {
		return cmp.Or(cmp.Compare(a.Threads, b.Threads), d.byMode(a, b))
	})
	best := rows[len(rows)-1]
	rows, conditions := alike(rows, best)
	c := &Chart{
		Name:     "latency-" + fileName(workload),
		title:    workload + ": latency of manager calls",
		subtitle: "latency by percentile; lower is better (" + conditions + ")",
		xLabel:   "percentile",
		yLabel:   "latency",
		xLog:     true,
		figure:   figure{text: duration, name: "latency", log: true, order: -1},
	}
	var all []distribution
	for _, row := range rows {
		for _, l := range row.Latencies {
			all = append(all, distribution{l.Op, row.Variant, l, row.DoubtfulLatencies()})
		}
	}
	told := d.distributions(c, all)
	if len(c.panels) == 0 {
		return nil
	}
	c.caption = []string{"Sampled calls, with the timer's overhead subtracted." + told, d.machine()}
	return c
}

// A distribution is a line in a panel.
type distribution struct {
	panel, variant string
	measured.Latency
	doubtful bool
}

// distributions draws them, each in its panel, and says what is special about them.
// A panel in which all are of too few is left out; there may be none.
func (d *drawing) distributions(c *Chart, all []distribution) (told string) {
	hollow, short := false, false
	for _, l := range all {
		var points []point
		for _, q := range l.Quantiles {
			if q.Q < 0.5 {
				continue // the axis begins at the median
			}
			// No clock tells less; decades below would be drama.
			y := q.Nanoseconds
			if y < 1 {
				y, short = 1, true
			}
			points = append(points, point{x: nines(q.Q), y: y, lo: y, hi: y, hollow: l.doubtful})
		}
		if len(points) == 0 {
			continue
		}
		hollow = hollow || l.doubtful
		c.line(l.panel, l.variant, d.looks[l.variant]).points = points
	}
	// What was sampled too rarely has a median at most.
	var rare []string
	c.panels = slices.DeleteFunc(c.panels, func(p panel) bool {
		seldom := !slices.ContainsFunc(p.lines, func(l line) bool { return len(l.points) >= enough })
		if seldom {
			rare = append(rare, p.title)
		}
		return seldom
	})
	if len(c.panels) == 0 {
		return ""
	}
	title := c.subtitle
	c.arrange()
	if len(c.panels) > 1 {
		c.subtitle = title // the names of calls have nothing in common
	}
	_, top, _, _ := c.dataRange()
	c.xText = func(x float64) string { return plainExact(100*(1-1/x)) + " %" }
	for _, t := range []struct {
		q     float64
		label string
	}{{0.5, "50"}, {0.9, "90"}, {0.99, "99"}, {0.999, "99.9"}, {0.9999, "99.99"}, {0.99999, "99.999"}, {0.999999, "99.9999"}} {
		if nines(t.q) <= top*1.001 {
			c.xTicks = append(c.xTicks, gonum.Tick{Value: nines(t.q), Label: t.label})
		}
	}
	if len(c.xTicks) > 5 { // the long labels would overlap
		for i := len(c.xTicks) - 2; i > 2; i -= 2 {
			c.xTicks[i].Label = ""
		}
	}
	if short {
		told += " 1 ns stands for times below the timer's resolution."
	}
	if len(rare) > 0 {
		told += " Sampled too rarely: " + strings.Join(rare, ", ") + "."
	}
	if hollow {
		told += " Hollow: unreliable (sampled under external load)."
	}
	return told
}

// enough quantiles, from the median on, make a distribution: up to the 90th
// percentile, of at least 100 calls.
const enough = 3

// nines spaces quantiles: on a logarithmic axis each further nine is as wide as
// the one before.
func nines(q float64) float64 { return 1 / (1 - q) }
