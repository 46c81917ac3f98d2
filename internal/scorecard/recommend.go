package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/stats"
	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// Objection says why the variant is not recommended, such as "grows by 16 bytes per
// transaction". It is "" if there is no reason.
func (l *Line) Objection() string {
	switch e := l.Endurance; {
	case l.Failed:
		return "violates the contract"
	case e != nil && e.Capped:
		return "grows to the -memory-cap, by " + format.Significant(e.BytesPerTxn, 2) + " bytes per transaction"
	case e != nil && e.Grows:
		return "grows by " + format.Significant(e.BytesPerTxn, 2) + " bytes per transaction"
	case e != nil && e.Stalls:
		return "stalls its horizon"
	}
	return ""
}

// Recommendation returns the choice, the [Card.Headline], the choice among the variants with plain calls if some
// have none, and the variants that are ruled out or else the choice's worst case.
func (c *Card) Recommendation() []string {
	choice, leader := c.choose(c.Lines)
	return present(choice, c.Headline(), c.withPlainCalls(choice), cmp.Or(c.objections(), c.worstCase(leader)))
}

// sessionsOnly returns the variants that have no plain calls.
func (c *Card) sessionsOnly() []string {
	return slices.DeleteFunc(c.names(), func(name string) bool { return !c.run.Designs.SessionsOnly(name) })
}

// withPlainCalls says what the variants with only sessions cannot do, and ranks the others without them.
func (c *Card) withPlainCalls(first string) string {
	names := c.sessionsOnly()
	if len(names) == 0 {
		return ""
	}
	text := format.SessionsOnly(names)
	others := slices.DeleteFunc(slices.Clone(c.Lines), func(l *Line) bool { return slices.Contains(names, l.Variant) })
	if choice, leader := c.choose(others); leader != nil && choice != first {
		if lead, _, few := strings.Cut(choice, needsSamples); few { // the first choice says how many
			choice = lead + "."
		}
		if chosen, ok := strings.CutPrefix(choice, "Choose "); ok {
			return text + " If you need one of these, choose " + chosen
		}
		text += " Among the others: " + choice
	}
	return text
}

const needsSamples = ", but a ranking needs"

func present(sentences ...string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}

// unranked reports whether l has no setting in full.
func (l *Line) unranked() bool {
	return !slices.ContainsFunc(l.rates[:], func(rates rank.Series) bool { return rates != nil })
}

// choose ranks the candidates among lines by the geometric mean of the settings that all of them have.
func (c *Card) choose(lines []*Line) (sentence string, leader *Line) {
	candidates := slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return l.Objection() != "" })
	if ranked := slices.DeleteFunc(slices.Clone(candidates), (*Line).unranked); len(ranked) > 1 {
		candidates = ranked
	}
	parts, score := map[*Line][]rank.Series{}, map[*Line]float64{}
	var basis []string
	for s := range Settings {
		if !slices.ContainsFunc(candidates, func(l *Line) bool { return l.rates[s] == nil }) {
			basis = append(basis, s.Phrase())
			for _, l := range candidates {
				parts[l] = append(parts[l], l.rates[s])
				score[l] += math.Log(l.Over(candidates[0], s).Median)
			}
		}
	}
	switch {
	case c.run.Partial:
		return "No recommendation: the run is incomplete; continue it with xbench run -resume.", nil
	case len(candidates) == 0:
		return "No recommendation: no variant is left.", nil
	case len(c.Lines) == 1:
		return "No comparison: only " + candidates[0].Variant + " was measured.", nil
	case len(candidates) == 1:
		return "Only " + candidates[0].Variant + " is left to choose.", candidates[0]
	case len(basis) == 0:
		return "No recommendation: no workload ran in full on every variant; -details shows what ran.", nil
	}

	// The truly fastest variant is dropped only if one of the others beats it by chance. These
	// one-sided tests share an error rate of 5 %.
	confidence := 1 - 2*(1-stats.DefaultConfidence)/float64(max(len(candidates)-1, 2))
	slices.SortStableFunc(candidates, func(a, b *Line) int { return cmp.Compare(score[b], score[a]) })
	leader = candidates[0]
	var unbeaten []string
	have := math.MaxInt
	for _, l := range candidates {
		have = min(have, len(rank.Mean(parts[l])))
		if !rank.Mean(parts[leader]).Beats(rank.Mean(parts[l]), confidence) {
			unbeaten = append(unbeaten, l.Variant)
		}
	}
	by := "in the mean of the three speed-ups"
	if len(basis) == int(Settings) {
		by = "in the mean of the four speed-ups"
	} else if len(basis) < len(c.Columns()) {
		by = "when measured " + format.List(basis, "and")
	}
	switch need := stats.Need(confidence); {
	case have < need:
		sentence = fmt.Sprintf("%s leads %s"+needsSamples+" %d samples, not %d: leave out -quick, or give -slices %[3]d", leader.Variant, by, need, have)
	case len(unbeaten) == 1:
		sentence = fmt.Sprintf("Choose %s: it is the fastest %s", leader.Variant, by)
	case len(unbeaten) == len(candidates):
		sentence = "No winner: no variant is significantly faster than another " + by
	default:
		sentence = fmt.Sprintf("Choose %s: they tie for the lead %s", format.List(unbeaten, "or"), by)
	}
	if c.run.Busy {
		sentence += " (unreliable: the machine was busy)"
	} else if slices.ContainsFunc(leader.Speedups[:], func(s Speedup) bool { return s.Unreliable }) {
		sentence += " (unreliable)"
	}
	if leader.Verdict() == Undecided {
		sentence += "; the endurance of " + leader.Variant + " is undecided"
	}
	return sentence + ".", leader
}

// BestRival returns the fastest variant of another design in a setting, recommended or not, or nil.
func (c *Card) BestRival(of *Line, s Setting) *Line {
	if of == nil {
		return nil
	}
	return c.Line(rank.BestRival(of.Variant, c.names(), func(variant string) rank.Series { return c.Line(variant).rates[s] }))
}

func (c *Card) names() (names []string) {
	for _, l := range c.Lines {
		names = append(names, l.Variant)
	}
	return names
}

// Headline gives the leader's speed-up over the best other design in each setting. It is "" if
// there is no leader or no other design.
func (c *Card) Headline() string {
	_, leader := c.choose(c.Lines)
	var ratios []string
	for s := range Settings {
		best := c.BestRival(leader, s)
		if best == nil {
			continue
		}
		r, note := leader.Over(best, s), best.Variant
		switch {
		case c.run.Busy || leader.Speedups[s].Unreliable || best.Speedups[s].Unreliable:
			note += "; unreliable"
		case r.Short():
			note += "; few samples"
		case r.Lo <= 1 && 1 <= r.Hi:
			note += "; not significant"
		}
		ratios = append(ratios, fmt.Sprintf("%s× %s (%s)", summary.Factor(r.Median), s.Phrase(), note))
	}
	if len(ratios) == 0 {
		return ""
	}
	return fmt.Sprintf("Over the best other design, %s has a speed-up of %s.", leader.Variant, format.List(ratios, "and"))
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
func (c *Card) worstCase(leader *Line) (sentence string) {
	if leader == nil {
		return ""
	}
	lowest := math.Inf(1)
	for _, b := range slices.Concat(c.cases[:]...) {
		for _, l := range c.Lines {
			if format.Design(l.Variant) == format.Design(leader.Variant) {
				continue
			}
			r := b.Rates(leader.Variant).Over(b.Rates(l.Variant))
			if r.N > 0 && r.Short() {
				return ""
			}
			if r.N > 0 && r.Median < lowest {
				lowest = r.Median
				sentence = fmt.Sprintf("The worst case of %s is %s, with %s× the throughput of %s.", leader.Variant, b.Row.FullName(), summary.Factor(lowest), l.Variant)
			}
		}
	}
	return sentence
}
