package plot

import (
	"fmt"

	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// corun draws which figures can be trusted: of each row the share of a CPU that the
// worst-off thread got.
func (d *drawing) corun() []*Chart {
	mode := d.mode()
	c := &Chart{
		Name:     "corun",
		title:    "Co-run and contamination",
		subtitle: "share of a CPU that the thread with the least got while it was measured; 100 % is undisturbed (" + mode + ")",
		yLabel:   "per cent of a CPU",
		figure: figure{
			text: func(y float64) string { return plain(y) + " %" }, name: "smallest share of a CPU", fixed: true, order: 1,
			rules: []rule{{100 * (1 - result.Tolerated), "in doubt"}, {50, "apart"}},
		},
	}
	for _, row := range fewAndMany(d.in(mode)) {
		var shares []float64
		disturbed, apart := 0, 0
		for _, s := range row.Slices {
			if s.Contamination.CoRun != pin.Unknown {
				shares = append(shares, 100*min(s.Contamination.CoRun, 1))
			}
			if s.Contaminated() != "" {
				disturbed++
			}
			if s.Apart() {
				apart++
			}
		}
		if len(shares) == 0 {
			continue
		}
		note := fmt.Sprintf("%d of %d slices disturbed", disturbed, len(row.Slices))
		if apart > 0 {
			note += fmt.Sprintf(", in %d the threads may have taken turns", apart)
		}
		pt := single(stats.Summarize(shares).Median, d.doubtful(row), note)
		for _, s := range shares {
			pt.lo, pt.hi = min(pt.lo, s), max(pt.hi, s)
		}
		c.dot(format.Plural(row.Threads, "thread"), row.FullName(), row.Variant, d.looks[row.Variant], pt)
	}
	note := fmt.Sprintf("Median of the slices; lines: their range. Below %.0f %% (dashed) a slice is disturbed, unless its threads only waited for one another; with 50 %% or less two threads may have taken turns.", 100*(1-result.Tolerated))
	d.caption(c, note)
	return c.dotted("workload")
}
