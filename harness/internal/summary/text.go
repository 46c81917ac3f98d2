package summary

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/stats"
)

const (
	// MaxLines is the maximum number of lines of [Summary.Text], not counting its list of skipped
	// workloads. It leaves room for progress, notes and paths on a screen of 60 lines.
	MaxLines = 50
	// maxWidth is the table width beyond which cells lose their padding and names take two lines.
	maxWidth = 120
)

// Text returns the matrix and its caveats for a terminal. Workloads that do not fit into MaxLines are counted instead
// of listed.
func (s *Summary) Text() string {
	text, limit := "\n", MaxLines
	if len(s.skipped()) > 0 { // listing these must not displace results
		limit += strings.Count(format.Paragraph("", 2, strings.Join(s.skipped(), " ")), "\n") + 1
	}
	text += format.Paragraph("Limits: ", 2, format.Line(strings.Join(s.Caveats(), " ")))
	return s.matrixWithin(limit-strings.Count(text, "\n")) + text
}

// Matrix returns only the table of [Summary.Text], with its title and legend.
func (s *Summary) Matrix() string { return s.matrixWithin(MaxLines) }

func (s *Summary) matrixWithin(lines int) string {
	shown := MaxLines
	for shown > 0 && strings.Count(s.matrix(shown), "\n") > lines {
		shown--
	}
	return s.matrix(shown)
}

func (s *Summary) matrix(shown int) string {
	table := s.table(shown, false)
	if slices.ContainsFunc(strings.Split(table, "\n"), func(line string) bool { return format.Width(line) > maxWidth }) {
		table = s.table(shown, true)
	}
	title := fmt.Sprintf("Speed-up over %s (%s): median of paired ratios ± 95 %% interval", s.Baseline, s.Mode)
	legend := "* fastest, or not significantly slower   ? unreliable   - not run in full"
	if width, ok := s.HalfWidth(); ok {
		legend += "   median interval ±" + format.RoundPercent(width)
	}
	if len(s.Variants) == 1 {
		title, legend = fmt.Sprintf("Throughput (%s): median ± 95 %% interval", s.Mode), "? unreliable"
	}
	return format.Line(title) + "\n\n" + table + legend + "\n"
}

// table lists at most shown workloads of each panel.
func (s *Summary) table(shown int, compact bool) string {
	t := format.Table{Align: "l" + strings.Repeat("r", len(s.Variants))}
	for _, p := range s.Panels {
		upper, lower := []string{""}, []string{strings.ToUpper(format.Plural(p.Threads, "thread"))}
		for _, v := range s.Variants {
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
		for _, c := range p.Cases[:min(shown, len(p.Cases))] {
			t.Row(s.row(c, compact)...)
		}
		if more := len(p.Cases) - shown; more > 0 {
			t.Row(fmt.Sprintf("(%d more in the report)", more))
		}
		if s.showsMean(p) {
			t.Row(s.row(p.Overall, compact)...)
		}
		t.Row()
	}
	return t.String()
}

func (s *Summary) showsMean(p Panel) bool { return p.Common > 1 && len(s.Variants) > 1 && !s.swept() }

// swept reports whether the run is a sweep. A mean over the values of a parameter describes no engine.
func (s *Summary) swept() bool { return s.Run.Facts.Swept != "" }

// row shows the baseline's own throughput, and the speed-up of the other variants.
func (s *Summary) row(c Case, compact bool) []string {
	row := []string{format.Line(c.Workload)}
	for v, cell := range c.Cells {
		var text string
		switch {
		case len(cell.rates) == 0:
			text = "-"
		case len(s.Variants) == 1:
			text = throughput(cell) + interval(stats.Summarize(cell.rates), format.Scaled, compact)
		case s.Variants[v] == s.Baseline && cell.Row == nil:
			text = format.Factor(1)
		case s.Variants[v] == s.Baseline || cell.Speedup.N == 0:
			text = throughput(cell)
		default:
			text = format.Factor(cell.Speedup.Median) + interval(cell.Speedup, format.Factor, compact)
		}
		if compact {
			text = strings.ReplaceAll(text, " ", "")
		}
		if cell.Unreliable {
			text = "?" + text
		}
		mark := " "
		if cell.Fastest {
			mark = "*"
		}
		row = append(row, text+mark)
	}
	return row
}

func throughput(c Cell) string { return format.Scaled(stats.Summarize(c.rates).Median) + "/s" }

// interval follows a figure. A compact table has room for a range only where a percentage would reach below zero.
func interval(x stats.Summary, text func(float64) string, compact bool) string {
	if x.Short() {
		return ""
	}
	if compact && x.Spread() < 1 {
		return format.PlusMinus(x.Spread())
	}
	return fmt.Sprintf("%5s", format.Attached(" ", x.Median, x.Lo, x.Hi, text))
}
