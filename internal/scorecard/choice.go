package scorecard

import (
	"cmp"
	"math"
	"slices"

	"xidlab/harness/stats"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// A choice is the result of a ranking. recommend.go words it.
type choice struct {
	outcome outcome
	basis   []Setting // the ranking is by the geometric mean of these
	ranked  []*Line   // the candidates, the fastest first
	tied    []*Line   // those that have not lost to the fastest
	chosen  []*Line   // those of tied that are recommended

	rounds, needed int // of samples
}

type outcome int

const (
	decided outcome = iota
	incomplete
	noneLeft
	oneMeasured
	oneLeft
	nothingShared // no setting has every candidate
	fewSamples
	allTie
)

// leader returns the fastest of the chosen variants, or nil.
func (ch choice) leader() *Line {
	if len(ch.chosen) == 0 {
		return nil
	}
	return ch.chosen[0]
}

// challenger returns the variant that the headline compares with the baseline, or nil. It is the leader, unless that
// is the baseline.
func (c *Card) challenger() *Line {
	for _, l := range slices.Concat(c.choice.chosen, c.unfolded(c.choice.ranked)) {
		if l.Variant != c.Baseline {
			return l
		}
	}
	return nil
}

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

// hasFigure reports whether l has any setting in full.
func (l *Line) hasFigure() bool {
	return slices.ContainsFunc(l.rates[:], func(rates rank.Series) bool { return rates != nil })
}

func (c *Card) hasPlainCalls(l *Line) bool { return !c.run.Designs.SessionsOnly(l.Variant) }

func (l *Line) hasAllFeatures() bool { return l.Lacks == "" }

// candidates returns the lines that may be recommended, and the settings by which they can be ranked.
func (c *Card) candidates(lines []*Line) (candidates []*Line, basis []Setting) {
	candidates = only(lines, func(l *Line) bool { return l.Objection() == "" })
	if measured := only(candidates, (*Line).hasFigure); len(measured) > 1 {
		candidates = measured
	}
	inStore := !slices.ContainsFunc(candidates, func(l *Line) bool { return l.rates[Store] == nil })
	if whole := only(candidates, c.ranNamed); len(whole) > 1 && !inStore {
		candidates = whole // the user's workloads count, even if another variant cannot run them
	}
	for s := range Settings {
		if !slices.ContainsFunc(candidates, func(l *Line) bool { return l.rates[s] == nil }) {
			basis = append(basis, s)
		}
	}
	if c.byStore(basis) {
		basis = []Setting{Store}
	}
	return candidates, basis
}

// ranNamed reports whether l has a figure in each setting in which the user has named a workload.
func (c *Card) ranNamed(l *Line) bool {
	return !slices.ContainsFunc(c.named, func(b rank.Case) bool {
		s := settingOf[b.Row.About().Kind]
		return len(c.cases[s]) > 0 && l.rates[s] == nil
	})
}

// byMargin reports whether a candidate loses only if the whole interval lies beyond the margin, and whether features
// break a tie. Stored runs of 0.5.0 have that rule only in the store, and older ones do not have it.
func (c *Card) byMargin(basis []Setting) bool {
	return c.byStore(basis) || c.facts.OneRule && len(basis) > 0
}

func (c *Card) byStore(basis []Setting) bool {
	return c.run.RanksByStore && slices.Contains(basis, Store)
}

// Confidence returns that of each comparison with the leader of so many candidates. The truly fastest one loses
// only if another beats it by chance, and these one-sided tests share an error rate of 5 %.
func Confidence(candidates int) float64 {
	return 1 - 2*(1-stats.DefaultConfidence)/float64(max(candidates-1, 2))
}

func (c *Card) byRule(lines []*Line) choice {
	candidates, basis := c.candidates(lines)
	switch {
	case c.run.Partial:
		return choice{outcome: incomplete}
	case len(candidates) == 0:
		return choice{outcome: noneLeft}
	case len(c.Lines) == 1:
		return choice{outcome: oneMeasured}
	case len(candidates) == 1:
		return choice{outcome: oneLeft, chosen: candidates}
	case len(basis) == 0:
		return choice{outcome: nothingShared}
	}
	all, beats := len(candidates), rank.Series.Outruns
	if !c.byMargin(basis) {
		beats = rank.Series.Beats
	}
	rates := func(l *Line) rank.Series { return l.mean(basis) }
	if finalists := only(candidates, (*Line).InFinal); len(finalists) > 1 && c.byStore(basis) {
		candidates, rates = finalists, func(l *Line) rank.Series { return l.final }
	}
	confidence := Confidence(len(candidates))
	ch := choice{basis: basis, ranked: c.fastestFirst(candidates, basis), rounds: math.MaxInt}
	for _, l := range candidates {
		ch.rounds = min(ch.rounds, len(rates(l)))
	}
	ch.tied = only(ch.ranked, func(l *Line) bool { return !beats(rates(ch.ranked[0]), rates(l), confidence) })
	switch ch.chosen, ch.needed = ch.tied, stats.Need(confidence); {
	case ch.rounds < ch.needed:
		ch.outcome = fewSamples
		return ch
	case c.byMargin(basis):
		ch.chosen = c.preferred(ch.tied, basis)
	}
	if len(ch.chosen) == all && (all == len(lines) || !c.facts.Named) {
		ch.outcome = allTie
	}
	return ch
}

func (l *Line) mean(basis []Setting) rank.Series {
	var parts []rank.Series
	for _, s := range basis {
		parts = append(parts, slices.Repeat([]rank.Series{l.rates[s]}, l.weights[s])...)
	}
	return rank.Mean(parts)
}

// anchored reports whether the store is ranked by the variants' ratios to each other, which its column then follows.
// Everything else is ranked by the speed-ups over the baseline, as a matrix shows them.
func (c *Card) anchored(basis []Setting) bool {
	return c.byStore(basis) && !(c.ownMix && c.facts.Named)
}

// ahead returns the ratio by which l is ranked against other.
func (c *Card) ahead(l, other *Line, basis []Setting) float64 {
	if c.facts.OneRule && !c.anchored(basis) {
		return c.lead(l, other, basis).Median
	}
	product := 1.0
	for _, s := range basis {
		product *= l.paired(other, s).Median
	}
	return product
}

func (c *Card) fastestFirst(lines []*Line, basis []Setting) []*Line {
	sorted := func(reference *Line) []*Line {
		faster := func(a, b *Line) int { return cmp.Compare(c.ahead(b, reference, basis), c.ahead(a, reference, basis)) }
		return slices.SortedStableFunc(slices.Values(lines), faster)
	}
	if c.anchored(basis) {
		return sorted(sorted(lines[0])[0]) // a slow reference would add its own noise
	}
	return sorted(lines[0])
}

// preferred breaks a tie in speed. A variant with plain calls can do more than one with only sessions, and
// a design's default variant stands for its others. In an imprecise run a much slower variant can tie, and
// that one displaces no other. A user's engine may do more than its adapter, so features never displace it.
func (c *Card) preferred(tied []*Line, basis []Setting) []*Line {
	near := only(tied, func(l *Line) bool { return c.ahead(tied[0], l, basis) <= closeLead })
	capable := slices.ContainsFunc(near, c.hasPlainCalls)
	return only(tied, func(l *Line) bool {
		return (!capable || c.hasPlainCalls(l) || l.Adapted) && l.defaultAmong(near) == nil
	})
}

// defaultAmong returns the default variant of l's design, if that is another one of the lines.
func (l *Line) defaultAmong(lines []*Line) *Line {
	for _, other := range lines {
		if other != l && other.Variant == l.Family {
			return other
		}
	}
	return nil
}
