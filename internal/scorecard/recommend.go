package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
	"xidlab/internal/parameter"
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

func (c *Card) headline() string {
	ch, opening := c.choice, "Choose "+c.choice.alternatives()+c.condition
	switch ch.outcome {
	case incomplete:
		return "No recommendation: the run is incomplete; continue it with xbench run -resume."
	case noneLeft:
		return "No recommendation: no variant is left."
	case nothingShared:
		return "No recommendation: no workload ran in full on every variant; -details shows what ran."
	case oneMeasured:
		opening = "No comparison: only " + c.Lines[0].Variant + " was measured"
		return strings.Join(present(opening, c.memory()), ", and ") + "."
	case oneLeft:
		if opening += " (no other such design is left in this run)"; c.condition == "" {
			opening = "Only " + ch.leader().Variant + " is left to choose"
		}
	case fewSamples:
		opening = ch.leader().Variant + " leads" + c.condition
	case allTie:
		opening = "No winner"
	}
	return strings.Join(present(opening, cmp.Or(c.memory(), c.gain())), ": ") + "."
}

// besideReader has the gain of a run whose headline is about memory.
func (c *Card) besideReader() string {
	if c.memory() == "" || c.gain() == "" {
		return ""
	}
	return "Beside it, " + c.gain() + "."
}

// gain returns a clause with the speed-up of the challenger and the transaction time at which it holds, or "".
func (c *Card) gain() string {
	l := c.challenger()
	if c.speedup(l).N == 0 {
		return ""
	}
	subject := l.Variant
	if c.wins(l) && len(only(c.Lines, c.wins)) == 1 && c.choice.outcome != allTie && c.held() == nil {
		subject = "it"
	}
	text := fmt.Sprintf("%s has %s× the throughput of %s", subject, summary.Factor(c.speedup(l).Median), c.Baseline)
	if !c.onStoreStage() {
		text += " " + c.phrase(c.deciding())
	}
	if settings := c.deciding(); len(settings) > 1 && slices.Contains(settings, Store) { // an older release's mean
		text += ", and " + summary.Factor(l.Speedups[Store].Median) + "× in the store alone"
	}
	if ns := c.transactionTime(l); ns > 0 {
		text += " when a transaction takes " + duration(ns)
	}
	if s := c.withWork(l); s.N > 0 {
		text += ", and " + s.times() + " with " + duration(float64(typicalWork)) + " more work"
	}
	return text
}

// transactionTime returns the CPU time of a commit in the store, in ns. It is that of l or the baseline, whichever is
// faster, because the other may wait for a lock. It is 0 if the store does not decide, or if commits wait for a log.
func (c *Card) transactionTime(l *Line) float64 {
	if !slices.Equal(c.deciding(), []Setting{Store}) || c.hasParameter("flush") {
		return 0
	}
	cpus := 1.0
	for _, b := range c.cases[Store] {
		cpus *= math.Pow(float64(busyCPUs(c.run, b.Row.Threads)), 1/float64(len(c.cases[Store])))
	}
	return 1e9 * cpus / max(c.rate(l), c.rate(c.Line(c.Baseline)))
}

// hasParameter reports whether any case of the store gives the parameter a value above 0.
func (c *Card) hasParameter(key string) bool {
	return slices.ContainsFunc(c.cases[Store], func(b rank.Case) bool {
		value, _ := b.Row.Param(key)
		x, _ := parameter.Number(value)
		return x > 0
	})
}

// addWork keeps a reader from taking the gain for that of a real engine, if the run has no figure for that.
func (c *Card) addWork() string {
	if l := c.challenger(); c.speedup(l).N == 0 || c.withWork(l).N > 0 || c.hasParameter(oltp.WorkKey) {
		return ""
	}
	return "Longer transactions shrink the difference; measure that with -workload ycsb-a/work=20us."
}

// usersDesign compares the choice with the user's first design, unless the headline has done so.
func (c *Card) usersDesign() string {
	own := only(c.Lines, func(l *Line) bool { return l.users && l.hasFigure() })
	if len(own) == 0 || c.facts.Baseline != "" || own[0].Variant == c.Baseline || c.challenger() == nil {
		return ""
	}
	hint, leader := "For the gains over your design, give -baseline "+own[0].Variant+".", c.choice.leader()
	switch {
	case c.Swept():
		return hint
	case leader == own[0], c.against(leader, own[0]) == "":
		return ""
	}
	return leader.Variant + " has " + c.against(leader, own[0]) + ". " + hint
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
		return max(lead.Hi, 1/lead.Lo) > 1+3*rank.Margin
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
	if c.run.Busy {
		return "These figures are unreliable, because the machine was busy."
	} else if slices.ContainsFunc(c.choice.basis, func(s Setting) bool { return c.choice.leader().Speedups[s].Unreliable }) {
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
