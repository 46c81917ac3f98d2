package plot

import (
	"fmt"
	"math"
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/verdict"
)

// store is the overview of the store stage. As in the scorecard, a finalist has the figures of the final.
func (d *drawing) store() []*Chart {
	s, note := d.storeSummary(d.whole)
	if s == nil {
		return nil
	}
	if final := summary.New(verdict.FinalCases(d.whole)); final != nil && final.Baseline != s.Baseline {
		usual := verdict.Showing(d.whole, nil) // a baseline that was no finalist must not drop the final
		usual.Facts.Baseline = final.Baseline
		over, finalists := d.storeSummary(usual)
		rebase(s, over)
		note = finalists
	}
	charts := d.speedupsOf(s, "throughput ratio", note)
	for _, c := range charts {
		c.Name, c.title, c.bars = "store", c.title+" in the store", smallBars
		if c.caption[0] += " The dashed line marks 1×."; c.logBars() {
			c.caption[0] += " Bars start there, and have a log scale."
		}
	}
	return charts
}

// storeSummary returns the figures of the plot store, and a sentence about those from the final.
func (d *drawing) storeSummary(r *result.Run) (s *summary.Summary, note string) {
	if s = summary.New(r.StoreRun()); s == nil {
		return nil, ""
	}
	card := d.verdict()
	if final := summary.New(verdict.FinalCases(r)); final != nil && card != nil && final.Baseline == s.Baseline {
		finalists := slices.DeleteFunc(slices.Clone(s.Variants), func(v string) bool {
			return v == s.Baseline || card.Line(v) == nil || !card.Line(v).InFinal()
		})
		for _, v := range finalists {
			replaceCells(s, final, v)
		}
		if finalists = verdict.Only(finalists, func(v string) bool { return !verdict.Hidden(d.run, v) }); len(finalists) > 0 {
			note = " The figures of " + format.List(finalists, "and") + " are from the final."
		}
	}
	for _, p := range s.Panels {
		centreMeans(p)
	}
	return s, note
}

// rebase gives the cells of s the ratios that they have to each other in over, which has another baseline.
func rebase(s, over *summary.Summary) {
	base := slices.Index(s.Variants, s.Baseline)
	for i, p := range s.Panels {
		from := append(slices.Clip(over.Panels[i].Cases), over.Panels[i].Overall)
		for k, c := range append(slices.Clip(p.Cases), p.Overall) {
			for v := range c.Cells {
				x, ratio := &c.Cells[v].Speedup, from[k].Cells[v].Speedup.Median/from[k].Cells[base].Speedup.Median
				if x.N > 0 && ratio > 0 && !math.IsInf(ratio, 0) {
					x.Median, x.Lo, x.Hi = ratio, min(x.Lo, ratio), max(x.Hi, ratio)
				}
			}
		}
	}
}

// replaceCells gives a variant the cells that it has in the final.
func replaceCells(s, final *summary.Summary, variant string) {
	to, from := slices.Index(s.Variants, variant), slices.Index(final.Variants, variant)
	for _, p := range s.Panels {
		for _, q := range final.Panels {
			for _, c := range append(slices.Clip(p.Cases), p.Overall) {
				for _, other := range append(slices.Clip(q.Cases), q.Overall) {
					if p.Threads == q.Threads && c.Workload == other.Workload {
						c.Cells[to] = other.Cells[from]
					}
				}
			}
		}
	}
}

// centreMeans makes each mean that of the figures above it. The median of few rounds' means can lie outside them.
func centreMeans(p summary.Panel) {
	for v := range p.Overall.Cells {
		product := 1.0
		for _, c := range p.Cases {
			product *= c.Cells[v].Speedup.Median
		}
		if x := &p.Overall.Cells[v].Speedup; product > 0 && p.Common == len(p.Cases) {
			x.Median = math.Pow(product, 1/float64(len(p.Cases)))
			x.Lo, x.Hi = min(x.Lo, x.Median), max(x.Hi, x.Median)
		}
	}
}

// overview draws the speed-ups of package summary. It needs two variants.
func (d *drawing) overview() []*Chart {
	return d.speedupsOf(summary.New(d.whole), "throughput ratio, log scale", " Bars start at 1×.")
}

func (d *drawing) speedupsOf(s *summary.Summary, subtitle, note string) []*Chart {
	if s == nil {
		return nil
	}
	c := &Chart{
		Name:     "overview",
		title:    "Speed-up over " + s.Baseline,
		subtitle: subtitle + "; higher is better (" + s.Mode + ")",
		yLabel:   "speed-up over " + s.Baseline,
		grouped:  true,
		figure:   speedups(s.Baseline),
	}
	c.figure.log, c.figure.rules[0].label = true, s.Baseline+" (baseline)"
	var samples []int
	add := func(p summary.Panel, of summary.Case) {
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
	omitted := ""
	for _, p := range s.Panels {
		if p.Common < 2 || s.Run.About().Swept != "" { // a sweep has no mean
			continue
		}
		add(p, p.Overall)
		c.total = p.Overall.Workload
		if p.Common < len(p.Cases) {
			omitted += fmt.Sprintf(" With %s, the mean covers the %d workloads that every variant ran.", format.Plural(p.Threads, "thread"), p.Common)
		}
	}
	d.caption(c, medianOf(slices.Min(samples), slices.Max(samples), "paired samples")+note+omitted)
	return c.dotted("workload")
}
