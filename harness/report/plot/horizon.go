package plot

import (
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// The metrics that count the transactions which the horizon had not passed.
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
		subtitle: "transactions that the horizon has not passed, whose versions vacuum must keep; lower is better (" + mode + ")",
		yLabel:   "transactions",
		figure:   figure{text: plain, name: "transactions behind", log: true, fixed: true, order: -1, floor: 0.5},
	}
	median := false
	var rows []*measured.Row
	var omitted []string
	for _, row := range all {
		_, mean := row.Metric(lagMean)
		_, med := row.Metric(lagMedian)
		if (mean || med) && row.Facts.LagHasGaps {
			omitted = append(omitted, row.Variant)
		} else if mean || med {
			rows = append(rows, row)
		}
	}
	for _, row := range fewAndMany(rows) {
		var pt point
		if y, ok := row.Metric(lagMean); ok {
			pt = single(y, d.run.Unreliable(row), "mean")
		} else {
			median = true
			y, _ := row.Metric(lagMedian)
			pt = single(y, d.run.Unreliable(row), "median and maximum")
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
	noteLagInDoubt(c, omitted)
	return c.dotted("workload")
}

func noteLagInDoubt(c *Chart, omitted []string) {
	if omitted = slices.Compact(slices.Sorted(slices.Values(omitted))); len(omitted) > 0 {
		c.caveat("Left out, as this older run counted their unused xids too: " + format.List(omitted, "and") + ".")
	}
}
