package scorecard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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
	return c.facts.Swept != "" && c.ownMix && c.choice.leader() != nil && len(only(c.Lines, inStore)) > 1
}

// sweepVerdicts replaces the headline of such a run.
func (c *Card) sweepVerdicts() string {
	keys, among, limit := strings.Split(c.facts.Swept, ","), "", ""
	if c.condition != "" {
		among = ", among the designs for rows with commit timestamps and no xids"
	}
	if slices.Contains(keys, oltp.WorkKey) {
		limit = CPULimit(c.run, mostThreads(c.cases[Store]))
	}
	named := func(part *result.Run, rows []result.Row) { part.Rows = rows }
	opening := "Choose by the value of " + format.List(keys, "and") + among + "."
	return strings.Join(present(opening, c.verdicts(c.run.Rows, keys, named), limit), " ")
}

// curve says how the gain depends on the CPU time of a transaction, if the run has measured that.
func (c *Card) curve() string {
	m := rank.New(storeRun(c.run, c.run.Work))
	if m == nil || c.choice.leader() == nil {
		return ""
	}
	staged := func(part *result.Run, rows []result.Row) { part.Rows, part.Store = nil, rows }
	cases := m.Cases(m.Ends()...)
	return fmt.Sprintf("The gain depends on work, the CPU time of your transactions, here added to %s on %s. %s %s",
		cases[0].Row.Workload, threadsOf(cases, "worker"), c.verdicts(c.run.Work, []string{oltp.WorkKey}, staged),
		CPULimit(c.run, mostThreads(cases)))
}

func mostThreads(cases []rank.Case) (most int) {
	for _, b := range cases {
		most = max(most, b.Row.Threads)
	}
	return most
}

// CPULimit qualifies a curve over work on at most so many threads. With more CPUs, a lock can limit longer
// transactions too.
func CPULimit(r *result.Run, threads int) string {
	return "This curve holds for " + format.Plural(min(threads, cmp.Or(rank.CPUs(r), threads)), "CPU") + "."
}

// verdicts ranks the rows of each value of the keys. put gives a run these rows.
func (c *Card) verdicts(all []result.Row, keys []string, put func(*result.Run, []result.Row)) string {
	var sentences []string
	facts, base := c.facts, c.reference()
	facts.Swept = ""
	labels, rows := byValue(all, keys)
	for i, label := range labels {
		part := *c.run
		part.Stages = result.Stages{Checks: part.Checks, Endurance: part.Endurance, RanksByStore: true, Facts: &facts}
		put(&part, rows[label])
		at := Ranking(&part, names(only(c.Lines, func(l *Line) bool { return l.Failed }))).adoptable()
		sentences = append(sentences, "At "+label+", "+at.verdictOver(at.Line(base), i == 0)+".")
	}
	return strings.Join(sentences, " ")
}

// reference returns the variant over which all values give their gain. It is the first engine of the user's, if
// another design of that class could replace it, and otherwise the baseline.
func (c *Card) reference() string {
	measured := only(c.rivals(), func(l *Line) bool { return l.rates[Store] != nil })
	if i := slices.IndexFunc(measured, (*Line).isUsersEngine); i >= 0 && len(measured) > 1 {
		return measured[i].Variant
	}
	return c.Baseline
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

// verdictOver returns the choice in one clause, with the gain of the best other variant over base. Only the first
// verdict names base.
func (c *Card) verdictOver(base *Line, first bool) string {
	others := only(c.rivals(), func(l *Line) bool { return l != base && l.rates[Store] != nil })
	ch := c.choose(others)
	best := ch.leader()
	if best == nil || base == nil || best.Over(base, Store).N == 0 {
		return "no two variants can be compared"
	}
	ratio := best.Over(base, Store)
	gain := summary.Factor(ratio.Median) + "×"
	if first {
		gain += " the throughput of " + base.Variant
	}
	if !ratio.Short() {
		gain += " (" + summary.Factor(ratio.Lo) + " to " + summary.Factor(ratio.Hi) + ")"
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
