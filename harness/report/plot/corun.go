package plot

import (
	"fmt"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stats"
)

// corun draws which figures can be trusted: of each row the share of a CPU that the
// worst-off thread got.
func (d *drawing) corun() []*Chart {
	rows, mode := d.inOneMode(d.rows())
	c := &Chart{
		Name:     "corun",
		title:    "CPU share of the benchmark threads",
		subtitle: "smallest CPU share of any thread; higher is better (" + mode + ")",
		yLabel:   "per cent of a CPU",
		grouped:  true,
		figure: figure{
			text: func(y float64) string { return plain(y) + " %" }, name: "smallest share of a CPU", fixed: true, order: 1,
			rules: []rule{{100 * (1 - measured.Tolerated), "external load"}, {50, "no overlap"}},
		},
	}
	for _, row := range fewAndMany(rows) {
		var shares []float64
		for _, s := range row.Slices {
			if s.Contamination.CoRun != pin.Unknown {
				shares = append(shares, 100*min(s.Contamination.CoRun, 1))
			}
		}
		if len(shares) == 0 {
			continue
		}
		f := d.figures(row)
		note := fmt.Sprintf("%d of %d samples under external load", f.Contaminated, len(row.Slices))
		if f.Apart > 0 {
			note += fmt.Sprintf(", in %d the threads may not have overlapped", f.Apart)
		}
		pt := single(stats.Summarize(shares).Median, d.run.Unreliable(row), note)
		for _, s := range shares {
			pt.lo, pt.hi = min(pt.lo, s), max(pt.hi, s)
		}
		c.dot(format.Plural(row.Threads, "thread"), row.FullName(), row.Variant, d.looks[row.Variant], pt)
	}
	note := fmt.Sprintf("Median and range of the samples. Below %.0f %% external load interfered, "+
		"unless the threads blocked each other; at 50 %% or less they may not have overlapped.",
		100*(1-measured.Tolerated))
	d.caption(c, note)
	return c.dotted("workload")
}
