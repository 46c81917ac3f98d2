package scorecard

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// Recommendation returns the verdict in paragraphs. The first gives the choice and its gain, and can be quoted alone.
// In a sweep, each value follows in a paragraph. Then come doubts, ties and missing features, and at last the variants
// that are ruled out and the choice's worst case.
func (c *Card) Recommendation() []string {
	c = c.adoptable()
	paragraphs := []string{c.headline(), c.besideReader()}
	about := []string{c.reliability(), c.precision(), c.features(), c.otherClass()}
	if c.Swept() {
		paragraphs = append([]string{c.sweepOpening(), c.readerCost()}, c.verdicts()...)
		about = []string{c.reliability(), c.features(), c.xidsNeeded()}
	}
	about = append(about, c.usersDesign(), c.addPipeline(), c.leftOut())
	return present(append(paragraphs, sentences(about...), sentences(c.objections(), c.worstCase(), c.addWork()))...)
}

func sentences(list ...string) string { return strings.Join(present(list...), " ") }

func present(sentences ...string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}

// usersLine returns the user's first design. It is nil if that is the baseline, or if the user has named a baseline.
func (c *Card) usersLine() *Line {
	own := only(c.Lines, func(l *Line) bool { return l.users && l.hasFigure() })
	if len(own) == 0 || c.facts.Baseline != "" || own[0].Variant == c.Baseline {
		return nil
	}
	return own[0]
}

// usersDesign compares the choice with the user's first design, unless the headline has done so.
func (c *Card) usersDesign() string {
	own := c.usersLine()
	if own == nil || c.challenger() == nil {
		return ""
	}
	hint, leader := "For the gains over your design, give -baseline "+own.Variant+".", c.choice.leader()
	switch {
	case c.Swept():
		return hint
	case leader == own, c.challenger() == own, c.against(leader, own) == "":
		return ""
	}
	return leader.Variant + " has " + c.against(leader, own) + ". " + hint
}

func (ch choice) alternatives() string { return format.List(names(ch.chosen), "or") }

// phrase completes "it has 2× the throughput".
func (c *Card) phrase(basis []Setting) string {
	switch cases := c.casesOf(basis); {
	case c.ownMix && slices.Contains(basis, Store), c.facts.Named && !c.run.Scorecard:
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
	return "The ranking leaves out " + format.List(left, "and") + "."
}

// vagueness is the width of an interval beyond which a figure is too imprecise.
const vagueness = 3 * rank.Margin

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
	tied := names(c.unfolded(only(c.Lines, func(l *Line) bool { return slices.Contains(ch.tied, l) })))
	vague := func(l *Line) bool {
		lead := ch.ranked[0].paired(l, ch.basis...)
		return max(lead.Hi, 1/lead.Lo) > 1+vagueness
	}
	switch {
	case len(tied) < 2:
		return ""
	case slices.ContainsFunc(c.unfolded(ch.tied), vague):
		return "The ranking of " + format.List(tied, "and") + " is too imprecise; raise -duration."
	}
	return format.List(tied, "and") + " tie."
}

// reliability names what else casts doubt on the choice.
func (c *Card) reliability() string {
	waited := func(s Setting) bool { return c.choice.leader().Speedups[s].Unreliable }
	if c.run.Busy {
		return "These figures are unreliable, because the machine was busy."
	} else if slices.ContainsFunc(c.choice.basis, waited) {
		return "These figures are unreliable, because threads often waited for a CPU."
	}
	return ""
}

// features says what some variants cannot do, and ranks those that can do everything.
func (c *Card) features() string {
	text := rank.MissingFeatures(c.run, names(c.Lines), true)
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
	return "Not recommended: " + format.List(list, "and") + "."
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
	lowest, against := math.Inf(1), ""
	for _, b := range cases {
		name := b.Row.FullName()
		if c.byStore(c.choice.basis) {
			name = c.storeName(b) + " on " + format.Plural(b.Row.Threads, "worker")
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
				lowest, against = r.Median, l.Variant
				sentence = fmt.Sprintf("At worst, %s has %s× the throughput of %s (%s)",
					leader.Variant, summary.Factor(lowest), l.Variant, name)
			}
		}
	}
	if sentence == "" {
		return ""
	}
	worse := "" // the details must show no lower ratio than the words
	for s := range Store {
		rival := c.BestRival(leader, s)
		if !c.byStore(c.choice.basis) || rival == nil || leader.Over(rival, s).Median >= lowest {
			continue
		}
		lowest = leader.Over(rival, s).Median
		if worse = ", and " + summary.Factor(lowest) + "× "; rival.Variant != against {
			worse += "that of " + rival.Variant + " "
		}
		worse += s.Phrase()
	}
	return sentence + worse + "."
}
