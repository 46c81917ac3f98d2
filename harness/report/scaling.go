package report

import (
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A workload opens the report only if it has so many thread counts, on a machine with so many usable CPUs.
const curveCounts, curveCPUs = 3, 4

// curve returns the store's scaling curve in the main run, or else that of the first workload that has one, or nothing.
func (m *model) curve(excluded []string) []*figure {
	r := m.runs[0].Without(excluded)
	if plots := m.figuresOf(r, "scaling"); plots != nil {
		return plots
	}
	if rows := curveRows(r, curveCounts); len(rows) > 0 && r.Procs() >= curveCPUs {
		return slices.DeleteFunc(m.figuresOf(r, "throughput", "trace"), func(f *figure) bool { return f.Chart.Workload != rows[0].Workload })
	}
	return nil
}

// curveRows returns the comparable cases of the headline mode whose workload and variant have at least so many
// thread counts.
func curveRows(r *measured.Run, least int) (rows []measured.Row) {
	line := func(row *measured.Row) [2]string { return [2]string{row.FullName(), row.Variant} }
	headline, counts := r.Headline(), map[[2]string]int{}
	for _, row := range headline {
		counts[line(row)]++
	}
	lacking := measured.Lacking(headline)
	for _, row := range headline {
		if counts[line(row)] >= least && len(lacking[row]) == 0 {
			rows = append(rows, *row)
		}
	}
	return rows
}

// fits returns the table of the Universal Scalability Law for the first run with enough thread counts, or nothing.
func fits(runs ...*measured.Run) []block {
	for _, r := range runs {
		curves := *r
		curves.Rows = curveRows(r, stats.MinPoints)
		all := slices.DeleteFunc(curves.Scalings(), func(s measured.Scaling) bool {
			return len(s.Threads) < stats.MinPoints // a fit ignores the counts above the number of CPUs
		})
		if len(all) == 0 {
			continue
		}
		t := &dataTable{
			Fold: "Scalability fits", Command: commandOf(r),
			Caption: literal("The Universal Scalability Law, fitted to the medians (" + all[0].Mode + "). " +
				"The figures are rough estimates without an interval. A dash means that there is no fit; " +
				"? marks an unreliable measurement."),
		}
		t.column("Workload", "Measure")
		t.variant(curves.Variants()...)
		for _, s := range all {
			texts := fitTexts(s)
			for i, name := range []richText{"contention σ", "coherency κ", "threads at the peak"} {
				t.put(plain(code(s.Workload), name), s.Variant, flagged(texts[i], s.Doubtful && s.Fit != nil))
			}
		}
		return []block{t}
	}
	return nil
}

// fitTexts returns σ, κ and the peak. It does not locate a peak beyond the measured counts.
func fitTexts(s measured.Scaling) [3]string {
	if s.Fit == nil {
		return [3]string{"–", "–", "–"}
	}
	highest := float64(slices.Max(s.Threads))
	peak := "over " + format.Fixed(highest, 0)
	if n, _ := s.Fit.Peak(); n <= highest {
		peak = format.Fixed(n, 0)
	}
	return [3]string{format.Significant(s.Fit.Sigma, 2), format.Significant(s.Fit.Kappa, 2), peak}
}
