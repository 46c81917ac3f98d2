package experiment

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/internal/format"
)

// Headline returns a one-line summary of the result.
func (r *Result) Headline() string {
	n, unchecked, measured, unchanged := map[Verdict]int{}, 0, 0, 0
	for _, o := range r.outcomes() {
		if o.gap != "" {
			continue
		}
		n[o.Verdict]++
		if o.Long.Status == LongUnchecked {
			unchecked++
		}
		if o.Identical {
			unchanged++
		} else if o.measured() {
			measured++
		}
	}
	against := format.Line(r.baseName())
	if r.Commit != "" && !strings.HasPrefix(r.Commit, r.Base) {
		against += fmt.Sprintf(" (%.12s)", r.Commit)
	}
	counts := "no benchmark was compared"
	if len(r.Benchmarks) > n[Error] {
		counts = fmt.Sprintf("%d of %d benchmarks pass, %d fail, %d are inconclusive", n[Pass], len(r.Benchmarks), n[Fail], n[Inconclusive])
	}
	if n[Error] > 0 {
		counts += ", " + format.Plural(n[Error], "error")
	}
	for _, v := range []Verdict{outcomeAccepted, outcomeUnmeasured, outcomeNew, outcomeRemoved, outcomeSkipped} {
		if n[v] > 0 {
			counts += fmt.Sprintf(", %d %s", n[v], v)
		}
	}
	if unchecked > 0 {
		counts += fmt.Sprintf(", %d with short samples only", unchecked)
	}
	if unchanged > 0 {
		counts += fmt.Sprintf("; %d measured, %d with unchanged code", measured, unchanged)
	}
	var gaps []string
	for _, g := range r.Gaps {
		gaps = append(gaps, g.Name)
	}
	if len(gaps) > 0 {
		counts += "; not measured: " + strings.Join(gaps, ", ")
	}
	return fmt.Sprintf("%s: against %s, %s", r.Verdict, against, counts)
}

func (r *Result) baseName() string {
	if r.Commit == "" {
		return "itself"
	}
	return r.Base
}

// The columns of the table for a reviewer, and of the one with the statistics.
const shortTable, fullTable = "llr--rrl------", "ll-rrr--rrrrrl"

// table has a row for each outcome. literal escapes names and reasons for the output format.
func (r *Result) table(columns string, rows []outcome, literal func(string) string) *format.Table {
	t, align := &format.Table{}, []byte(columns)
	showPackage := slices.ContainsFunc(rows, func(o outcome) bool {
		return o.gap == "" && o.Package != rows[0].Package || o.label != o.name()
	})
	t.Row("benchmark", "verdict", "time", "base ns/op", "ns/op", "change", "90 % interval", "allocations and metrics",
		"blocks", "dropped", "slower", "not slower", "long (blocks)", "remarks")
	used := make([]bool, len(align))
	for _, o := range rows {
		name := o.name()
		if showPackage && o.gap == "" {
			name = o.Package + "." + name
		}
		tally, nanos, valid, lost := o.deciding()
		var each [2]string
		for side, ns := range nanos {
			if ns > 0 {
				each[side] = grouped(ns)
			}
		}
		var both, change, within, blocks, dropped, forFail, forPass, long string
		if tally.N+lost > 0 {
			blocks, dropped = strconv.Itoa(valid), strconv.Itoa(lost)
		}
		if tally.N > 0 {
			both, change = o.times(), percentOrFactor(tally.Slowdown)
			forFail, forPass = eValue(tally.ForFail), eValue(tally.ForPass)
		}
		if o.Interval != nil && tally.N > 1 {
			within = rangeInOneUnit(o.Interval[0], o.Interval[1])
			if tally.N < leastBlocks {
				within += fmt.Sprintf(" (range of %d)", tally.N)
			}
		}
		if o.Long.N > 0 {
			long = fmt.Sprintf("%s (%d)", percentOrFactor(o.Long.Slowdown), o.Long.N)
		}
		var counted []string
		for _, e := range o.Exact {
			if e.A == e.B {
				counted = append(counted, plain(e.A)+" "+e.Unit)
			} else {
				counted = append(counted, e.String())
			}
		}
		counted = append(counted, o.movedMetrics(r.Rule.Threshold)...)
		cells := []string{literal(name), string(o.Verdict), both, each[A], each[B], change, within,
			literal(strings.Join(counted, ", ")), blocks, dropped, forFail, forPass, long, literal(o.words())}
		for i, cell := range cells {
			used[i] = used[i] || cell != ""
		}
		t.Row(cells...)
	}
	for i := range align {
		if !used[i] {
			align[i] = '-'
		}
	}
	t.Align = string(align)
	return t
}

// String describes the progress of a benchmark in one line.
func (b Report) String() string {
	name := format.Line(b.Benchmark.String())
	if b.Verdict == Error {
		return fmt.Sprintf("%s  %s: %s", b.Verdict, name, format.Line(b.Reason))
	}
	t, _, _, _ := b.deciding()
	line, phase := name, ""
	switch {
	case b.Verdict != Undecided:
		line = fmt.Sprintf("%-4s  %s", b.Verdict, name)
	case b.Long.N > 0:
		t, phase = b.Long.Tally, "long samples, "
	case b.Confirming:
		t, phase = b.Confirmed, "confirming, "
	}
	if t.N > 0 {
		line += ": " + phase + percentOrFactor(t.Slowdown)
	}
	if b.Verdict == Undecided && b.Dropped > 0 {
		line += ", " + format.Plural(b.Dropped, "block") + " dropped because of external load"
	}
	return line
}

func number(ns float64) string {
	if ns < 100 {
		return fmt.Sprintf("%.2f", ns)
	}
	return fmt.Sprintf("%.0f", ns)
}

// grouped is number with thousands separators.
func grouped(ns float64) string {
	if ns < 10000 {
		return number(ns)
	}
	return format.Group(number(ns), ",")
}

// percentOrFactor writes a slowdown as "+12.3 %", or from ten times on as "×749".
func percentOrFactor(slowdown float64) string { return unitOf(slowdown)(slowdown) }

// rangeInOneUnit writes both ends in the unit of the upper one.
func rangeInOneUnit(low, high float64) string {
	write := unitOf(high)
	return write(low) + " to " + write(high)
}

func unitOf(slowdown float64) func(float64) string {
	if slowdown >= 9 {
		return func(s float64) string { return "×" + format.Fixed(1+s, 1) }
	}
	return signed
}

func eValue(e float64) string {
	switch {
	case e < 0.1:
		return "<0.1"
	case e < 10:
		return fmt.Sprintf("%.1f", e)
	}
	return fmt.Sprintf("%.4g", e)
}

// WriteTable writes the result as text: the main finding, the changed rows, their causes, and [Result.Headline].
func (r *Result) WriteTable(w io.Writer) error {
	var b strings.Builder
	all := r.ordered()
	d := r.digest(all)
	fmt.Fprintf(&b, "%s\n\n", format.Line(r.lead(all)))
	if len(d.rows) > 0 {
		fmt.Fprint(&b, r.table(shortTable, d.rows, format.Line))
	}
	if d.rest != "" {
		fmt.Fprintln(&b, d.rest)
	}
	if len(d.rows) > 0 || d.rest != "" {
		fmt.Fprintln(&b)
	}
	for _, o := range d.rows {
		if heading, lines := o.why(); len(lines) > 0 {
			fmt.Fprintln(&b, format.Line(heading))
			for _, line := range lines {
				fmt.Fprintln(&b, " ", format.Line(line))
			}
			fmt.Fprintln(&b)
		}
	}
	for _, m := range d.remarks {
		if m.verdict == Undecided {
			b.WriteString("note: ")
		}
		fmt.Fprintln(&b, format.Line(m.String()))
	}
	for _, n := range r.Notes {
		fmt.Fprintf(&b, "note: %s\n", format.Line(n))
	}
	fmt.Fprintf(&b, "seed %d, %v; -summary FILE and -json have the statistics\n%s\n",
		r.Seed, r.Took.Round(time.Second/10), r.Headline())
	_, err := io.WriteString(w, b.String())
	return err
}

// WriteJSON writes the complete result as JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", " ")
	return enc.Encode(r)
}
