package gate

import (
	"bufio"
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
	against := "itself"
	if r.Commit != "" {
		against = format.Line(r.Base)
		if !strings.HasPrefix(r.Commit, r.Base) {
			against += fmt.Sprintf(" (%.12s)", r.Commit)
		}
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
	return fmt.Sprintf("%s: against %s, %s", r.Verdict, against, counts)
}

// table has a row for each of the first outcomes. literal escapes names and reasons for the output format.
func table(all []outcome, rows int, literal func(string) string) *format.Table {
	t := &format.Table{Align: "llrrrrrrr-l", Stroke: "-"}
	if slices.ContainsFunc(all, func(o outcome) bool { return o.Long.N > 0 }) {
		t.Align = "llrrrrrrrrl"
	}
	showPackage := slices.ContainsFunc(all, func(o outcome) bool { return o.Package != all[0].Package || o.Bench == "" })
	t.Row("benchmark", "verdict", "base ns/op", "ns/op", "change", "blocks", "dropped", "slower", "not slower", "long (blocks)", "")
	t.Rule()
	for _, o := range all[:rows] {
		name := o.name()
		if showPackage {
			name = o.Package + "." + name
		}
		tally, nanos, valid, lost := o.deciding()
		var times [2]string
		for side, ns := range nanos {
			if ns > 0 {
				times[side] = grouped(ns)
			}
		}
		var change, blocks, dropped, forFail, forPass, long string
		if tally.N+lost > 0 {
			blocks, dropped = strconv.Itoa(valid), strconv.Itoa(lost)
		}
		if tally.N > 0 {
			change, forFail, forPass = percentOrFactor(tally.Slowdown), evidence(tally.ForFail), evidence(tally.ForPass)
		}
		if o.Long.N > 0 {
			long = fmt.Sprintf("%s (%d)", percentOrFactor(o.Long.Slowdown), o.Long.N)
		}
		t.Row(literal(name), string(o.Verdict), times[A], times[B], change, blocks, dropped, forFail, forPass, long, literal(o.words()))
	}
	return t
}

// String describes the progress of a benchmark in one line.
func (b Report) String() string {
	name := format.Line(b.Benchmark.String())
	if b.Verdict == Error {
		return fmt.Sprintf("%s  %s: %s", b.Verdict, name, format.Line(b.Reason))
	}
	t, phase := b.First, ""
	if b.Confirming {
		t, phase = b.Confirmed, "confirming, "
	}
	if b.Long.N > 0 {
		t, phase = b.Long.Tally, "long samples, "
	}
	change := "-"
	if t.N > 0 {
		change = percentOrFactor(t.Slowdown)
	}
	line := fmt.Sprintf("%v: %s%d blocks, %s, e-value %s for slower, %s for not slower", name, phase, t.N, change, evidence(t.ForFail), evidence(t.ForPass))
	if b.Dropped > 0 {
		line += fmt.Sprintf(", %d dropped", b.Dropped)
	}
	if b.Verdict != Undecided {
		line = fmt.Sprintf("%-4s  %s", b.Verdict, line)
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
func percentOrFactor(slowdown float64) string {
	if slowdown >= 9 {
		return "×" + format.Fixed(1+slowdown, 1)
	}
	return signed(slowdown)
}

func evidence(e float64) string {
	switch {
	case e < 0.1:
		return "<0.1"
	case e < 10:
		return fmt.Sprintf("%.1f", e)
	}
	return fmt.Sprintf("%.4g", e)
}

// explanation says how to read the table.
func (r *Result) explanation() string {
	if !slices.ContainsFunc(r.Benchmarks, func(b Report) bool { return b.Verdict != Error }) {
		return "No benchmark was measured on both sides."
	}
	if !slices.ContainsFunc(r.Benchmarks, func(b Report) bool { return b.Verdict != Error && !b.Identical }) {
		if slices.ContainsFunc(r.Benchmarks, func(b Report) bool { return b.Unreached }) {
			return "No compared benchmark reaches changed code, and a few short samples of each side agree; " +
				"-measure-identical measures them in full."
		}
		return "The binaries are equal, and a few short samples of each side agree; -measure-identical measures them in full."
	}
	text := fmt.Sprintf("FAIL needs an e-value (strength of evidence) of %.4g for \"slower\", a change of at least %s, and a confirming second measurement; PASS needs an e-value of 20 for \"not slower by %s\".",
		r.Rule.perTest(0, r.Long > 0).FailAt(), signed(r.Rule.Threshold), format.Percent(2*r.Rule.Threshold))
	return text + " A slowdown of over twofold fails sooner, if every sample shows it."
}

// WriteTable writes the result as a text table. In a large suite, it only counts the rows with unchanged code.
func (r *Result) WriteTable(w io.Writer) error {
	var b strings.Builder
	all, rows := shorten(r.ordered(), largeSuite, func(o outcome) bool { return !o.Identical })
	if rows > 0 || len(all) == 0 {
		fmt.Fprintln(&b, table(all, rows, format.Line))
	}
	if rows < len(all) {
		fmt.Fprintln(&b, notListed(all[rows:]))
	}
	fmt.Fprintln(&b, r.explanation())
	for _, o := range all {
		if lines := o.Profile.lines(); len(lines) > 0 {
			fmt.Fprintln(&b, format.Line(o.profileHeading()))
			for _, line := range lines {
				fmt.Fprintln(&b, " ", format.Line(line))
			}
		}
	}
	for _, n := range r.Notes {
		fmt.Fprintf(&b, "note: %s\n", format.Line(n))
	}
	fmt.Fprintf(&b, "seed %d, %v\n%s\n", r.Seed, r.Took.Round(time.Second/10), r.Headline())
	_, err := io.WriteString(w, b.String())
	return err
}

// WriteJSON writes the complete result as JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", " ")
	return enc.Encode(r)
}

// WriteAnnotations writes GitHub Actions annotations: an error for each FAIL and ERROR, and a
// notice for every other outcome except a plain PASS (one without a Reason, a note or a
// changed metric). The worst come first, because GitHub shows only ten of each level. If there would be
// more notices, only findings get one, and a last notice counts the rest.
func (r *Result) WriteAnnotations(w io.Writer) error {
	out := bufio.NewWriter(w)
	annotate := func(level string, o outcome) {
		title := format.Printable(fmt.Sprintf("%s: %s", o.Verdict, o.name()))
		message := format.Printable(fmt.Sprintf("%s (in %s)", o.words(), o.Package))
		for _, line := range o.Profile.lines() {
			message += "\n" + format.Printable(line)
		}
		properties := "title=" + escape(title, true)
		if file, line := o.position(); file != "" {
			properties += fmt.Sprintf(",file=%s,line=%d", escape(format.Printable(file), true), line)
		}
		fmt.Fprintf(out, "::%s %s::%s\n", level, properties, escape(message, false))
	}
	var notices, passes []outcome
	for _, o := range r.ordered() {
		switch {
		case o.Verdict == Fail || o.Verdict == Error:
			annotate("error", o)
		case o.Verdict != Pass:
			notices = append(notices, o)
		case o.remarkable(r.Rule.Threshold):
			passes = append(passes, o)
		}
	}
	notices, shown := shorten(append(notices, passes...), mostNotices, r.isFinding)
	if len(notices) > mostNotices {
		shown = min(shown, mostNotices-1)
	}
	for _, o := range notices[:shown] {
		annotate("notice", o)
	}
	if shown < len(notices) {
		fmt.Fprintf(out, "::notice title=xbench gate::%s\n", notListed(notices[shown:]))
	}
	return out.Flush()
}

// escape quotes what would end a command of GitHub Actions, or a property of one.
func escape(s string, property bool) string {
	s = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
	if property {
		s = strings.NewReplacer(":", "%3A", ",", "%2C").Replace(s)
	}
	return s
}
