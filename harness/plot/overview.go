package plot

import (
	"fmt"
	"slices"

	"xidlab/harness/summary"
	"xidlab/internal/format"
)

// store is the overview of the store stage.
func (d *drawing) store() []*Chart {
	charts := (&drawing{run: d.run.StoreRun(), looks: d.looks}).overview()
	for _, c := range charts {
		c.Name, c.title = "store", c.title+" in the store"
	}
	return charts
}

// overview draws the speed-ups of package summary. It needs two variants.
func (d *drawing) overview() []*Chart {
	s := summary.New(d.run)
	if s == nil {
		return nil
	}
	c := &Chart{
		Name:     "overview",
		title:    "Speed-up over " + s.Baseline,
		subtitle: "throughput ratio, log scale; higher is better (" + s.Mode + ")",
		yLabel:   "speed-up over " + s.Baseline,
		grouped:  true,
		figure:   speedups(s.Baseline),
	}
	c.figure.log, c.figure.rules[0].label = true, s.Baseline+" (baseline)"
	var samples []int
	add := func(p summary.Panel, of summary.Case) {
		for v, cell := range of.Cells {
			if x, variant := cell.Speedup, s.Variants[v]; x.N > 0 && variant != s.Baseline {
				samples = append(samples, x.N)
				c.dot(format.Plural(p.Threads, "thread"), of.Workload, variant, d.looks[variant],
					point{y: x.Median, lo: x.Lo, hi: x.Hi, hollow: cell.Unreliable})
			}
		}
	}
	for _, p := range s.Panels {
		for _, of := range p.Cases {
			add(p, of)
		}
	}
	if len(samples) == 0 {
		return nil
	}
	omitted := ""
	for _, p := range s.Panels {
		if p.Common < 2 {
			continue
		}
		add(p, p.Overall)
		c.total = p.Overall.Workload
		if p.Common < len(p.Cases) {
			omitted += fmt.Sprintf(" With %s, the mean covers the %d workloads that every variant ran.", format.Plural(p.Threads, "thread"), p.Common)
		}
	}
	d.caption(c, medianOf(slices.Min(samples), slices.Max(samples), "paired samples")+" Bars start at 1×, and are cut off at "+plain(c.barLimit())+"× faster or slower."+omitted)
	return c.dotted("workload")
}
