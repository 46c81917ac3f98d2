package plot

import (
	"cmp"
	"slices"

	"xidlab/internal/measured"
)

// why draws what the variants counted by which they explain what they cost, under
// the most threads, and of the parameters the last, in one mode; nil if nothing was.
func (d *drawing) why(workload string, rows []*measured.Row) *Chart {
	rows, _ = d.inOneMode(slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return len(row.Counters) == 0 }))
	if len(rows) == 0 {
		return nil
	}
	slices.SortStableFunc(rows, func(a, b *measured.Row) int { return cmp.Compare(a.Threads, b.Threads) })
	best := rows[len(rows)-1]
	rows, conditions := alike(rows, best)
	c := &Chart{
		Name:     "why-" + fileName(workload),
		title:    workload + ": event counters",
		subtitle: "events per 1000 " + unit(best) + "s (" + conditions + ")",
		yLabel:   "per 1000 " + unit(best) + "s",
		figure:   figure{text: plain, name: "counted per 1000 " + unit(best) + "s", log: true, fixed: true},
		caption:  []string{"No marker: the variant has no such counter, or it stayed at zero.", d.machine()},
	}
	for _, row := range rows {
		for _, n := range row.Counters {
			if !n.Gauge {
				c.dot("", n.Name, row.Variant, d.looks[row.Variant], single(n.Value, false, n.Meaning))
			}
		}
	}
	if c.dotted("counted") == nil {
		return nil
	}
	return c
}
