package experiment

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// lead returns the first line of a report for people: the verdict and the worst finding. It takes ordered outcomes.
func (r *Result) lead(all []outcome) string {
	by := map[Verdict][]outcome{}
	for _, o := range all {
		by[o.Verdict] = append(by[o.Verdict], o)
	}
	var parts []string
	loaded := slices.DeleteFunc(slices.Clone(by[Inconclusive]), func(o outcome) bool {
		return !o.turns && o.Dropped <= o.First.N+o.Confirmed.N
	})
	worst := by[r.Verdict]
	if r.Verdict == Inconclusive && 2*len(loaded) > len(worst) && !worst[0].measured() && worst[0].glance == 0 {
		worst = loaded // more time would not help the others either
	}
	switch {
	case r.Verdict == Pass:
		parts = r.passed(worst)
	case len(worst) == 0 && r.Verdict == Error:
		parts = []string{"every benchmark is skipped at run time"}
	case len(worst) == 0 && len(r.Unmeasured) == 0:
		parts = []string{"benchmarks were removed, and none was compared"}
	case len(worst) == 0:
		parts = []string{"no benchmark was measured in full"}
	case worst[0].gap != "":
		parts = []string{"a part of the change is not measured: " + worst[0].Reason}
	case worst[0].glance > 2*r.Rule.Threshold:
		parts = []string{fmt.Sprintf("a regression is not ruled out: %s measured %s in a first look",
			worst[0].label, percentOrFactor(worst[0].glance))}
	case r.Verdict == Error:
		parts = []string{worst[0].label + " could not be compared: " + worst[0].briefCause()}
	case r.Verdict == Inconclusive &&
		(worst[0].turns || worst[0].Interval == nil || worst[0].Interval[1] < 2*r.Rule.Threshold):
		// Its times do not show why it is undecided.
		parts = []string{"a regression of " + worst[0].label + " is not ruled out: " + worst[0].briefCause()}
		loaded = slices.DeleteFunc(loaded, func(o outcome) bool { return o.Benchmark == worst[0].Benchmark })
	default:
		parts = []string{r.sentence(worst[0])}
	}
	if more := len(by[r.Verdict]) - 1; more > 0 && r.Verdict != Pass {
		parts = append(parts, fmt.Sprintf("%d more with this verdict", more))
	}
	if len(loaded) > 0 && r.Verdict == Inconclusive {
		parts = append(parts, "external load affected most samples of "+labels(loaded, 3))
	}
	if accepted := by[outcomeAccepted]; len(accepted) > 0 {
		text := "-accept allows " + labels(accepted, 3)
		if o := accepted[0]; r.Verdict == Pass && o.measured() { // it is the main finding
			parts = slices.Insert(parts, 0, r.sentence(o)+", but "+text)
		} else {
			parts = append(parts, text)
		}
	}
	if left := by[outcomeUnmeasured]; len(left) > 0 {
		parts = append(parts, labels(left, 3)+" got only a first look")
	}
	return string(r.Verdict) + ": " + strings.Join(parts, "; ")
}

// longestCause is the most characters of a cause in the first line. Its remark has all of them.
const longestCause = 100

func (b *Report) briefCause() string {
	return format.Abridge(strings.Join(causesOf(b.Reason, b.causes), "; "), longestCause)
}

// passed says what a PASS covers.
func (r *Result) passed(all []outcome) (parts []string) {
	measured := slices.DeleteFunc(slices.Clone(all), func(o outcome) bool { return o.Identical })
	if len(measured) > 0 {
		parts = append(parts, fmt.Sprintf("no slowdown of %s %% or more against %s in %s",
			format.Significant(200*r.Rule.Threshold, 3), r.baseName(), format.Plural(len(measured), "benchmark")))
	}
	if n := len(all) - len(measured); n > 0 {
		parts = append(parts, "the code of "+format.Plural(n, "benchmark")+" is unchanged")
	}
	if len(all) == 0 && len(r.Benchmarks) == 0 {
		parts = append(parts, "no benchmark was compared")
	}
	return parts
}

// sentence says how a benchmark has changed, and where.
func (r *Result) sentence(o outcome) string {
	t, _, _, _ := o.deciding()
	var grown []string
	for _, e := range o.Exact {
		if e.Grew {
			grown = append(grown, e.String())
		}
	}
	moved := o.movedMetrics(r.Rule.Threshold)
	worse := slices.ContainsFunc(o.Metrics, func(m Metric) bool { return m.Verdict == Fail })
	allocates := slices.ContainsFunc(o.Exact, Exact.fails)
	switch {
	case o.Verdict != Fail && t.N == 0:
		return fmt.Sprintf("%s has no valid time (%s)", o.label, strings.Join(slices.Concat(grown, moved), ", "))
	case o.Verdict != Fail:
		figures := slices.Concat([]string{o.times()}, grown, moved)
		text := fmt.Sprintf("%s measured %s (%s)", o.label, percentOrFactor(t.Slowdown), strings.Join(figures, ", "))
		if o.Verdict == Inconclusive {
			text = "a regression is not ruled out: " + text
		}
		return text
	}
	var changes []string
	if !allocates && !worse || o.slower(r.Rule.Threshold) {
		by := format.Fixed(100*t.Slowdown, 0) + " %"
		if t.Slowdown >= 0.995 {
			by = format.Fixed(1+t.Slowdown, 1) + "×"
		}
		changes = append(changes, fmt.Sprintf("is %s slower (%s)", by, o.times()))
	}
	if allocates {
		changes = append(changes, "allocates more ("+strings.Join(grown, ", ")+")")
	}
	if worse {
		changes = append(changes, "is worse ("+strings.Join(moved, ", ")+")")
	}
	return o.label + " " + format.List(changes, "and") + o.place()
}

// slower reports whether the blocks show a slowdown beyond chance, or one of over twofold in each block.
func (b *Report) slower(threshold float64) bool {
	t, _, _, _ := b.deciding()
	gross := t.N >= grossBlocks && b.Interval != nil && b.Interval[0] > 1
	return t.Slowdown >= threshold && t.ForFail >= sufficient || gross
}

// times writes those of both sides, as in "1.46 → 3.00 µs". The second follows from the slowdown, because the ratio of
// two medians differs from that when the machine's speed varies.
func (b *Report) times() string {
	t, nanos, _, _ := b.deciding()
	was, from := format.Duration(nanos[A])
	is, to := format.Duration(nanos[A] * (1 + t.Slowdown))
	before := format.Fixed(was, 2)
	if from != to {
		before += " " + from
	}
	return before + " → " + format.Fixed(is, 2) + " " + to
}
