package plot

import (
	"cmp"
	"slices"

	"xidlab/internal/measured"
)

// response draws the response times of requests, a panel for the closed loop and for
// each rate, under the conditions of latency; nil if they were not measured.
func (d *drawing) response(workload string, rows []*measured.Row) *Chart {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return len(row.Responses) == 0 })
	if len(rows) == 0 {
		return nil
	}
	best := slices.MaxFunc(rows, func(a, b *measured.Row) int {
		return cmp.Or(cmp.Compare(a.Threads, b.Threads), d.byMode(a, b))
	})
	rows, conditions := alike(rows, best)
	c := &Chart{
		Name:     "response-" + fileName(workload),
		title:    workload + ": response time of requests",
		subtitle: "response time by percentile (at a fixed rate, timed from the scheduled start); lower is better (" + conditions + ")",
		xLabel:   "percentile",
		yLabel:   "response time",
		xLog:     true,
		figure:   figure{text: duration, name: "response time", log: true, order: -1},
	}
	var all []distribution
	saturated := false
	for _, row := range rows {
		for _, r := range row.Responses {
			saturated = saturated || r.Saturated()
			all = append(all, distribution{r.Loop(), row.Variant, r.Latency, d.run.Disturbed(row, r.Slices...)})
		}
	}
	told := d.distributions(c, all)
	if len(c.panels) == 0 {
		return nil
	}
	note := "A request is a batch of the workload's operations." + told
	if saturated {
		note += " At a rate beyond saturation, response times grow with the length of the run."
	}
	c.caption = []string{note, d.machine()}
	return c
}
