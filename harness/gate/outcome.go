package gate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// What reports show in place of a verdict for benchmarks that were not compared.
const (
	outcomeNew     Verdict = "new"
	outcomeRemoved Verdict = "removed"
	outcomeSkipped Verdict = "skipped"

	outcomeUnmeasured Verdict = "unmeasured"
)

// outcomeAccepted replaces a verdict that does not count.
const outcomeAccepted Verdict = "accepted"

// An outcome is one benchmark's entry in a report.
type outcome struct {
	Report
	qualifier string // follows an ambiguous name: "x-2" on one CPU prints like "x" on two
}

func (o outcome) name() string { return o.Benchmark.String() + o.qualifier }

// outcomes lists every benchmark once, in run order.
func (r *Result) outcomes() []outcome {
	var all []outcome
	uses := map[string]int{}
	add := func(b Report) {
		all = append(all, outcome{Report: b})
		uses[b.ID()]++
	}
	for _, b := range r.Benchmarks {
		b.Verdict = cmp.Or(b.Verdict, Inconclusive)
		if b.Accepted {
			b.Verdict, b.Reason = outcomeAccepted, string(b.Verdict)+": "+b.Reason
		}
		add(b)
	}
	for _, b := range r.Unmeasured {
		add(Report{Benchmark: b, Verdict: outcomeUnmeasured, Reason: "no time was left; a first look shows no slowdown"})
	}
	for _, b := range r.New {
		reason := "the base does not have it"
		if slices.Contains(r.Repaired, b) {
			reason = "it fails on the base, and the change repairs it"
		}
		add(Report{Benchmark: b, Verdict: outcomeNew, Reason: reason})
	}
	for _, b := range r.Removed {
		add(Report{Benchmark: b, Verdict: outcomeRemoved, Reason: "the working tree does not have it"})
	}
	for _, s := range r.Skipped {
		add(Report{Benchmark: s.Benchmark, Verdict: outcomeSkipped, Reason: s.words()})
	}
	for i := range all {
		o := &all[i]
		if uses[o.ID()] > 1 { // a sample in NewNanos could belong to either
			o.qualifier = " (" + format.Plural(o.CPUs, "CPU") + ")"
		} else if o.Verdict == outcomeNew {
			o.Nanos[B] = r.NewNanos[o.ID()]
		}
	}
	return all
}

// ordered returns the outcomes worst first: by verdict, then by slowdown. Passes keep run order.
func (r *Result) ordered() []outcome {
	rank := []Verdict{Fail, Error, Inconclusive, outcomeAccepted, outcomeUnmeasured, Pass, outcomeNew,
		outcomeRemoved, outcomeSkipped}
	all := r.outcomes()
	slices.SortStableFunc(all, func(a, b outcome) int {
		if a.Verdict != b.Verdict || a.Verdict == Pass {
			return slices.Index(rank, a.Verdict) - slices.Index(rank, b.Verdict)
		}
		return cmp.Compare(b.slowdown(), a.slowdown())
	})
	return all
}

// words say why.
func (s *Skipped) words() string {
	if s.Reason == "" {
		return "the benchmark is skipped at run time on both sides"
	}
	return "the benchmark is skipped at run time on both sides: " + s.Reason
}

// words are what there is to say about a benchmark beside its numbers.
func (b *Report) words() string {
	var parts []string
	if b.Reason != "" {
		parts = append(parts, b.Reason)
	}
	if b.Unreached {
		return "unchanged code, and a few samples agree"
	}
	if b.Identical {
		return "identical binaries, and a few samples agree"
	}
	for _, e := range b.Exact {
		switch {
		case e.Shrank:
			parts = append(parts, e.String())
		case e.Tolerated:
			parts = append(parts, e.String()+", within the tolerance")
		}
	}
	for _, m := range b.Metrics {
		if !strings.Contains(b.Reason, m.String()) {
			parts = append(parts, m.String())
		}
	}
	if b.Long.Status == LongUnchecked {
		parts = append(parts, "short samples only: "+b.Long.Why)
	}
	return strings.Join(append(parts, b.Notes...), "; ")
}

// deciding returns the figures of the time on which the verdict rests.
func (b *Report) deciding() (t Tally, nanos [2]float64, blocks, dropped int) {
	if l := b.Long; l.TimeDiffers {
		return l.Tally, l.Nanos, l.N, l.Dropped
	}
	return b.First, b.Nanos, b.First.N + b.Confirmed.N, b.Dropped
}

func (b *Report) slowdown() float64 {
	t, _, _, _ := b.deciding()
	return t.Slowdown
}

// remarkable reports whether a PASS needs a reviewer's attention.
func (b *Report) remarkable(threshold float64) bool {
	moved := func(m Metric) bool {
		return m.Verdict == Undecided && m.A != nil && (m.B == nil || math.Abs(*m.B-*m.A) > 2*threshold*math.Abs(*m.A))
	}
	tolerated := func(e Exact) bool { return e.Tolerated }
	return !b.Identical && (b.Reason != "" || len(b.Notes) > 0 || slices.ContainsFunc(b.Exact, tolerated) || slices.ContainsFunc(b.Metrics, moved))
}

// position returns the line that grew most, or else the benchmark's declaration.
func (b *Report) position() (file string, line int) {
	if p := b.Profile; p != nil && len(p.Grew) > 0 && p.Grew[0].File != "" {
		return p.Grew[0].File, p.Grew[0].Line
	}
	return b.File, b.Line
}

func (o outcome) profileHeading() string {
	return fmt.Sprintf("What grew in %s (%s), estimated from profiles:", o.name(), o.Package)
}

// lines describes a profile, which may be nil.
func (p *Profile) lines() (lines []string) {
	if p == nil {
		return nil
	}
	for _, g := range p.Grew {
		name := g.Function
		if g.Was != "" {
			name += " (was " + g.Was + ")"
		}
		line := fmt.Sprintf("%s: %s → %s %s", name, grouped(g.A), grouped(g.B), p.Unit)
		if g.Callee != "" {
			line += ", mainly in " + g.Callee
		}
		if g.Unchanged {
			line += "; its own code is unchanged"
		}
		if g.File != "" {
			line += fmt.Sprintf(" (%s:%d)", g.File, g.Line)
		}
		lines = append(lines, line)
	}
	if len(lines) == 0 {
		lines = []string{"no function beyond the sampling error; the cost may be spread out, or be time spent waiting"}
	}
	return append(lines, format.Command([]string{"go", "tool", "pprof", "-top", "-diff_base", p.Files[A], p.Files[B]}))
}
