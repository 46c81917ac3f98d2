package scaling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
)

// Answer is the first sentence of a prediction.
func Answer(m Machine) string {
	return format.Line("Predicted " + Conditions(m) + ": " + Finding(m) + ".")
}

// Finding says how far each curve of m scales. If all are settings of one design, it compares them instead.
func Finding(m Machine) string { return cmp.Or(comparison(m), outcomes(m)) }

// Conditions names the workload and the machine, as in "at 20 µs with 256 idle transactions on graviton2".
func Conditions(m Machine) string {
	c := m.Curves[0]
	if c.Work == 0 {
		return "for " + c.Workload + " on " + m.Machine.Name
	}
	x, unit := format.Duration(float64(c.Work))
	_, text := parameter.Cut(c.Workload, "active")
	idle := ""
	if n, _ := parameter.Number(text); n > 0 {
		idle = " with " + format.Plural(int(n), "idle transaction")
	}
	return fmt.Sprintf("at %.4g %s%s on %s", x, unit, idle, m.Machine.Name)
}

// comparison relates the fastest to the slowest setting of one design, among those that reach the most cores. It
// returns "" for several designs, or if no two curves get that far. It ranks no settings whose error bands overlap.
func comparison(m Machine) string {
	cores := evidence.Longest(m.Curves).Last().Cores
	ends := slices.DeleteFunc(slices.Clone(m.Curves), func(c evidence.Curve) bool { return c.Last().Cores < cores })
	design := parameter.Base(m.Curves[0].Variant)
	if len(ends) < 2 || slices.ContainsFunc(m.Variants(), func(v string) bool { return parameter.Base(v) != design }) {
		return ""
	}
	byRate := func(a, b evidence.Curve) int { return cmp.Compare(b.Last().Rate, a.Last().Rate) }
	slices.SortStableFunc(ends, byRate)
	best, worst := ends[0], ends[len(ends)-1]
	remark := doubt(best.Last(), worst.Last())
	switch {
	case best.Last().Low <= worst.Last().High:
		remark += ", but their error bands overlap"
	case best.Last().Low <= ends[1].Last().High:
		remark += ", and its error band overlaps that of " + ends[1].Variant
	}
	reaches := func(v string) bool {
		return slices.ContainsFunc(ends, func(c evidence.Curve) bool { return c.Variant == v })
	}
	if short := slices.DeleteFunc(m.Variants(), reaches); len(short) > 0 {
		remark += "; there is no such figure for " + format.List(short, "or")
	}
	return "with " + format.Plural(cores, "core") + ", " + best.Variant + " has " +
		format.Significant(best.Last().Rate/worst.Last().Rate, 2) + "× the throughput of " + worst.Variant + remark
}

// outcomes joins the variants that scale alike.
func outcomes(m Machine) string {
	var clauses []string
	for i, c := range m.Curves {
		alike := func(other evidence.Curve) bool { return m.outcome(other, "") == m.outcome(c, "") }
		if slices.IndexFunc(m.Curves, alike) < i {
			continue
		}
		var names []string
		for _, other := range m.Curves {
			if alike(other) {
				names = append(names, other.Variant)
			}
		}
		s := ""
		if len(names) == 1 {
			s = "s"
		}
		clauses = append(clauses, format.List(names, "and")+" "+m.outcome(c, s))
	}
	var none []string
	for _, w := range m.Withheld {
		hasCurve := func(c evidence.Curve) bool { return c.Variant == w.Variant && c.Workload == w.Workload }
		if w.Workload == m.Curves[0].Workload && !slices.ContainsFunc(m.Prediction.Curves, hasCurve) {
			none = append(none, w.Variant)
		}
	}
	if none != nil {
		clauses = append(clauses, "there is no figure for "+format.List(none, "or"))
	}
	return strings.Join(clauses, "; ")
}

// outcome completes a sentence about the variant of c. s ends the verb.
func (m Machine) outcome(c evidence.Curve, s string) string {
	first, last, at := c.Points[0], c.Last(), stop(c.Points)
	cores := func(p evidence.Point) string { return format.Plural(p.Cores, "core") }
	switch {
	case c.Remark() != "":
		return "get" + s + " only hypothetical figures"
	case at >= 0 && keepsPace(first, c.Points[at]):
		p, next, between := c.Points[at], c.Points[at+1], ""
		if next.Cores > 2*p.Cores { // it may stop anywhere in such a step
			p, between = next, fmt.Sprint(p.Cores, " to ")
		}
		return "stop" + s + " scaling at " + between + cores(p) + doubt(c.Points[at], next)
	case !keepsPace(first, last):
		peak := slices.MaxFunc(c.Points, func(a, b evidence.Point) int { return cmp.Compare(a.Rate, b.Rate) })
		if peak.Cores > first.Cores && keepsPace(first, peak) {
			return "peak" + s + " at " + cores(peak) + doubt(peak, last)
		}
		return "gain" + s + " only " + format.Significant(peak.Rate/first.Rate, 2) + "× from " +
			fmt.Sprint(first.Cores, " to ") + cores(peak) + doubt(first, peak)
	case m.endsEarly(c.Variant):
		return "get" + s + " no figure beyond " + cores(last)
	case len(c.Points) == 1:
		return "get" + s + " a single figure, for " + cores(last)
	}
	return "scale" + s + " to " + cores(last) + doubt(first, last)
}

// doubt marks a claim that rests on a figure which did not settle.
func doubt(a, b evidence.Point) string {
	if a.Unsteady || b.Unsteady {
		return " (unsteady)"
	}
	return ""
}

// Scope has the sentences that belong to each [Answer].
const Scope = "A design stops scaling where no further cores give 1.5× the throughput. " + UpperLimit

// UpperLimit is the part of [Scope] that a slide has too.
const UpperLimit = "The rest of your engine is assumed to scale perfectly, so any gain is an upper limit."
