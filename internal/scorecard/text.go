package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/internal/format"
)

// The verdicts of an endurance run and of a check, and the text of a cell without a measurement.
const (
	Steady, Grows, Stalls, Undecided = "steady", "grows", "stalls", "undecided"
	Passed, Violated                 = "pass", "VIOLATION"
	Missing                          = "-"

	overloaded = "over" // the variant did not keep up with the offered rate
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

// Heads names the cells of a line in the whole table.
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
		if setting == Store && c.Swept() {
			s.N = 0
		}
		cells = append(cells, c.cell(l, s))
	}
	if c.run.RanksByStore {
		return slices.Concat(cells, []string{c.response(l)}, l.peaks(), []string{l.Verdict()})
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

// peaks returns those of the heap and of the horizon's lag in the endurance run.
func (l *Line) peaks() []string {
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
			return fmt.Sprintf("p99: response time of %s, %s, %s commits/s; too noisy to rank by.", row.Workload,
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
	unreliable := func(s Speedup) bool { return s.Unreliable }
	marked := func(l *Line) bool { return l.disturbed || slices.ContainsFunc(l.Speedups[:], unreliable) }
	if slices.ContainsFunc(c.Lines, marked) {
		rest = append(rest, unreliableMark)
	}
	first := []string{"check: violations in recorded operations.", c.Method(), "±: 95 % interval."}
	return strings.Join(present(append(first, rest...)...), " ")
}

// Text returns the verdict, the short table and the warnings for a terminal. With details, the whole table
// and the limits follow.
func (c *Card) Text(details bool) (text string) {
	for _, p := range c.Recommendation() {
		text += paragraph("", p)
	}
	if heads, rows := c.Table(); rows != nil {
		text += "\n" + table(heads, rows) + paragraph("", c.Scope())
	}
	if details {
		text += paragraph("", c.Disclaimer())
	} else {
		text += paragraph("", sentences(c.Disclaimer(), "More with -details."))
	}
	for i, warning := range c.Warnings() {
		if i == 0 {
			text += "\n"
		}
		text += paragraph("Warning: ", warning)
	}
	if details {
		text += "\n" + c.Details()
	}
	return text
}

// Details returns the whole table with its legend, and the limits.
func (c *Card) Details() (text string) {
	if c.run.Scorecard {
		var rows [][]string
		for _, l := range c.Lines {
			rows = append(rows, c.Cells(l))
		}
		ratios, rest := c.Title()
		text = paragraph("", ratios+" "+rest) + table(c.Heads(), rows) + paragraph("", c.Legend())
	}
	return text + paragraph("", sentences(c.Limits()...))
}

func paragraph(label, text string) string {
	if text == "" {
		return ""
	}
	return format.Paragraph(label, 2, format.Line(text))
}

func table(heads []string, rows [][]string) string {
	t := format.Table{Align: "l" + strings.Repeat("r", len(heads)-1)}
	for _, row := range append([][]string{heads}, rows...) {
		t.Row(row...)
	}
	return t.String()
}
