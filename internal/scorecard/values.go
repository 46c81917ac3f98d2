package scorecard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xidlab/harness/result"
	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
	"xidlab/internal/parameter"
	"xidlab/internal/rank"
)

// A mean over the values of a parameter describes no engine. So each value gets a ranking of its own.

// Swept reports whether the user's workloads of the store have several values of a parameter. The card then shows no
// figure for [Store].
func (c *Card) Swept() bool {
	inStore := func(l *Line) bool { return l.Objection() == "" && l.rates[Store] != nil }
	return c.facts.Swept != "" && c.ownMix && !c.run.Partial && len(only(c.Lines, inStore)) > 1
}

// rankValues returns a card for each value of the sweep, or else for each point of the curve over work.
func (c *Card) rankValues() (cards []*Card) {
	all, keys, facts := c.run.Work, []string{oltp.WorkKey}, c.facts
	if c.Swept() {
		all, keys = c.run.Rows, strings.Split(c.facts.Swept, ",")
	}
	facts.Swept = ""
	labels, rows := byValue(all, keys)
	for _, label := range labels {
		part := *c.run
		part.Stages = result.Stages{Checks: part.Checks, Endurance: part.Endurance, Choices: part.Choices,
			Busy: part.Busy, Unpinned: part.Unpinned && c.Swept(), RanksByStore: true, Facts: &facts}
		if part.Rows, part.Store = nil, rows[label]; c.Swept() {
			part.Rows, part.Store = rows[label], nil
		}
		failed := names(only(c.Lines, func(l *Line) bool { return l.Failed }))
		cards = append(cards, ranking(&part, failed, label, c.record).adoptable())
	}
	return cards
}

// sweepOpening replaces the headline of a sweep.
func (c *Card) sweepOpening() string {
	if held := c.focus(); held != nil {
		return held.headline()
	}
	text := "Choose by the value of " + format.List(strings.Split(c.facts.Swept, ","), "and")
	if c.condition != "" {
		text += ", among the designs for rows with commit timestamps and no xids"
	}
	return text + " (measured on " + c.cpus(c.cases[Store]) + ")."
}

// verdicts returns a sentence for each value.
func (c *Card) verdicts() (list []string) {
	for _, part := range c.values() {
		list = append(list, "At "+part.at+", "+part.verdictOver(part.Line(c.Baseline))+".")
	}
	return list
}

// typicalWork is the point of the curve that the headline quotes. A short transaction of Badger takes so long.
const typicalWork = 20 * time.Microsecond

// withWork returns the speed-up of l at that point. Its N is 0 if the curve lacks l or the baseline.
func (c *Card) withWork(l *Line) Speedup {
	for _, p := range c.curveOf(l) {
		if ns, _ := parameter.Number(p.Value); ns == float64(typicalWork) {
			return p.OverBaseline
		}
	}
	return Speedup{}
}

// curveOf returns the speed-ups of l at each value of work.
func (c *Card) curveOf(l *Line) (points []Point) {
	if c.Swept() {
		return nil
	}
	for _, part := range c.values() {
		if s := part.speedup(part.Line(l.Variant)); s.N > 0 && part.Baseline == c.Baseline {
			value, _ := part.cases[Store][0].Row.Param(oltp.WorkKey)
			p := Point{Variant: l.Variant, Line: l.Variant, Value: cmp.Or(value, "0"), OverBaseline: s}
			points = append(points, p)
		}
	}
	return points
}

const mostCurves = 4 // more lines would hide each other

// Curve returns the speed-ups that the headline quotes at each value of work, and the cases whose mean they are. The
// choice and the user's designs come first. The sweep has no points if the run has no such curve.
func (c *Card) Curve() (w Sweep, cases string) {
	standings := c.Standings()
	unmarked := func(s Standing) bool { return !s.Marked }
	marked := slices.DeleteFunc(slices.Clone(standings), unmarked)
	lines := 0
	for _, s := range append(marked, slices.DeleteFunc(standings, func(s Standing) bool { return s.Marked })...) {
		if points := c.curveOf(s.Line); s.Variant != c.Baseline && len(points) > 0 && lines < mostCurves {
			w.Points, lines = append(w.Points, points...), lines+1
		}
	}
	if lines == 0 {
		return Sweep{}, ""
	}
	first := c.values()[0].cases[Store]
	w.Key, w.Baseline, w.Row = oltp.WorkKey, c.Baseline, first[len(first)-1].Row
	for _, row := range c.run.Work {
		percent, _ := row.Metric("write-conflicts-percent")
		w.Conflicts = max(w.Conflicts, percent)
	}
	return w, w.Row.Workload + " on " + threadsOf(first, "worker")
}

func mostThreads(cases []rank.Case) (most int) {
	for _, b := range cases {
		most = max(most, b.Row.Threads)
	}
	return most
}

// busyCPUs returns how many CPUs so many threads could use in r.
func busyCPUs(r *result.Run, threads int) int { return min(threads, cmp.Or(rank.CPUs(r), threads)) }

// CPULimit qualifies a curve over work on at most so many threads. With more CPUs, a lock can limit longer
// transactions too.
func CPULimit(r *result.Run, threads int) string {
	return "This curve holds for " + format.Plural(busyCPUs(r, threads), "CPU") + "."
}

// times words a speed-up with its interval, as in "1.20× (±5%)".
func (s Speedup) times() string {
	var remarks []string
	if !s.Short() {
		remarks = append(remarks, format.PlusMinus(s.Spread()))
	}
	if s.Unreliable {
		remarks = append(remarks, "unreliable")
	}
	if remarks == nil {
		return summary.Factor(s.Median) + "×"
	}
	return summary.Factor(s.Median) + "× (" + strings.Join(remarks, ", ") + ")"
}

// byValue groups the rows of the store by their values of the keys, under labels such as "work=20us". If the values
// do not all have the same workloads, each workload is a group under its own name.
func byValue(all []result.Row, keys []string) (labels []string, rows map[string][]result.Row) {
	var workloads []string
	rows, named := map[string][]result.Row{}, map[string][]result.Row{}
	rests := map[string]map[string]bool{}
	for _, row := range all {
		rest, specs := completeCase(&row)
		if specs == nil || len(row.Slices) == 0 {
			continue
		}
		parts := slices.Clone(keys)
		for i, key := range keys {
			var value string
			rest, value = parameter.Cut(rest, key)
			parts[i] += "=" + value
		}
		label := strings.Join(parts, "/")
		if rests[label] == nil {
			labels, rests[label] = append(labels, label), map[string]bool{}
		}
		rows[label], rests[label][rest] = append(rows[label], row), true
		workloads, named[row.FullName()] = addOnce(workloads, row.FullName()), append(named[row.FullName()], row)
	}
	if slices.ContainsFunc(labels, func(label string) bool { return !maps.Equal(rests[label], rests[labels[0]]) }) {
		return workloads, named
	}
	return labels, rows
}

// verdictOver returns the choice in one clause, with the gain of the best other variant over base.
func (c *Card) verdictOver(base *Line) string {
	others := only(c.rivals(), func(l *Line) bool { return l != base && l.rates[Store] != nil })
	ch := c.choose(others)
	best := ch.leader()
	if best == nil || base == nil || best.Over(base, Store).N == 0 {
		return "no two variants can be compared"
	}
	ratio := best.Over(base, Store)
	gain := Speedup{ratio, best.Speedups[Store].Unreliable}.times() + " the throughput of " + base.Variant
	if own := c.usersLine(); own != nil && own != best && best.Over(own, Store).N > 0 {
		gain += ", and " + Speedup{Summary: best.Over(own, Store)}.times() + " that of " + own.Variant
	}
	if other := c.bestWithXids(); c.condition != "" && other != nil && other != base && other.Over(base, Store).N > 0 {
		gain += "; " + other.Variant + " has " + summary.Factor(other.Over(base, Store).Median) + "×"
	}
	competes := base.Objection() == "" && slices.Contains(c.rivals(), base)
	switch {
	case ch.outcome == fewSamples, ratio.Short():
		return fmt.Sprintf("%s has %s, in too few samples for a choice", best.Variant, gain)
	case competes && ratio.Hi*(1+rank.Margin) < 1:
		return fmt.Sprintf("choose %s, since %s has only %s", base.Variant, best.Variant, gain)
	case competes && ratio.Lo <= 1+rank.Margin:
		return fmt.Sprintf("%s has no clear lead, with %s", best.Variant, gain)
	case len(ch.chosen) > 1:
		return fmt.Sprintf("choose %s; the first has %s", ch.alternatives(), gain)
	}
	return fmt.Sprintf("choose %s, with %s", best.Variant, gain)
}
