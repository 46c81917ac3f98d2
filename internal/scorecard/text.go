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

	overloaded = "over" // the variant did not keep up with the offered rate
)

const (
	textWidth = 100
	nameWidth = 17
	// otherLines is the most lines that the text has beside one for each variant. The sentences on
	// work and xids come on top.
	otherLines = 18
	// keptCaveats are shown even if they do not fit. They are usually those about the check and the models.
	keptCaveats = 2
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
	if !c.run.RanksByStore { // such a run has no response times
		return append(heads, "p99.9", "max", "peak heap", "verdict")
	}
	return append(heads, "p99", "heap", "lag", "verdict")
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
		if s.N == 0 || setting == Store && c.Swept() {
			text = Missing
		} else if !s.Short() && l.Variant != c.Baseline {
			text += format.PlusMinus(s.Spread())
		}
		cells = append(cells, text)
	}
	if c.run.RanksByStore {
		return slices.Concat(cells, []string{c.response(l)}, l.held(), []string{l.Verdict()})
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

// response returns the 99th percentile of the response times.
func (c *Card) response(l *Line) string {
	if l.Response == nil {
		return Missing
	}
	switch ns, ok := l.Response.Latency.At(0.99); {
	case l.Response.Saturated():
		return overloaded
	case !ok:
		return Missing
	case l.disturbed:
		return "?" + duration(ns)
	default:
		return duration(ns)
	}
}

// held returns the peaks of the heap and of the horizon's lag in the endurance run.
func (l *Line) held() []string {
	e := l.Endurance
	if e == nil {
		return []string{Missing, Missing}
	}
	lag := int64(0)
	for _, v := range e.Intervals {
		lag = max(lag, v.HorizonLag)
	}
	text := format.Compact(int(lag))
	if 1000 <= lag && lag < 100_000 {
		text = format.Fixed(float64(lag)/1000, 0) + "k"
	}
	return []string{format.Fixed(float64(e.PeakHeap)/(1<<20), 0) + " MiB", text}
}

// clients describes the load of the response times, or is "".
func (c *Card) clients() string {
	for _, row := range c.run.Clients {
		if len(row.Responses) > 0 {
			return fmt.Sprintf("p99: rough response time of %s, %s, %s commits/s.", row.Workload,
				format.Plural(row.Threads, "client"), format.Compact(int(row.Responses[0].Rate)))
		}
	}
	return ""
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

// Title is the caption of the card as a table, in two parts. The first names the baseline.
func (c *Card) Title() (ratios, rest string) {
	var phrases []string
	for _, s := range c.Columns() {
		phrases = append(phrases, s.Phrase())
	}
	endured := "Latency, heap and verdict"
	if c.run.RanksByStore {
		endured = "Heap, lag and verdict"
	}
	return "Speed-up over " + cmp.Or(c.Baseline, "the baseline"),
		fmt.Sprintf("%s. %s: %s.", format.List(phrases, "and"), endured, c.load())
}

// Legend explains the columns.
func (c *Card) Legend() string {
	rest := []string{"p99.9, max: time per transaction."}
	if c.run.RanksByStore {
		rest = []string{c.clients(), "lag: of the horizon, in xids."}
	}
	if slices.ContainsFunc(c.Lines, func(l *Line) bool { return c.response(l) == overloaded }) {
		rest = append(rest, overloaded+": overloaded; give a lower -rate.")
	}
	first := []string{"check: violations in recorded operations.", c.Method(), "±: 95 % interval."}
	return strings.Join(present(append(first, rest...)...), " ")
}

// Text returns the card for a terminal of 100 columns. Unless whole is set, it omits the caveats
// that do not fit; see otherLines.
func (c *Card) Text(whole bool) (text string) {
	own := c.adoptable() // the sentences on work and xids displace no caveat
	most := otherLines + max(len(c.Lines), 11) + lines(own.curve()) + lines(own.otherClass()+own.addPipeline())
	for _, paragraph := range c.Recommendation() {
		text += format.Paragraph("", 2, format.Line(paragraph))
	}
	text += "\n" + c.table() + "\n" + format.Paragraph("", 2, format.Line(c.Legend()))
	for caveats, more := c.Caveats(), ""; ; caveats, more = caveats[:len(caveats)-1], " More with -details." {
		all := text + format.Paragraph("Limits: ", 2, format.Line(strings.Join(caveats, " ")+more))
		if whole || len(caveats) <= keptCaveats || strings.Count(all, "\n") <= most {
			return all
		}
	}
}

func lines(paragraph string) int {
	if paragraph == "" {
		return 0
	}
	return strings.Count(format.Paragraph("", 2, paragraph), "\n")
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
