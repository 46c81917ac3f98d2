package experiment

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/format"
)

const mostNotices = 10 // GitHub drops the further ones of a step

// WriteAnnotations writes GitHub Actions annotations: an error for each FAIL and for each cause of an ERROR, and a
// notice for each other row and remark of [Result.WriteTable]. The worst come first, because GitHub shows only ten of
// each level. If there would be more notices, a last one counts the rest.
func (r *Result) WriteAnnotations(w io.Writer) error {
	out := bufio.NewWriter(w)
	annotation := func(of []outcome, message string, more ...string) string {
		o := of[0]
		properties := "title=" + escape(fmt.Sprintf("%s: %s", o.Verdict, labels(of, 1)), true)
		if file, line := o.position(); file != "" {
			properties += fmt.Sprintf(",file=%s,line=%d", escape(file, true), line)
		}
		if o.gap == "" && !slices.ContainsFunc(of, func(x outcome) bool { return x.Package != o.Package }) {
			message += " (in " + o.Package + ")"
		}
		return properties + "::" + escape(strings.Join(append([]string{message}, more...), "\n"), false)
	}
	var rows, remarks []string
	var others []outcome
	for _, o := range r.ordered() {
		if o.Verdict != Fail {
			others = append(others, o)
			continue
		}
		limits := slices.Concat(causesOf(o.Reason, o.causes), o.warnings())
		if o.Long.Why == noTimeForLong { // the run's note on that gets no annotation
			limits = append(limits, "short samples only: "+noTimeForLong)
		}
		_, lines := o.why()
		fmt.Fprintln(out, "::error", annotation([]outcome{o}, r.sentence(o), append(limits, lines...)...))
	}
	d := r.digest(others)
	for _, o := range d.rows {
		var own []string
		d.remarks = slices.DeleteFunc(d.remarks, func(m *remark) bool {
			alone := len(m.of) == 1 && m.of[0].Benchmark == o.Benchmark
			if alone {
				own = append(own, m.text)
			}
			return alone
		})
		rows = append(rows, annotation([]outcome{o}, r.sentence(o), own...))
	}
	if left := slices.DeleteFunc(others, func(o outcome) bool { return o.Verdict != outcomeUnmeasured }); len(left) > 0 {
		d.remarks = append(d.remarks, &remark{outcomeUnmeasured, left[0].Reason, left})
	}
	for _, m := range d.remarks {
		text := m.text
		if len(m.of) > 1 {
			text = m.String()
		}
		if m.verdict == Error {
			fmt.Fprintln(out, "::error", annotation(m.of, text))
		} else {
			remarks = append(remarks, annotation(m.of, text))
		}
	}
	first := min(len(rows), 3) // many rows must not displace the remarks
	notices := slices.Concat(rows[:first], remarks, rows[first:])
	if n := len(notices); n > mostNotices {
		notices = append(notices[:mostNotices-1],
			fmt.Sprintf("title=xbench gate::The summary and the log have %d more findings.", n-mostNotices+1))
	}
	for _, notice := range notices {
		fmt.Fprintln(out, "::notice", notice)
	}
	return out.Flush()
}

// escape quotes what would end a command of GitHub Actions, or a property of one.
func escape(s string, property bool) string {
	s = strings.NewReplacer("%", "%25", "\n", "%0A").Replace(format.Printable(s))
	if property {
		s = strings.NewReplacer(":", "%3A", ",", "%2C").Replace(s)
	}
	return s
}
