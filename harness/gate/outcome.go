package gate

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
)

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
		add(b)
	}
	for _, b := range r.New {
		add(Report{Benchmark: b, Verdict: outcomeNew, Reason: "the base does not have it"})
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
	rank := []Verdict{Fail, Error, Inconclusive, Pass, outcomeNew, outcomeRemoved, outcomeSkipped}
	all := r.outcomes()
	slices.SortStableFunc(all, func(a, b outcome) int {
		if a.Verdict != b.Verdict || a.Verdict == Pass {
			return slices.Index(rank, a.Verdict) - slices.Index(rank, b.Verdict)
		}
		return cmp.Compare(b.First.Slowdown, a.First.Slowdown)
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
	for _, e := range b.Exact {
		switch {
		case e.Shrank:
			parts = append(parts, e.String())
		case e.Tolerated:
			parts = append(parts, e.String()+", within the tolerance")
		}
	}
	return strings.Join(parts, "; ")
}
