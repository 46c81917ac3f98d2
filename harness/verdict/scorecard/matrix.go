package scorecard

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/harness/internal/rank"
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/stats"
)

// widestMatrix is the width beyond which cells lose their padding and names take two lines.
const widestMatrix = 120

// Matrix returns the table of a matrix, with its title and legend.
func Matrix(m *verdict.Matrix) string {
	table := matrixTable(m, false)
	if slices.ContainsFunc(strings.Split(table, "\n"), func(line string) bool { return format.Width(line) > widestMatrix }) {
		table = matrixTable(m, true)
	}
	title := fmt.Sprintf("Speed-up over %s (%s): median of paired ratios ± 95 %% interval", m.Baseline, m.Mode)
	legend := "* fastest, or not significantly slower   ? unreliable   - not run in full"
	if len(m.Variants) == 1 {
		title, legend = fmt.Sprintf("Throughput (%s): median ± 95 %% interval", m.Mode), "? unreliable"
	}
	return format.Line(title) + "\n\n" + table + legend + "\n" + paragraph(format.PageWidth, "", MeanNote(m))
}

// MeanNote says which cases the means leave out, or is "".
func MeanNote(m *verdict.Matrix) string {
	p := m.Panels[len(m.Panels)-1]
	return when(p.Mean.Cells != nil && p.Common < len(p.Cases), fmt.Sprintf("With %s, the mean covers the %d workloads "+
		"that its variants all ran, and a trace only once.", format.Plural(p.Threads, "thread"), p.Common))
}

func matrixTable(m *verdict.Matrix, compact bool) string {
	t := format.Table{Align: "l" + strings.Repeat("r", len(m.Variants))}
	for _, p := range m.Panels {
		upper, lower := []string{""}, []string{strings.ToUpper(format.Plural(p.Threads, "thread"))}
		for _, v := range m.Variants {
			name, at := format.Line(v), 0
			if compact && format.Width(name) > len("1.00 ±5%") {
				at = strings.LastIndex(name, "-") + 1
			}
			upper, lower = append(upper, name[:at]+" "), append(lower, name[at:]+" ")
		}
		if compact {
			t.Gap = 1
			t.Row(upper...)
		}
		t.Row(lower...)
		for _, c := range p.Cases {
			t.Row(matrixRow(m, c, compact)...)
		}
		if p.Mean.Cells != nil && len(m.Variants) > 1 {
			t.Row(matrixRow(m, p.Mean, compact)...)
		}
		t.Row()
	}
	return t.String()
}

// matrixRow shows the baseline's own throughput, and the speed-up of the other variants.
func matrixRow(m *verdict.Matrix, c verdict.Case, compact bool) []string {
	// A compact table has room for a range only where a percentage would reach below zero.
	interval := func(x stats.Summary, text func(float64) string) string {
		if compact && x.Spread() < 1 {
			return when(!x.Short(), format.PlusMinus(x.Spread()))
		}
		return when(!x.Short(), fmt.Sprintf("%5s", format.Attached(" ", x.Median, x.Lo, x.Hi, text)))
	}
	row := []string{format.Line(c.Workload)}
	for v, cell := range c.Cells {
		text := format.Scaled(cell.Rate.Median) + "/s"
		switch isBaseline := m.Variants[v] == m.Baseline; {
		case cell.Rate.N == 0:
			text = missing
		case len(m.Variants) == 1:
			text += interval(cell.Rate, format.Scaled)
		case isBaseline && c.Workload == verdict.Mean:
			text = format.Factor(1)
		case !isBaseline && cell.Speedup.N > 0:
			text = format.Factor(cell.Speedup.Median) + interval(cell.Speedup, format.Factor)
		}
		if compact {
			text = strings.ReplaceAll(text, " ", "")
		}
		row = append(row, when(cell.Unreliable, "?")+text+when(cell.Fastest, "*")+when(!cell.Fastest, " "))
	}
	return row
}

// MatrixNotes returns the limits of a matrix. They stand for the warnings of a run that has no verdict.
func MatrixNotes(m *verdict.Matrix) []string {
	r, most := m.Run, m.Panels[len(m.Panels)-1].Threads
	return present(slices.Concat(r.Designs.Notes(m.Variants), r.Caveats, skipped(m), rank.Conflicts(r), []string{
		when(r.Partial, "The results are partial."),
		when(gcOff(r.Headline()[0]), gcWasOff),
		when(rank.Oversubscribed(r, most), sharedCPUs),
	})...)
}

// skipped lists the workloads that variants could not run in full, and what each needs.
// Variants with the same list share a sentence.
func skipped(m *verdict.Matrix) (list []string) {
	workloads, variants := map[string][]string{}, map[string][]string{}
	for _, x := range slices.Concat(m.Run.Skipped, m.Panels[len(m.Panels)-1].Simplified) {
		if x.Lacks == format.PlainCalls {
			x.Workload = "every workload with plain calls"
		}
		workloads[x.Variant] = append(workloads[x.Variant], fmt.Sprintf("%s (needs %s)", x.Workload, x.Lacks))
	}
	for _, v := range slices.Sorted(maps.Keys(workloads)) {
		text := strings.Join(slices.Compact(slices.Sorted(slices.Values(workloads[v]))), ", ")
		variants[text] = append(variants[text], v)
	}
	for text, names := range variants {
		list = append(list, fmt.Sprintf("Skipped for %s: %s.", and(names), text))
	}
	return slices.Sorted(slices.Values(list))
}
