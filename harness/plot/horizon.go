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
	mode := d.mode()
	c := &Chart{
		Name:     "horizon",
		title:    "Horizon lag",
		subtitle: "xids between the newest and the horizon when it was asked for: versions in between cannot be collected; lower is better (" + mode + ")",
		yLabel:   "xids",
		figure:   figure{text: plain, name: "xids that the horizon is behind", log: true, fixed: true, order: -1, floor: 0.5},
	}
	median := false
	var rows []*result.Row
	for _, row := range d.in(mode) {
		_, mean := metric(row, lagMean)
		_, med := metric(row, lagMedian)
		if mean || med {
			rows = append(rows, row)
		}
	}
	for _, row := range fewAndMany(rows) {
		var pt point
		if y, ok := metric(row, lagMean); ok {
			pt = single(y, d.doubtful(row), "mean")
		} else {
			median = true
			y, _ := metric(row, lagMedian)
			pt = single(y, d.doubtful(row), "median, and the greatest")
			if most, ok := metric(row, lagMax); ok {
				pt.hi = max(most, y)
			}
		}
		c.dot(format.Plural(row.Threads, "thread"), row.FullName(), row.Variant, d.looks[row.Variant], pt)
	}
	note := "Mean over the times that the workload asked."
	if median {
		note += " Of a replayed trace the median, with a line up to the greatest."
	}
	if c.hollow() {
		note += " " + hollowNote
	}
	c.caption = []string{note, d.machine()}
	return c.dotted("workload")
}

func metric(row *result.Row, name string) (value float64, ok bool) {
	for _, m := range row.Metrics {
		if m.Name == name {
			return m.Value, true
		}
	}
	return 0, false
}
