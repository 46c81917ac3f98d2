package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A patternTime is the time of a variant over that of the baseline, in one usage pattern.
type patternTime struct {
	workload string
	threads  int
	ratio    float64
	doubtful bool
}

// patternTimes returns those of a variant, in the order of the run. As in the output of xbench run, a ratio is the
// median over all rounds, and disturbed samples only mark it.
func (c *cells) patternTimes(f *file, variant string) (times []patternTime) {
	for _, row := range f.run.Measured() {
		if row.Variant != variant {
			continue
		}
		base, err := filter{workload: row.FullName(), variant: measured.Baseline, threads: strconv.Itoa(row.Threads)}.pick(f.run)
		if err != nil {
			c.err = cmp.Or(c.err, fmt.Errorf("%s: %w", f.path, err))
			return nil
		}
		ratios := make([]float64, min(len(row.Slices), len(base.Slices)))
		for i := range ratios {
			ratios[i] = base.Slices[i].Rate() / row.Slices[i].Rate()
		}
		s := stats.Summarize(ratios)
		doubtful := s.Short() || f.run.Unreliable(row) || f.run.Unreliable(base)
		times = append(times, patternTime{row.FullName(), row.Threads, s.Median, doubtful})
	}
	return times
}

// patternsTable has a row for each usage pattern, and their geometric mean, which is doubtful if half of them are. With
// the option above, it lists only the patterns in which a ratio exceeds that number.
func patternsTable(out *cells, f *file, c *call, _ style) grid {
	above, err := strconv.ParseFloat(cmp.Or(c.opt("above"), "0"), 64)
	out.err = cmp.Or(out.err, err)
	workloads := workloadsOf(f.run)
	g := grid{head: []string{"pattern"}, align: "l"}
	rows, highest := map[string][]string{}, map[string]float64{}
	mean := []string{fmt.Sprint("geometric mean of all ", len(workloads))}
	for _, variant := range slices.DeleteFunc(variantsOf(f.run), func(v string) bool { return v == measured.Baseline }) {
		times := out.patternTimes(f, variant)
		for _, threads := range threadsOf(f.run) {
			logs, n, doubtful := 0.0, 0, 0
			for _, w := range workloads {
				cell := "–"
				if i := slices.IndexFunc(times, func(t patternTime) bool { return t.workload == w && t.threads == threads }); i >= 0 {
					ratio := times[i].ratio
					cell, highest[w] = out.patternRatio(times[i], ""), max(highest[w], ratio)
					logs, n = logs+math.Log(ratio), n+1
					if times[i].doubtful {
						doubtful++
					}
				}
				rows[w] = append(rows[w], cell)
			}
			g.head = append(g.head, fmt.Sprint(format.Code(variant), ", ", threads))
			mean = append(mean, out.patternRatio(patternTime{ratio: math.Exp(logs / float64(n)), doubtful: 2*doubtful >= n}, ""))
		}
	}
	for _, w := range workloads {
		if highest[w] > above {
			g.rows = append(g.rows, append([]string{format.Code(w)}, rows[w]...))
		}
	}
	g.rows, g.note = append(g.rows, mean), out.note()
	return g
}

// patternRatio marks a doubtful ratio.
func (c *cells) patternRatio(t patternTime, unit string) string {
	text := style{digits: 2}.number(t.ratio) + unit
	if t.doubtful {
		text, c.doubt = text+"†", true
	}
	return text
}

// worstPattern names the usage pattern in which epoch falls furthest behind the baseline.
func (c *cells) worstPattern() string {
	f, err := c.e.store.runOf("patterns")
	if err != nil {
		c.err = cmp.Or(c.err, err)
		return ""
	}
	times := c.patternTimes(f, "epoch")
	if c.from = append(c.from, f.path); len(times) == 0 {
		c.err = cmp.Or(c.err, fmt.Errorf("%s has no samples of epoch", f.path))
		return ""
	}
	worst := slices.MaxFunc(times, func(a, b patternTime) int { return cmp.Compare(a.ratio, b.ratio) })
	return fmt.Sprintf("In its worst [usage pattern](results/listings/patterns.md), %s, it takes %s the time of %s.",
		format.Code(worst.workload), c.patternRatio(worst, "×"), format.Code(measured.Baseline))
}
