package plot

import (
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A timeSeries is one figure of the endurance runs.
type timeSeries struct {
	name, title, method string
	figure              figure
	value               func(measured.Interval) float64
}

const lagSeries = "lag"

var enduranceSeries = []timeSeries{
	{"heap", "Live heap", "The largest in each interval, as the Go GC last measured it.", figure{text: plain, name: "MiB", order: -1},
		func(v measured.Interval) float64 { return float64(v.Heap) / (1 << 20) }},
	{"throughput", "Throughput", "The mean of each interval.", figure{text: plain, name: "million transactions per second", order: 1},
		func(v measured.Interval) float64 { return v.Rate / 1e6 }},
	{lagSeries, "Horizon lag", "The largest in each interval. A faster variant runs more transactions in the same delay.", figure{text: plain, name: "million transactions", order: -1},
		func(v measured.Interval) float64 { return float64(v.LagTransactions) / 1e6 }},
}

// endurance draws each figure against time, with a line for each variant.
func (d *drawing) endurance() (charts []*Chart) {
	for _, s := range enduranceSeries {
		c := &Chart{
			Name: "endurance-" + s.name, title: s.title + " over time", subtitle: s.figure.name + "; lower is better",
			xLabel: "seconds", xText: plain, yLabel: s.figure.name, figure: s.figure, markEvery: 5,
		}
		if s.figure.order > 0 {
			c.subtitle = s.figure.name + "; higher is better"
		}
		var omitted []string
		for _, e := range d.run.Endurance {
			if s.name == lagSeries && e.LagHasGaps {
				omitted = append(omitted, e.Variant)
				continue
			}
			for _, v := range e.Intervals {
				pt := single(s.value(v), false, "")
				pt.x = min(v.End, e.Planned) // the last interval includes the time that the workers take to stop
				l := c.line(format.Plural(e.Goroutines, "goroutine"), e.Variant, d.looks[e.Variant])
				l.points = append(l.points, pt)
			}
		}
		if len(c.panels) == 0 {
			continue
		}
		_, end, _, _ := c.dataRange()
		c.xTicks = linearTicks{plain}.Ticks(0, end)
		c.arrange()
		d.caption(c, s.method)
		noteLagInDoubt(c, omitted)
		charts = append(charts, c)
	}
	if c := d.tails(); c != nil {
		charts = append(charts, c)
	}
	return charts
}
