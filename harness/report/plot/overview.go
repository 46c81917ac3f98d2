package plot

import (
	"slices"
	"strings"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
)

// store draws the speed-ups in the cases of the store stage.
func (d *drawing) store() []*Chart {
	v := d.verdict()
	if v == nil || len(v.StoreCases) == 0 {
		return nil
	}
	first := v.StoreCases[0]
	c := speedupChart("store", first.Over, "throughput ratio", first.Cases[0].Mode())
	var samples []int
	for _, f := range slices.Concat(v.StoreCases, v.StoreMeans) {
		if verdict.Hidden(d.run, f.Of) {
			continue
		}
		workload := f.Cases[0].FullName()
		if len(f.Cases) > 1 {
			workload, c.total = verdict.Mean, verdict.Mean
		}
		samples = append(samples, f.N)
		c.dot(format.Plural(f.Cases[0].Threads, "thread"), workload, f.Of, d.looks[f.Of],
			point{y: f.Median, lo: f.Lo, hi: f.Hi, hollow: f.Unreliable})
	}
	if len(samples) == 0 {
		return nil
	}
	d.caption(c, medianOf(slices.Min(samples), slices.Max(samples), "paired samples"))
	charts := c.dotted("workload")
	for _, c := range charts {
		c.title, c.bars = c.title+" in the store", smallBars
		if c.caption[0] += " The dashed line marks 1×."; c.logBars() {
			c.caption[0] += " Bars start there, and have a log scale."
		}
	}
	return charts
}

// speedupChart returns an empty chart for speed-ups by workload.
func speedupChart(name, baseline, subtitle, mode string) *Chart {
	c := &Chart{
		Name:     name,
		title:    "Speed-up over " + baseline,
		subtitle: subtitle + "; higher is better (" + mode + ")",
		yLabel:   "speed-up over " + baseline,
		grouped:  true,
		figure:   speedups(baseline),
	}
	c.figure.log, c.figure.rules[0].label = true, baseline+" (baseline)"
	return c
}

// overview draws the speed-ups of the matrix. It needs two variants.
func (d *drawing) overview() []*Chart {
	s := verdict.NewMatrix(d.whole)
	if s == nil {
		return nil
	}
	c := speedupChart("overview", s.Baseline, "throughput ratio, log scale", s.Mode)
	var samples []int
	add := func(p verdict.Panel, of verdict.Case) {
		for v, cell := range of.Cells {
			x, variant := cell.Speedup, s.Variants[v]
			if x.N > 0 && variant != s.Baseline && !verdict.Hidden(d.run, variant) {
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
	for _, p := range s.Panels {
		if add(p, p.Mean); p.Mean.Cells != nil {
			c.total = verdict.Mean
		}
	}
	d.caption(c, strings.TrimSpace(medianOf(slices.Min(samples), slices.Max(samples), "paired samples")+" Bars start at 1×. "+scorecard.MeanNote(s)))
	return c.dotted("workload")
}
