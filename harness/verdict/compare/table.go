package compare

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// mostUndecided is the most undecided cases that a table lists. More would bury the decided ones.
const mostUndecided = 8

// listed returns the lines that a table shows.
func (c *comparison) listed() []caseLine {
	many := c.Count(undecided) > mostUndecided
	return slices.DeleteFunc(slices.Clone(c.Lines), func(l caseLine) bool { return many && l.Verdict == undecided })
}

// write writes the comparison as text: a table for each mode, followed by the reasons for undecided
// cases, and a legend at the end. If many cases are undecided, it only counts them.
func write(b *strings.Builder, c *comparison) {
	if c.GoTest {
		writeOutputs(b, c)
		return
	}
	fmt.Fprintf(b, "A  %s\nB  %s\n", c.A.title(), c.B.title())
	allocs := slices.ContainsFunc(c.Lines, func(l caseLine) bool { return l.AllocsA != l.AllocsB })
	align := []byte("lrlrrrrrrrl")
	if c.A.Variant != "" {
		align[2] = '-'
	}
	if !allocs {
		align[9] = '-'
	}
	var whys footnotes
	unit := " ns/op"
	if c.Relative {
		unit = " ÷" + measured.Baseline
	}
	for _, mode := range format.Distinct(c.listed(), func(l caseLine) string { return l.Mode }) {
		t := format.Table{Align: string(align)}
		t.Row("workload", "thr", "variant", "A"+unit, "B"+unit, "B/A", "interval", "n", "lag-1", "allocs/op", "")
		for _, l := range c.listed() {
			if l.Mode != mode {
				continue
			}
			n := strconv.Itoa(l.N)
			if l.Dropped > 0 {
				n += "/" + strconv.Itoa(l.N+l.Dropped)
			}
			lag, interval := "-", "-"
			if l.Lag != nil {
				lag = strconv.FormatFloat(*l.Lag, 'f', 2, 64)
			}
			if l.Ratio != 0 {
				interval = format.OrDash(l.Lo, 4) + " to " + format.OrDash(l.Hi, 4)
			}
			t.Row(
				l.Workload, strconv.Itoa(l.Threads), l.Variant, format.OrDash(l.A, 4), format.OrDash(l.B, 4), format.OrDash(l.Ratio, 4), interval, n, lag,
				counted(l.AllocsA)+" "+counted(l.AllocsB), whys.verdict(l),
			)
		}
		fmt.Fprintf(b, "\n%s\n%s", mode, &t)
	}
	writeTotals(b, c, whys)
	what, sample := "a worker's time per op, median over samples", "samples"
	if c.Relative {
		what = "time per op relative to " + measured.Baseline + " on the same machine, median over pairs of samples"
	}
	if c.Paired {
		sample = "pairs of adjacent samples"
	}
	legend := fmt.Sprintf("A, B: %s. The intervals of B/A hold jointly with %s confidence (each alone with %s). n: number of %s, used/total (the total includes those under external load). lag-1: autocorrelation.",
		what, stats.Percent(c.Confidence), stats.Percent(c.Each), sample)
	if allocs {
		legend += " allocs/op: exact counts for A and B."
	}
	b.WriteString(format.Paragraph("", 0, legend))
	for _, warning := range c.Warnings {
		b.WriteString(format.Paragraph("", 0, warning))
	}
}

// writeOutputs is write for the outputs of go test.
func writeOutputs(b *strings.Builder, c *comparison) {
	fmt.Fprintf(b, "A  %s\nB  %s\n\n", format.Line(c.A.File), format.Line(c.B.File))
	t := format.Table{Align: "lrrrrr--l"}
	unit, medians := " ns/op", "medians"
	if slices.ContainsFunc(c.Lines, func(l caseLine) bool { return l.Unit != "" }) {
		unit, medians = "", "medians, in ns/op unless the row names a unit; slower then means worse"
	}
	t.Row("benchmark", "A"+unit, "B"+unit, "B/A", "interval", "n", "B/op", "allocs/op", "")
	var whys footnotes
	for _, l := range c.listed() {
		interval, bytes, allocs := "-", "", ""
		if l.Hi > 0 {
			interval = format.Fixed(l.Lo, 4) + " to " + format.Fixed(l.Hi, 4)
		}
		if l.Unit == "" && l.Bytes != nil && max(l.Bytes[0], l.Bytes[1], l.AllocsA, l.AllocsB) >= 0 {
			t.Align = "lrrrrrrrl"
			bytes, allocs = countChange(l.Bytes[0], l.Bytes[1]), countChange(l.AllocsA, l.AllocsB)
		}
		ofA, ofB := format.OrDash(l.A, 4), format.OrDash(l.B, 4)
		if l.Unit != "" && l.N > 0 {
			ofA, ofB = format.Significant(l.A, 9), format.Significant(l.B, 9)
		}
		t.Row(format.Line(l.Row), ofA, ofB, format.OrDash(l.Ratio, 4), interval, strconv.Itoa(l.N), bytes, allocs, whys.verdict(l))
	}
	for i, names := range [][]string{c.OnlyA, c.OnlyB} {
		for _, name := range names {
			t.Row(format.Line(name), "", "", "", "", "", "", "", fmt.Sprintf("only in %c", "AB"[i]))
		}
	}
	if len(c.listed())+len(c.OnlyA)+len(c.OnlyB) > 0 {
		b.WriteString(t.String())
	}
	writeTotals(b, c, whys)
	b.WriteString(format.Paragraph("", 0, fmt.Sprintf("A, B: %s. n: the smaller of the two sample counts. The intervals of B/A hold jointly with %s confidence (each alone with %s), if the samples are independent.",
		medians, stats.Percent(c.Confidence), stats.Percent(c.Each))))
	for _, warning := range c.Warnings {
		for line := range strings.Lines(format.Paragraph("", 0, warning)) {
			fmt.Fprintln(b, format.Line(line))
		}
	}
}

func countChange(a, b float64) string {
	text := func(x float64) string {
		if x < 0 {
			return "?"
		}
		return format.Significant(x, 12)
	}
	if a == b {
		return text(a)
	}
	return text(a) + " → " + text(b)
}

// footnotes are the distinct reasons of undecided lines.
type footnotes []string

// verdict returns the line's verdict with the number of its reason, which it adds if new.
func (f *footnotes) verdict(l caseLine) string {
	if l.Why == "" {
		return string(l.Verdict)
	}
	if !slices.Contains(*f, l.Why) {
		*f = append(*f, l.Why)
	}
	return fmt.Sprintf("%s %d", l.Verdict, slices.Index(*f, l.Why)+1)
}

func writeTotals(b *strings.Builder, c *comparison, whys footnotes) {
	for i, why := range whys {
		fmt.Fprintf(b, "undecided %d: %s\n", i+1, format.Line(why))
	}
	var reasons []string
	cases := map[string]int{}
	for _, l := range c.Lines {
		if l.Verdict == undecided && len(whys) == 0 {
			if cases[l.Why]++; cases[l.Why] == 1 {
				reasons = append(reasons, l.Why)
			}
		}
	}
	for _, why := range reasons {
		fmt.Fprintf(b, "%d undecided: %s\n", cases[why], format.Line(why))
	}
	fmt.Fprintf(b, "\nB against A: %d slower, %d faster, %d the same within %.6g %%, %d undecided.\n", c.Count(slower), c.Count(faster), c.Count(same), 100*c.Margin, c.Count(undecided))
	for _, problem := range c.Problems {
		fmt.Fprintf(b, "Problem in %s\n", format.Line(problem))
	}
}

func (s runSide) title() string {
	parts := []string{}
	if s.Variant != "" {
		parts = append(parts, s.Variant)
	}
	if s.File != "" {
		parts = append(parts, s.File)
	}
	return strings.Join(append(parts, s.Started.UTC().Format("2006-01-02 15:04:05Z")), ", ")
}

func counted(x float64) string {
	switch {
	case x < 0:
		return "?"
	case x == 0:
		return "0"
	}
	return format.OrDash(x, 4)
}
