package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/summary"
	"xidlab/internal/format"
)

// The verdicts of an endurance run and of a failed check, and the text of a cell without a measurement.
const (
	Steady, Grows, Stalls, Undecided = "steady", "grows", "stalls", "undecided"
	Violated                         = "VIOLATION"
	Missing                          = "-"
)

const (
	textWidth = 100
	nameWidth = 17
	// otherLines is the most lines that the text has beside one for each variant.
	otherLines = 20
	// sessionsLines is the further room for what the variants with only sessions cannot do.
	sessionsLines = 3
)

// Verdict is the result of the variant's endurance run in one word.
func (l *Line) Verdict() string {
	switch e := l.Endurance; {
	case e == nil:
		return Missing
	case e.Grows:
		return Grows
	case e.Stalls:
		return Stalls
	case e.Short:
		return Undecided
	}
	return Steady
}

// Heads names the cells of a line.
func (c *Card) Heads() []string {
	heads := []string{"variant", "check"}
	for _, s := range c.Columns() {
		heads = append(heads, s.String())
	}
	return append(heads, "p99.9", "max", "peak heap", "verdict")
}

// Cells returns the text of a line.
func (c *Card) Cells(l *Line) []string {
	cells := []string{format.Line(l.Variant), l.checked()}
	for _, setting := range c.Columns() {
		s := l.Speedups[setting]
		text := summary.Factor(s.Median)
		if s.Unreliable {
			text = "?" + text
		}
		if s.N == 0 {
			text = Missing
		} else if !s.Short() && l.Variant != c.Baseline {
			text += format.PlusMinus(s.Spread())
		}
		cells = append(cells, text)
	}
	tail, longest, heap := Missing, Missing, Missing
	if e := l.Endurance; e != nil {
		if ns, ok := e.Latency.At(0.999); ok {
			tail = duration(ns)
		}
		longest, heap = duration(e.Latency.Max), format.Fixed(float64(e.PeakHeap)/(1<<20), 1)+" MiB"
	}
	return append(cells, tail, longest, heap, l.Verdict())
}

func (l *Line) checked() string {
	switch {
	case l.Failed:
		return Violated
	case l.Check == nil:
		return Missing
	case !l.Check.Passed():
		return "vacuous"
	}
	return "0 in " + format.Compact(l.Check.Operations)
}

func duration(ns float64) string {
	x, unit := format.Duration(ns)
	return format.Significant(x, 2) + " " + unit
}

// load describes the endurance runs, such as "64 goroutines for 5s".
func (c *Card) load() string {
	if len(c.run.Endurance) == 0 {
		return "no endurance run"
	}
	e := c.run.Endurance[0]
	return fmt.Sprintf("%s for %v", format.Plural(e.Goroutines, "goroutine"), time.Duration(e.Planned*float64(time.Second)).Round(time.Millisecond))
}

// Title is the caption of the card as a table.
func (c *Card) Title() string {
	var phrases []string
	for _, s := range c.Columns() {
		phrases = append(phrases, s.Phrase())
	}
	return "Speed-up over " + cmp.Or(c.Baseline, "the baseline") + " " + format.List(phrases, "and") + ". Latency, heap and verdict: " + c.load() + "."
}

// Legend explains the columns.
func (c *Card) Legend() string {
	return strings.Join(present("check: violations in recorded operations.", c.Method(), "±: 95 % interval. p99.9, max: time per transaction."), " ")
}

// Text returns the card for a terminal of 100 columns. Unless whole is set, it omits the caveats
// that do not fit into 30 lines with ten variants, or into 34 with eleven of which some offer only sessions.
func (c *Card) Text(whole bool) string {
	most := otherLines + max(len(c.Lines), 10)
	if len(c.sessionsOnly()) > 0 {
		most = otherLines + sessionsLines + max(len(c.Lines), 11)
	}
	text := c.table() + "\n"
	for _, sentence := range c.Recommendation() {
		text += format.Paragraph("", 2, format.Line(sentence))
	}
	text += "\n" + format.Paragraph("", 2, format.Line(c.Legend()))
	for caveats, more := c.Caveats(), ""; ; caveats, more = caveats[:len(caveats)-1], " More with -details." {
		all := text + format.Paragraph("Limits: ", 2, format.Line(strings.Join(caveats, " ")+more))
		if whole || len(caveats) == 0 || strings.Count(all, "\n") <= most {
			return all
		}
	}
}

// table aligns the lines. If the cells leave less room than usual, the gaps shrink first and
// then the names.
func (c *Card) table() string {
	lay := func(name func(string) string) *format.Table {
		t, heads := &format.Table{Align: "l" + strings.Repeat("r", len(c.Heads())-1)}, c.Heads()
		t.Row(slices.Replace(heads, 0, 1, name(heads[0]))...)
		for _, l := range c.Lines {
			cells := c.Cells(l)
			t.Row(slices.Replace(cells, 0, 1, name(cells[0]))...)
		}
		return t
	}
	widths := lay(strings.Clone).Widths()
	span := func(from, to, gap int) (n int) {
		for _, w := range widths[from:to] {
			n += w + gap
		}
		return n
	}
	names, all := min(widths[0], nameWidth), len(widths)
	gap := min(max((textWidth-names-span(1, all, 0))/(all-1), 1), 4)
	names = max(min(names, textWidth-span(1, all, gap)), 3)
	t := lay(func(name string) string { return fmt.Sprintf("%-*s", names, shorten(name, names)) })
	t.Gap = gap
	speedups := "SPEED-UP over " + shorten(cmp.Or(format.Line(c.Baseline), "the baseline"), nameWidth)
	last := 2 + len(c.Columns()) // the columns up to the last speed-up
	return fmt.Sprintf("%*s  %*s\n%s", names+span(1, last, gap), speedups, span(last, all, gap)-2, c.load(), t)
}

// shorten keeps both ends of a long name, because related designs tend to differ in the suffix.
func shorten(name string, width int) string {
	if r, keep := []rune(name), (width-1)/2; len(r) > width {
		return string(r[:keep]) + "…" + string(r[len(r)-keep:])
	}
	return name
}
