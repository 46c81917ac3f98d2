package plot

import (
	"xidlab/harness/result"
	"xidlab/internal/format"
)

// The metrics that tell how far the horizon was behind the xids that were allocated.
const (
	lagMean   = "horizon-lag-xids"
	lagMedian = "horizon-lag-median-xids" // of a replayed trace
	lagMax    = "horizon-lag-max-xids"
)

// horizon draws how far the horizon was behind, a row for each workload that asks.
func (d *drawing) horizon() []*Chart {
	all, mode := d.inOneMode(d.rows())
	c := &Chart{
		Name:     "horizon",
		title:    "Horizon lag",
		subtitle: "xids from the horizon to the newest xid, whose versions vacuum must keep; lower is better (" + mode + ")",
		yLabel:   "xids",
		figure:   figure{text: plain, name: "xids behind the newest xid", log: true, fixed: true, order: -1, floor: 0.5},
	}
	median := false
	var rows []*result.Row
	for _, row := range all {
		_, mean := row.Metric(lagMean)
		_, med := row.Metric(lagMedian)
		if mean || med {
			rows = append(rows, row)
		}
	}
	for _, row := range fewAndMany(rows) {
		var pt point
		if y, ok := row.Metric(lagMean); ok {
			pt = single(y, d.doubtful(row), "mean")
		} else {
			median = true
			y, _ := row.Metric(lagMedian)
			pt = single(y, d.doubtful(row), "median and maximum")
			if most, ok := row.Metric(lagMax); ok {
				pt.hi = max(most, y)
			}
		}
		c.dot(format.Plural(row.Threads, "thread"), row.FullName(), row.Variant, d.looks[row.Variant], pt)
	}
	note := "Mean over the workload's horizon queries."
	if median {
		note += " For a replayed trace: the median, with a line to the maximum."
	}
	d.caption(c, note)
	return c.dotted("workload")
}
