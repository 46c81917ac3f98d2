package experiment

import (
	"cmp"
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

// An outcome is the entry of one benchmark or [Gap] in a report.
type outcome struct {
	Report
	qualifier string // follows an ambiguous name: "x-2" on one CPU prints like "x" on two
	label     string // its name in a sentence, with the package only if another one has the name too
	gap       string // the name of the gap, or ""
}

func (o outcome) name() string { return cmp.Or(o.gap, o.Benchmark.String()+o.qualifier) }

// outcomes lists every benchmark once, in run order, and then the gaps.
func (r *Result) outcomes() []outcome {
	var all []outcome
	uses, anywhere := map[string]int{}, map[string]int{}
	add := func(b Report) {
		all = append(all, outcome{Report: b})
		uses[b.ID()]++
		anywhere[b.Benchmark.String()]++
	}
	for _, b := range r.Benchmarks {
		b.Verdict = cmp.Or(b.Verdict, Inconclusive)
		if b.Accepted {
			b.Verdict, b.Reason = outcomeAccepted, string(b.Verdict)+": "+b.Reason
		}
		add(b)
	}
	for _, b := range r.Unmeasured {
		add(Report{Benchmark: b, Verdict: outcomeUnmeasured, Reason: "no time was left for more than a first look"})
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
		if o.label = o.name(); o.Bench == "" || anywhere[o.Benchmark.String()] > uses[o.ID()] {
			o.label = o.Package + "." + o.label
		}
	}
	for _, g := range r.Gaps {
		all = append(all, g.outcome())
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
		return cmp.Compare(b.slowdown()+b.glance, a.slowdown()+a.glance)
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
		return "unchanged code; the times are of one brief sample"
	}
	if b.Identical {
		return "identical binaries; the times are of one brief sample"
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

func (b *Report) measured() bool { return b.First.N > 0 }
