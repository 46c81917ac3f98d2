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

// setting returns the one of the basis that is closest to a database.
func (ch choice) setting() Setting { return slices.Max(ch.basis) }

// rival returns the fastest candidate of another design than the leader's, or else the fastest other candidate.
func (ch choice) rival() *Line {
	leader, s := ch.leader(), ch.setting()
	others := only(ch.ranked, func(l *Line) bool { return !l.sameDesign(leader) })
	if len(others) == 0 {
		others = only(ch.ranked, func(l *Line) bool { return l != leader })
	}
	return slices.MaxFunc(others, func(a, b *Line) int { return cmp.Compare(a.Speedups[s].Median, b.Speedups[s].Median) })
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

// candidates returns the lines that may be recommended, and the settings by which they can be ranked.
func (c *Card) candidates(lines []*Line) (candidates []*Line, basis []Setting) {
	candidates = only(lines, func(l *Line) bool { return l.Objection() == "" })
	if measured := only(candidates, (*Line).hasFigure); len(measured) > 1 {
		candidates = measured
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

func (c *Card) byStore(basis []Setting) bool {
	return c.run.RanksByStore && slices.Contains(basis, Store)
}

// Confidence returns that of each comparison with the leader of so many candidates. The truly fastest one loses
// only if another beats it by chance, and these one-sided tests share an error rate of 5 %.
func Confidence(candidates int) float64 {
	return 1 - 2*(1-stats.DefaultConfidence)/float64(max(candidates-1, 2))
}

func (c *Card) choose(lines []*Line) choice {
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
	all, beats := len(candidates), rank.Series.Beats
	rates := func(l *Line) rank.Series { return l.mean(basis) }
	if c.byStore(basis) {
		beats = rank.Series.Outruns
		if finalists := only(candidates, func(l *Line) bool { return l.final != nil }); len(finalists) > 1 {
			candidates, rates = finalists, func(l *Line) rank.Series { return l.final }
		}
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
	case c.byStore(basis):
		ch.chosen = c.preferred(ch.tied)
	}
	if len(ch.chosen) == all {
		ch.outcome = allTie
	}
	return ch
}

func (l *Line) mean(basis []Setting) rank.Series {
	var parts []rank.Series
	for _, s := range basis {
		parts = append(parts, l.rates[s])
	}
	return rank.Mean(parts)
}

func (c *Card) fastestFirst(lines []*Line, basis []Setting) []*Line {
	sorted := func(reference *Line) []*Line {
		score := map[*Line]float64{}
		for _, l := range lines {
			for _, s := range basis {
				score[l] += math.Log(l.paired(reference, s).Median)
			}
		}
		faster := func(a, b *Line) int { return cmp.Compare(score[b], score[a]) }
		return slices.SortedStableFunc(slices.Values(lines), faster)
	}
	if c.byStore(basis) {
		return sorted(sorted(lines[0])[0]) // a slow reference would add its own noise
	}
	return sorted(lines[0])
}

// preferred breaks a tie in speed. A variant with plain calls can do more than one with only sessions, and
// a design's default variant stands for its others. In an imprecise run a much slower variant can tie, and
// that one displaces no other.
func (c *Card) preferred(tied []*Line) []*Line {
	near := only(tied, func(l *Line) bool { return tied[0].paired(l, Store).Median <= closeLead })
	capable := slices.ContainsFunc(near, c.hasPlainCalls)
	return only(tied, func(l *Line) bool { return (!capable || c.hasPlainCalls(l)) && l.defaultAmong(near) == nil })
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
