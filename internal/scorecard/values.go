package scorecard

import (
	"fmt"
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

// sweptKeys returns the parameters of which the user's workloads of the store have several values.
func (c *Card) sweptKeys() []string {
	if !c.ownMix || c.choice.leader() == nil || len(only(c.Lines, c.inStore)) < 2 {
		return nil
	}
	return strings.FieldsFunc(c.facts.Swept, func(r rune) bool { return r == ',' })
}

func (c *Card) inStore(l *Line) bool { return l.Objection() == "" && l.rates[Store] != nil }

// sweepVerdicts replaces the headline of a run that sweeps some parameters.
func (c *Card) sweepVerdicts(keys []string) string {
	named := func(part *result.Run, rows []result.Row) { part.Rows = rows }
	text := "Choose by the value of " + format.List(keys, "and") + c.condition + ". " +
		c.verdicts(c.run.Rows, keys, named)
	if slices.Contains(keys, oltp.WorkKey) {
		text += " " + CPULimit(c.run)
	}
	return text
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
		CPULimit(c.run))
}

// CPULimit qualifies a curve over the parameter work. With more CPUs, a lock can limit longer transactions too.
func CPULimit(r *result.Run) string {
	return "This curve holds for " + format.Plural(rank.CPUs(r), "CPU") + "."
}

// verdicts ranks the rows of each value of the keys. put gives a run these rows.
func (c *Card) verdicts(all []result.Row, keys []string, put func(*result.Run, []result.Row)) string {
	var labels, sentences []string
	rows := map[string][]result.Row{}
	for _, row := range all {
		if label := labelOf(&row, keys); label != "" {
			labels, rows[label] = addOnce(labels, label), append(rows[label], row)
		}
	}
	var previous *Line
	for _, label := range labels {
		part := *c.run
		part.Stages = result.Stages{
			Checks: part.Checks, Endurance: part.Endurance, RanksByStore: true, Facts: part.Facts,
		}
		put(&part, rows[label])
		at := Ranking(&part, names(only(c.Lines, func(l *Line) bool { return l.Failed }))).adoptable()
		var verdict string
		verdict, previous = at.verdictOver(previous)
		sentences = append(sentences, "At "+label+", "+verdict+".")
	}
	return strings.Join(sentences, " ")
}

// labelOf returns the values of the keys in a row of the store, as in "work=20us". For other rows it returns "".
func labelOf(row *result.Row, keys []string) string {
	name, specs := completeCase(row)
	if specs == nil {
		return ""
	}
	var parts []string
	for _, key := range keys {
		_, value := parameter.Cut(name, key)
		parts = append(parts, key+"="+value)
	}
	return strings.Join(parts, "/")
}

// verdictOver returns the choice in one clause, and the variant over which it gives the gain. That is the user's
// engine if the choice replaces it, and otherwise the baseline. The clause does not name the previous one again.
func (c *Card) verdictOver(previous *Line) (clause string, base *Line) {
	ch, leader := c.choice, c.choice.leader()
	if leader == nil || !leader.hasFigure() {
		return "no variant can be ranked", previous
	}
	base = c.Line(c.Baseline)
	replaced := func(l *Line) bool { return l != leader && l.isUsersEngine() && l.hasFigure() }
	if i := slices.IndexFunc(c.Lines, replaced); i >= 0 {
		base = c.Lines[i]
	}
	if base == leader && len(ch.ranked) > 1 {
		base = c.rival()
	}
	ratio := leader.Over(base, Store)
	if base == leader || ratio.N == 0 {
		return "only " + leader.Variant + " is left", previous
	}
	gain := summary.Factor(ratio.Median) + "×"
	if previous == nil || previous.Variant != base.Variant {
		gain += " the throughput of " + base.Variant
	}
	if !ratio.Short() {
		gain += " (" + summary.Factor(ratio.Lo) + " to " + summary.Factor(ratio.Hi) + ")"
	}
	chosen := names(only(ch.chosen, func(l *Line) bool { return l != base }))
	switch {
	case ch.outcome == fewSamples:
		return fmt.Sprintf("%s leads in too few samples, with %s", leader.Variant, gain), base
	case ratio.Lo <= 1+rank.Margin && ratio.Hi >= 1:
		return fmt.Sprintf("%s has no clear lead, with %s", leader.Variant, gain), base
	case len(chosen) > 1:
		return fmt.Sprintf("choose %s; the first has %s", format.List(chosen, "or"), gain), base
	}
	return fmt.Sprintf("choose %s, with %s", leader.Variant, gain), base
}
