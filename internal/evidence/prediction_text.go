package evidence

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
)

// Millions divides a rate by one million and formats it with three significant digits.
func Millions(rate float64) string { return format.Significant(rate/1e6, 3) }

// Describe names the simulated machine and explains the error band, in a few sentences.
func (p *Prediction) Describe() string {
	size := format.Plural(p.Machine.Cores(), "core")
	if most := p.Machine.Validated.Cores; most > 0 && most < p.Machine.Cores() {
		size += fmt.Sprintf("; no measurement validates the model above %d, so the curves end there", most)
	}
	return fmt.Sprintf("Simulated machine: %s, %s. %s Each figure is the median over %s. Its error band is the range over the seeds, widened %v× to allow for the model's error.",
		p.Machine.Name, size, p.Machine.Basis, format.Plural(p.Seeds, "seed"), p.Machine.Band)
}

// Remark returns " (hypothetical)" for the name of a curve that the machine cannot run, and else "".
func (c Curve) Remark() string {
	if c.Hypothetical {
		return " (hypothetical)"
	}
	return ""
}

// Gaps says which curves of a workload have no figures, and why, in a sentence for each reason.
func (p *Prediction) Gaps(workload string) (sentences []string) {
	of := slices.DeleteFunc(slices.Clone(p.Withheld), func(w Withheld) bool { return w.Workload != workload })
	for _, sameReason := range groupBy(of, func(w Withheld) string { return w.Reason }) {
		var parts []string
		for _, group := range groupBy(sameReason, func(w Withheld) string { return strconv.Itoa(w.From) }) {
			var names []string
			for _, w := range group {
				names = append(names, w.Variant)
			}
			parts = append(parts, fmt.Sprintf("for %s from %d cores", format.List(names, "and"), group[0].From))
		}
		sentences = append(sentences, format.Line(fmt.Sprintf("No figure %s: %s.", strings.Join(parts, ", nor "), sameReason[0].Reason)))
	}
	return sentences
}

// Mark returns "?" if p is unsteady, and else "".
func (p Point) Mark() string {
	if p.Unsteady {
		return "?"
	}
	return ""
}

// LimitCells describes the cache line that limits the throughput of p, as three table cells: the
// field that is on the line, the line's transfers between cores per operation, and the share of
// time that cores wait for it. If no line limits throughput, the cells are "none", "-" and "-".
func (p Point) LimitCells() (field, transfers, waiting string) {
	l := p.Limit()
	if l == nil {
		return "none", "-", "-"
	}
	return format.Line(l.Field), format.Significant(l.Transfers, 2), fmt.Sprintf("%.0f %%", 100*l.Waiting)
}

// PredictionCaveats returns the limitations of the prediction in f, one sentence each.
func (f *File) PredictionCaveats() (sentences []string) {
	p := f.Prediction
	for _, x := range p.Failures {
		sentences = append(sentences, fmt.Sprintf("FAILED: %s on %s with %s: %s.", x.Variant, x.Workload, format.Plural(x.Threads, "core")+" and "+x.Row, format.Line(x.Error)))
	}
	for _, group := range groupBy(p.Withheld, func(w Withheld) string { return w.Workload }) {
		if name := group[0].Workload; !slices.ContainsFunc(p.Curves, func(c Curve) bool { return c.Workload == name }) {
			sentences = append(sentences, name+" has no curve. "+strings.Join(p.Gaps(name), " "))
		}
	}
	var all []Curve
	for _, on := range slices.Concat([]*Prediction{p}, p.Others) {
		all = append(all, on.Curves...)
		for _, curves := range groupBy(on.Curves, func(c Curve) string { return c.Variant }) {
			if slices.ContainsFunc(curves, Curve.hypothetical) {
				sentences = append(sentences, fmt.Sprintf("%s is hypothetical, and is not ranked: %s has no time stamp counter that it can use, so there it would run on the logical clock.", curves[0].Variant, on.Machine.Name))
			}
		}
	}
	var only []string
	for _, x := range p.Skipped {
		if x.Lacks != format.PlainCalls {
			sentences = append(sentences, fmt.Sprintf("Skipped: %s on %s, which needs %s.", x.Variant, x.Workload, x.Lacks))
		} else if !slices.Contains(only, x.Variant) {
			only = append(only, x.Variant)
		}
	}
	if len(only) > 0 {
		sentences = append(sentences, "Skipped for "+format.List(only, "and")+": the workloads with plain calls, which need "+format.PlainCalls+".")
	}
	if slices.ContainsFunc(all, func(c Curve) bool { return slices.ContainsFunc(c.Points, func(pt Point) bool { return pt.Unsteady }) }) {
		sentences = append(sentences, "? marks a figure that did not settle: it drifted, differed between seeds or ran out of memory; raise -length.")
	}
	variants := p.Variants()
	for _, v := range variants {
		if packages := f.Designs.Of(v).Uninstrumented; packages != "" {
			sentences = append(sentences, fmt.Sprintf("%s is predicted too fast: the simulation does not count the work and memory accesses of %s.", v, packages))
		}
	}
	sentences = append(sentences, f.Designs.ModelNote(variants)...)
	return append(sentences, "Not modelled: the Go GC, memory bandwidth, cache capacity, SMT and preemption. Each core has one goroutine. "+
		"xbench predict -validate prints the model's errors, and the targets that it misses.")
}

// Sentence describes x in one sentence. It calls name to format each variant's name.
func (x Crossover) Sentence(name func(string) string) string {
	if len(x.Ended) > 0 {
		x.Ended = nil
		return "Among the curves that do not end early, " + x.Sentence(name)
	}
	if len(x.Tied) > 0 {
		names := []string{name(x.Variant)}
		for _, v := range x.Tied {
			names = append(names, name(v))
		}
		return format.List(names, "and") + " are predicted to tie for fastest with the most cores."
	}
	text := fmt.Sprintf("%s is predicted to be fastest at every core count", name(x.Variant))
	if x.Overtook != "" {
		text = fmt.Sprintf("%s is predicted to overtake %s at %d cores", name(x.Variant), name(x.Overtook), x.From)
	}
	if x.Clear == 0 {
		return text + ", but its error band overlaps another variant's."
	}
	return fmt.Sprintf("%s; from %s on, its lead exceeds the error bands.", text, format.Plural(x.Clear, "core"))
}
