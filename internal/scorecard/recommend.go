package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// Recommendation returns up to four paragraphs. The first opens with the choice, in a sentence that can be quoted
// alone. The curve over work and the missing features follow. The last names the variants that are ruled out, or
// else the choice's worst case.
func (c *Card) Recommendation() []string {
	c = c.adoptable()
	first := []string{c.headline(), c.precision(), c.otherClass(), c.addPipeline()}
	if c.Swept() {
		first = []string{c.sweepVerdicts(), c.xidsNeeded(), c.addPipeline()}
	}
	opening := strings.Join(present(append(first, c.leftOut(), c.reliability())...), " ")
	return present(opening, c.curve(), c.features(), cmp.Or(c.objections(), c.worstCase()))
}

func present(sentences ...string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}

func (c *Card) headline() string {
	ch := c.choice
	switch ch.outcome {
	case incomplete:
		return "No recommendation: the run is incomplete; continue it with xbench run -resume."
	case noneLeft:
		return "No recommendation: no variant is left."
	case oneMeasured:
		return "No comparison: only " + c.Lines[0].Variant + " was measured."
	case oneLeft:
		if c.condition != "" {
			return "Choose " + ch.leader().Variant + c.condition + ": no other such design is left in this run."
		}
		return "Only " + ch.leader().Variant + " is left to choose."
	case nothingShared:
		return "No recommendation: no workload ran in full on every variant; -details shows what ran."
	}
	leader, rival, by, where := ch.leader(), c.rival(), c.phrase(ch.basis), ch.quoted[0].Phrase()
	if c.byMargin(ch.basis) {
		where = by
	}
	ratio := summary.Factor(c.lead(leader, rival, ch.quoted).Median) + "× the throughput of " + rival.Variant
	tie := fmt.Sprintf("tie within this run's precision, and %s has %s %s.", leader.Variant, ratio, where)
	if len(ch.basis) > len(ch.quoted) {
		ratio += " " + where
	}
	switch {
	case ch.outcome == fewSamples:
		return fmt.Sprintf("%s leads %s%s, with %s.", leader.Variant, by, c.condition, ratio)
	case ch.outcome == allTie:
		return "No winner: all variants " + tie
	case len(ch.chosen) > 1:
		return "Choose " + ch.alternatives() + c.condition + ": they " + tie
	case c.condition != "":
		return fmt.Sprintf("Choose %s%s: it has %s %s.", leader.Variant, c.condition, ratio, by)
	case slices.Contains(ch.tied, rival) && !c.hasPlainCalls(rival):
		return fmt.Sprintf("Choose %s: it has %s %s, and more features.", leader.Variant, ratio, by)
	case len(ch.tied) > 1:
		return fmt.Sprintf("Choose %s: it has %s %s.", leader.Variant, ratio, by)
	}
	return fmt.Sprintf("Choose %s: it is the fastest %s, with %s.", leader.Variant, by, ratio)
}

func (ch choice) alternatives() string { return format.List(names(ch.chosen), "or") }

// phrase completes "it is the fastest".
func (c *Card) phrase(basis []Setting) string {
	switch cases := c.casesOf(basis); {
	case c.ownMix && c.byStore(basis), c.facts.Named && !c.run.Scorecard:
		what := "on " + format.List(caseNames(cases), "and")
		if n := len(caseNames(cases)); n > 2 {
			what = "in the mean of " + format.Plural(n, "workload")
		}
		return what + " at " + threadsOf(cases, "thread")
	case slices.Equal(basis, []Setting{Store}):
		return Store.Phrase()
	case len(basis) == len(c.Columns()):
		return "in the mean of the speed-ups"
	}
	var phrases []string
	for _, s := range basis {
		phrases = append(phrases, s.Phrase())
	}
	return "when measured " + format.List(phrases, "and")
}

func (c *Card) casesOf(settings []Setting) (cases []rank.Case) {
	for _, s := range settings {
		cases = append(cases, c.cases[s]...)
	}
	return cases
}

// leftOut names the workloads that the user has asked for, and that do not count.
func (c *Card) leftOut() string {
	counted := caseNames(c.casesOf(c.choice.basis))
	left := slices.DeleteFunc(caseNames(c.named), func(name string) bool { return slices.Contains(counted, name) })
	if c.ownMix && len(c.run.Store) > 0 {
		left = append(left, "the store's default workloads")
	}
	if len(left) == 0 || len(counted) == 0 {
		return ""
	}
	return "The ranking leaves out " + format.First(left, 3) + "."
}

// precision says how far the headline's ratio can be trusted.
func (c *Card) precision() string {
	ch := c.choice
	if remedy := "leave out -quick"; ch.outcome == fewSamples {
		if c.facts.Named { // such a run takes as many samples as fit, also with -quick
			remedy = "allow a longer -duration"
		}
		return fmt.Sprintf("A ranking needs %d samples, not %d: %s, or give -slices %[1]d.", ch.needed, ch.rounds,
			remedy)
	}
	if !c.byMargin(ch.basis) {
		if len(ch.tied) > 1 && len(ch.basis) > 1 {
			return "That tie holds " + c.phrase(ch.basis) + "."
		}
		return ""
	}
	r := c.lead(ch.leader(), c.rival(), ch.basis)
	text := fmt.Sprintf("The 95 %% interval is %s to %s.", summary.Factor(r.Lo), summary.Factor(r.Hi))
	tied := format.List(names(only(c.Lines, func(l *Line) bool { return slices.Contains(ch.tied, l) })), "and")
	vague := func(l *Line) bool {
		lead := ch.ranked[0].paired(l, ch.basis...)
		return max(lead.Hi, 1/lead.Lo) > 1+3*rank.Margin
	}
	switch {
	case slices.ContainsFunc(ch.tied, vague):
		return text + " This run is too imprecise to rank " + tied + "; give a longer -duration."
	case len(ch.tied) > 1:
		return fmt.Sprintf("%s %s tie: no lead is clearly above %.0f %%.", text, tied, 100*rank.Margin)
	}
	return text
}

// reliability names what else casts doubt on the choice.
func (c *Card) reliability() string {
	var doubts []string
	leader := c.choice.leader()
	if c.run.Busy {
		doubts = append(doubts, "These figures are unreliable, because the machine was busy.")
	} else if slices.ContainsFunc(c.choice.basis, func(s Setting) bool { return leader.Speedups[s].Unreliable }) {
		doubts = append(doubts, "These figures are unreliable, because threads often waited for a CPU.")
	}
	if leader != nil && leader.Verdict() == Undecided {
		doubts = append(doubts, "The endurance of "+leader.Variant+" is undecided.")
	}
	return strings.Join(doubts, " ")
}

// features says what some variants cannot do, and ranks those that can do everything.
func (c *Card) features() string {
	text := rank.MissingFeatures(c.run, names(c.Lines))
	ch, leader := c.choose(only(c.Lines, (*Line).hasAllFeatures)), c.choice.leader()
	switch {
	case c.condition != "", c.Swept():
		return text
	case text == "", ch.leader() == nil, leader != nil && leader.Adapted, slices.Equal(ch.chosen, c.choice.chosen),
		ch.outcome == allTie && c.choice.outcome == allTie:
		return text
	case !slices.ContainsFunc(c.Lines, func(l *Line) bool { return !l.hasAllFeatures() && !l.Adapted }),
		c.byMargin(c.choice.basis) && leader.hasAllFeatures():
		return text
	case ch.outcome == fewSamples:
		return text + " Among the others, " + ch.leader().Variant + " leads."
	case ch.outcome == allTie:
		return text + " The others all tie."
	}
	return text + " If you need one of these, choose " + ch.alternatives() + "."
}

func (c *Card) objections() string {
	var list []string
	for _, l := range c.Lines {
		if o := l.Objection(); o != "" {
			list = append(list, l.Variant+" "+o)
		}
	}
	if len(list) == 0 {
		return ""
	}
	return "Not recommended: " + format.First(list, 3) + "."
}

// worstCase needs an interval for every case, because the smallest of many single ratios is mostly noise.
func (c *Card) worstCase() (sentence string) {
	leader, cases := c.choice.leader(), slices.Concat(c.cases[:]...)
	switch {
	case leader == nil, len(c.named) == 1 && len(cases) == 1, c.Swept():
		return ""
	case leader.final != nil:
		cases = c.final
	case c.byStore(c.choice.basis):
		cases = c.cases[Store]
	}
	lowest, opening := math.Inf(1), "The worst case"
	for _, b := range cases {
		name := b.Row.FullName()
		if c.byStore(c.choice.basis) {
			name, opening = c.storeName(b)+" on "+format.Plural(b.Row.Threads, "worker"), "In the store, the worst case"
		}
		for _, l := range c.rivals() {
			if l.sameDesign(leader) {
				continue
			}
			r := b.Rates(leader.Variant).Over(b.Rates(l.Variant))
			if base := b.Rates(c.Baseline); c.facts.OneRule && !c.anchored(c.choice.basis) {
				r = tabled(r, b.Rates(leader.Variant).Over(base), b.Rates(l.Variant).Over(base))
			}
			if r.N > 0 && r.Short() {
				return ""
			}
			if r.N > 0 && r.Median < lowest {
				lowest = r.Median
				sentence = fmt.Sprintf("%s of %s is %s, with %s× the throughput of %s.",
					opening, leader.Variant, name, summary.Factor(lowest), l.Variant)
			}
		}
	}
	if sentence == "" || !c.byStore(c.choice.basis) {
		return sentence
	}
	worse := "" // the table must show no lower ratio than the words
	for s := range Store {
		if rival := c.BestRival(leader, s); rival != nil && leader.Over(rival, s).Median < lowest {
			lowest = leader.Over(rival, s).Median
			worse = fmt.Sprintf(" It has %s× the throughput of %s %s.", summary.Factor(lowest), rival.Variant,
				s.Phrase())
		}
	}
	return sentence + worse
}
