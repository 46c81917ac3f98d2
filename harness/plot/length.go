package plot

import (
	"slices"
	"strconv"

	"xidlab/internal/format"
	"xidlab/internal/scorecard"
)

// length draws the speed-up in the store against the number of operations in a transaction. The
// first chart compares each variant with the best other design, and the second with the baseline.
func (d *drawing) length() (charts []*Chart) {
	sweeps := scorecard.Sweeps(d.run)
	if len(sweeps) == 0 {
		return nil
	}
	return slices.Concat(
		d.lengthChart(sweeps, "length-rival", bestOther, func(p scorecard.Point) (scorecard.Speedup, string) { return p.OverRival, p.Rival }),
		d.lengthChart(sweeps, "length-baseline", sweeps[0].Baseline, func(p scorecard.Point) (scorecard.Speedup, string) { return p.OverBaseline, sweeps[0].Baseline }))
}

// lengthChart has a panel for each sweep. speedup also returns the variant that it compares with.
func (d *drawing) lengthChart(sweeps []scorecard.Sweep, name, over string, speedup func(scorecard.Point) (scorecard.Speedup, string)) []*Chart {
	c := &Chart{
		Name: name, title: "Speed-up over " + over + " by transaction length", subtitle: "throughput ratio in the store; higher is better",
		xLabel: "operations per transaction", yLabel: "speed-up", xLog: true, keyed: true, figure: speedups(over),
	}
	c.figure.name = c.yLabel
	var samples []int
	conflicts := ""
	for _, w := range sweeps {
		panel := join(w.Row.Workload, params(w.Row, "ops"), format.Plural(w.Row.Threads, "worker"), w.Row.Mode())
		conflicts += " Up to " + format.Significant(w.Conflicts, 2) + " % of the transactions of " + w.Row.Workload + " with " + format.Plural(w.Row.Threads, "worker") + " end in a write conflict."
		for _, p := range w.Points {
			if x, other := speedup(p); x.N > 0 && other != p.Variant {
				samples = append(samples, x.N)
				l := c.line(panel, p.Variant, d.looks[p.Variant])
				l.points = append(l.points, point{x: float64(p.Length), y: x.Median, lo: x.Lo, hi: x.Hi, hollow: x.Unreliable, note: "over " + other})
			}
		}
	}
	if len(samples) == 0 {
		return nil
	}
	c.arrange()
	c.ticksAtPoints(func(x float64) string { return strconv.Itoa(int(x)) })
	d.caption(c, medianOf(slices.Min(samples), slices.Max(samples), "paired samples")+" Only commits count."+conflicts)
	if over == bestOther {
		c.caveat(oneDesign)
	}
	return []*Chart{c}
}
