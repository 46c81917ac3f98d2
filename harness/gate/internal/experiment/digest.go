package experiment

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// mostNamed is the most benchmarks that one remark names.
const mostNamed = 10

// A digest is what a report for people shows below its first line.
type digest struct {
	rows    []outcome // whose figures a reviewer should read, the worst first
	rest    string    // counts the other benchmarks that pass, or is ""
	remarks []*remark
}

// A remark is one cause, with all benchmarks that it applies to.
type remark struct {
	verdict Verdict // the one that it explains, or Undecided for a note
	text    string
	of      []outcome
}

func (r *Result) digest(all []outcome) (d digest) {
	type key struct {
		verdict Verdict
		text    string
	}
	known, count := map[key]*remark{}, map[string]int{}
	add := func(o outcome, v Verdict, texts []string) {
		for _, text := range texts {
			if known[key{v, text}] == nil {
				known[key{v, text}] = &remark{verdict: v, text: text}
				d.remarks = append(d.remarks, known[key{v, text}])
			}
			known[key{v, text}].of = append(known[key{v, text}].of, o)
		}
	}
	for _, o := range all {
		if kind := o.passKind(r.Rule.Threshold); kind != "" {
			count[kind]++
		} else if o.measured() || o.Verdict == Fail || slices.ContainsFunc(o.Exact, Exact.fails) {
			d.rows = append(d.rows, o)
		}
		if o.Verdict != outcomeUnmeasured { // the first line and a note of the run name those
			add(o, o.Verdict, causesOf(o.Reason, o.causes))
		}
	}
	for _, o := range all {
		add(o, Undecided, o.warnings())
	}
	var parts []string
	for _, kind := range []string{faster, perhapsFaster, fewerAllocations, noClearChange, unchangedCode} {
		if count[kind] > 0 {
			parts = append(parts, fmt.Sprint(count[kind], " ", kind))
		}
	}
	switch {
	case len(parts) > 0 && len(d.rows) > 0:
		d.rest = "Not listed: " + strings.Join(parts, ", ") + "."
	case len(parts) > 0:
		d.rest = "Passing: " + strings.Join(parts, ", ") + "."
	}
	if count[unchangedCode] > 0 {
		d.rest += " Unchanged code gets only a first look; -measure-identical measures it in full."
	}
	return d
}

// The kinds of PASS that a digest only counts.
const (
	faster           = "faster"
	perhapsFaster    = "perhaps faster"
	fewerAllocations = "with less allocation"
	noClearChange    = "about as fast"
	unchangedCode    = "with unchanged code"
)

// passKind returns "" unless the benchmark passes and none of its figures needs a reviewer's attention.
func (o outcome) passKind(threshold float64) string {
	switch {
	case o.Verdict != Pass:
		return ""
	case o.Identical:
		return unchangedCode
	case o.slowdown() >= threshold, slices.ContainsFunc(o.Exact, func(e Exact) bool { return e.Grew }),
		len(o.movedMetrics(threshold)) > 0:
		return ""
	case o.slowdown() <= -threshold && o.Interval != nil && o.Interval[1] < 0:
		return faster
	case o.slowdown() <= -threshold:
		return perhapsFaster
	case slices.ContainsFunc(o.Exact, func(e Exact) bool { return e.Shrank }):
		return fewerAllocations
	}
	return noClearChange
}

// movedMetrics describes the custom metrics that do not pass, and those without a direction that have changed much.
func (b *Report) movedMetrics(threshold float64) (moved []string) {
	for _, m := range b.Metrics {
		changed := m.Verdict == Undecided && m.A != nil && m.B == nil
		if m.Verdict == Undecided && m.A != nil && m.B != nil {
			want := *m.A
			if m.Unit == "MB/s" { // package testing derives it from the time
				want /= 1 + b.slowdown()
			}
			changed = math.Abs(*m.B-want) > 2*threshold*math.Abs(want)
		}
		if changed || m.Verdict != Undecided && m.Verdict != Pass {
			moved = append(moved, m.String())
		}
	}
	return moved
}

// warnings are the limits of one benchmark's verdict, except those that a note of the run covers.
func (b *Report) warnings() []string {
	if b.Identical {
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(b.Notes), func(note string) bool { return slices.Contains(b.minor, note) })
	if b.Long.Status == LongUnchecked && b.Long.Why != noTimeForLong {
		all = append(all, "short samples only: "+b.Long.Why)
	}
	return all
}

func labels(of []outcome, most int) string {
	var names []string
	for _, o := range of {
		names = append(names, o.label)
	}
	return format.First(names, most)
}

func (m *remark) String() string {
	if m.verdict == Undecided {
		return labels(m.of, mostNamed) + ": " + m.text
	}
	return fmt.Sprintf("%s (%s): %s", labels(m.of, mostNamed), m.verdict, m.text)
}
