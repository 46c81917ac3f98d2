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

// Recommendation returns up to three paragraphs. The first opens with the choice, in a sentence that can be quoted
// alone. The second is about the variants with only sessions. The last names the variants that are ruled out, or
// else the choice's worst case.
func (c *Card) Recommendation() []string {
	first := strings.Join(present(c.headline(), c.precision(), c.reliability()), " ")
	return present(first, c.withPlainCalls(), cmp.Or(c.objections(), c.worstCase()))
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
		return "Only " + ch.leader().Variant + " is left to choose."
	case nothingShared:
		return "No recommendation: no workload ran in full on every variant; -details shows what ran."
	}
	leader, rival, s, by := ch.leader(), ch.rival(), ch.setting(), c.phrase(ch.basis)
	factor := leader.Over(rival, s).Median
	if leader.Speedups[s].N > 0 {
		factor = leader.Speedups[s].Median / rival.Speedups[s].Median // as a reader of the table finds it
	}
	ratio := summary.Factor(factor) + "× the throughput of " + rival.Variant
	tie := fmt.Sprintf("tie within this run's precision, and %s has %s %s.", leader.Variant, ratio, s.Phrase())
	if len(ch.basis) > 1 {
		ratio += " " + s.Phrase()
	}
	switch {
	case ch.outcome == fewSamples:
		return fmt.Sprintf("%s leads %s, with %s.", leader.Variant, by, ratio)
	case ch.outcome == allTie:
		return "No winner: all variants " + tie
	case len(ch.chosen) > 1:
		return "Choose " + ch.alternatives() + ": they " + tie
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
	switch {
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

// precision says how far the headline's ratio can be trusted.
func (c *Card) precision() string {
	ch := c.choice
	if ch.outcome == fewSamples {
		return fmt.Sprintf("A ranking needs %d samples, not %d: leave out -quick, or give -slices %[1]d.",
			ch.needed, ch.rounds)
	}
	if !c.byStore(ch.basis) {
		if len(ch.tied) > 1 && len(ch.basis) > 1 {
			return "That tie holds " + c.phrase(ch.basis) + "."
		}
		return ""
	}
	r := ch.leader().Over(ch.rival(), Store)
	text := fmt.Sprintf("The 95 %% interval is %s to %s.", summary.Factor(r.Lo), summary.Factor(r.Hi))
	tied := format.List(names(only(c.Lines, func(l *Line) bool { return slices.Contains(ch.tied, l) })), "and")
	vague := func(l *Line) bool {
		lead := ch.ranked[0].paired(l, Store)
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

// withPlainCalls says what the variants with only sessions cannot do, and ranks the others without them.
func (c *Card) withPlainCalls() string {
	limited := only(c.Lines, func(l *Line) bool { return !c.hasPlainCalls(l) })
	if len(limited) == 0 {
		return ""
	}
	text, ch := rank.MissingFeatures(c.run, names(limited)), c.choose(only(c.Lines, c.hasPlainCalls))
	switch {
	case ch.leader() == nil, slices.Equal(ch.chosen, c.choice.chosen),
		ch.outcome == allTie && c.choice.outcome == allTie:
		return text
	case c.byStore(c.choice.basis) && c.hasPlainCalls(c.choice.leader()):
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
	case leader == nil:
		return ""
	case leader.final != nil:
		cases = c.final
	case c.byStore(c.choice.basis):
		cases = c.cases[Store]
	}
	lowest := math.Inf(1)
	for _, b := range cases {
		name := b.Row.FullName()
		if c.byStore(c.choice.basis) {
			name = b.Row.Workload + " on " + format.Plural(b.Row.Threads, "worker")
		}
		for _, l := range c.Lines {
			if l.sameDesign(leader) {
				continue
			}
			r := b.Rates(leader.Variant).Over(b.Rates(l.Variant))
			if r.N > 0 && r.Short() {
				return ""
			}
			if r.N > 0 && r.Median < lowest {
				lowest = r.Median
				sentence = fmt.Sprintf("The worst case of %s is %s, with %s× the throughput of %s.",
					leader.Variant, name, summary.Factor(lowest), l.Variant)
			}
		}
	}
	return sentence
}
