package verdict

import (
	"cmp"
	"math"
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Up to closeLead, a variant is about as fast as another. Beyond clearLead, one disturbed round does not make it so.
const closeLead, clearLead = 1.1, 1.25

// recommend makes the choices. An engine whose rows have only commit timestamps cannot adopt a design that needs xids
// there. If the user has brought such an engine, the choice is therefore within its class.
func (d *decider) recommend() {
	d.Choice = d.choose(d.Lines)
	class := Only(d.Lines, (*Line).hasTimestamps)
	if slices.ContainsFunc(d.Lines, (*Line).isUsersEngine) {
		if ch := d.choose(class); len(ch.Chosen) > 0 {
			if d.Choice, d.Timestamps = ch, true; ch.Outcome == AllTie { // but not with the other class
				d.Choice.Outcome = Decided
			}
		}
	}
	best := func(lines []*Line) *Line { return first(d.lines(d.choose(lines).Chosen), (*Line).hasFigure) }
	if len(d.Choice.Chosen) == 0 {
		return
	}
	if d.Leader = d.Line(d.Choice.Chosen[0]); d.Timestamps {
		others := Only(d.Lines, func(l *Line) bool { return !l.Timestamps })
		d.OtherClass = cmp.Or(best(Only(others, (*Line).hasAllFeatures)), best(others))
		return
	} else if !d.Leader.Timestamps {
		d.OtherClass = best(class)
	}
	ch := d.choose(Only(d.Lines, (*Line).hasAllFeatures))
	lacking := slices.ContainsFunc(d.Lines, func(l *Line) bool { return !l.hasAllFeatures() && !l.Adapted })
	needless := d.Leader.Adapted || d.Leader.hasAllFeatures() && len(d.Choice.Basis) > 0
	same := slices.Equal(ch.Chosen, d.Choice.Chosen) || ch.Outcome == AllTie && d.Choice.Outcome == AllTie
	if lacking && !needless && !same {
		d.Featured = ch
	}
}

// choose ranks the lines, and keeps that ranking for the result file.
func (d *decider) choose(lines []*Line) measured.Choice {
	ch := d.byRule(lines)
	ch.At, ch.Among = d.at, Names(Only(lines, (*Line).Eligible))
	same := func(other measured.Choice) bool { return other.At == d.at && slices.Equal(other.Among, ch.Among) }
	if len(ch.Ranked) > 0 && !slices.ContainsFunc(d.Choices, same) {
		d.Choices = append(d.Choices, ch)
	}
	return ch
}

// outruns is the one rule by which a variant loses. The whole interval of the paired samples must show a lead of over
// [rank.Margin]. That interval can be the range of the samples, so one disturbed round would let a far slower variant
// tie. A variant therefore also loses by a clear lead in all rounds but one, or at the usual confidence.
func outruns(a, b rank.Series, confidence float64) bool {
	leads := slices.Sorted(slices.Values(a.Ratios(b)))
	if len(leads) < stats.Need(stats.DefaultConfidence) {
		return false
	}
	wholeInterval := len(leads) >= stats.Need(confidence) && stats.SummarizeAt(leads, confidence).Lo > 1+rank.Margin
	return wholeInterval || max(leads[1], stats.Summarize(leads).Lo) > clearLead
}

// candidates returns the lines that may be recommended, and the settings by which they can be ranked.
func (d *decider) candidates(lines []*Line) (candidates []*Line, basis []Setting) {
	candidates = Only(lines, (*Line).Eligible)
	prefer := func(keep func(*Line) bool) {
		if some := Only(candidates, keep); len(some) > 1 {
			candidates = some
		}
	}
	prefer((*Line).hasFigure)
	prefer((*Line).inStore)
	if !slices.Contains(d.shared(candidates), Store) {
		prefer(d.ranNamed) // the user's workloads count, even if another variant cannot run them
	}
	if basis = d.shared(candidates); byStore(basis) {
		basis = []Setting{Store}
	}
	return candidates, basis
}

// shared returns the settings that all the lines have.
func (d *decider) shared(lines []*Line) []Setting {
	return Only(Settings, func(s Setting) bool { return first(lines, func(l *Line) bool { return !l.has(s) }) == nil })
}

// ranNamed reports whether l has a figure in each setting in which the user has named a workload.
func (d *decider) ranNamed(l *Line) bool {
	return !slices.ContainsFunc(d.Named, func(row *measured.Row) bool {
		s := settingOf[row.Facts.Kind]
		return len(d.cases[s]) > 0 && !l.has(s)
	})
}

func byStore(basis []Setting) bool { return slices.Contains(basis, Store) }

// Confidence returns that of each comparison with the leader of so many candidates. The truly fastest one loses
// only if another beats it by chance, and these one-sided tests share an error rate of 5 %.
func Confidence(candidates int) float64 {
	return 1 - 2*(1-stats.DefaultConfidence)/float64(max(candidates-1, 2))
}

func (d *decider) byRule(lines []*Line) measured.Choice {
	candidates, basis := d.candidates(lines)
	switch {
	case d.Run.Partial:
		return measured.Choice{Outcome: Incomplete}
	case len(candidates) == 0:
		return measured.Choice{Outcome: NoneLeft}
	case len(d.Lines) == 1:
		return measured.Choice{Outcome: OneMeasured}
	case len(candidates) == 1:
		return measured.Choice{Outcome: OneLeft, Chosen: Names(candidates)}
	case len(basis) == 0:
		return measured.Choice{Outcome: NothingShared}
	}
	all, ranked := len(candidates), d.wellSampled(d.fastestFirst(candidates, basis), basis)
	confidence := Confidence(len(ranked))
	ch := measured.Choice{Basis: basis, Outcome: Decided, Rounds: math.MaxInt, Needed: stats.Need(confidence)}
	tied := Only(ranked, func(l *Line) bool {
		rates := d.mean(l, basis).Rates
		ch.Rounds = min(ch.Rounds, len(rates))
		return !outruns(d.mean(ranked[0], basis).Rates, rates, confidence)
	})
	ch.Ranked, ch.Tied, ch.Chosen = Names(ranked), Names(tied), Names(tied)
	if ch.Rounds < ch.Needed {
		ch.Outcome = FewSamples
		return ch
	}
	ch.Chosen = Names(d.preferred(tied, basis))
	if len(ch.Chosen) == all && (all == len(lines) || !d.Run.Facts.Named) {
		ch.Outcome = AllTie
	}
	return ch
}

// wellSampled drops the candidates with too few samples for a ranking, if two others have enough and are about as fast
// as the fastest.
func (d *decider) wellSampled(ranked []*Line, basis []Setting) []*Line {
	enough := Only(ranked, func(l *Line) bool { return len(d.mean(l, basis).Rates) >= stats.Need(Confidence(len(ranked))) })
	if len(enough) > 1 && d.ahead(ranked[0], enough[0], basis) <= closeLead {
		return d.fastestFirst(enough, basis)
	}
	return ranked
}

// anchored reports whether the store is ranked by the variants' ratios to each other, which its column then follows.
// Everything else is ranked by the speed-ups that a matrix shows.
func (d *decider) anchored(basis []Setting) bool {
	return byStore(basis) && !(d.OwnMix && d.Run.Facts.Named)
}

// ahead returns the ratio by which l is ranked against other. Medians of ratios are not transitive, so the speed-ups
// are over the default baseline, whichever one the user has named.
func (d *decider) ahead(l, other *Line, basis []Setting) float64 {
	if !d.anchored(basis) {
		defaults := append([]*Line{d.Line(measured.Baseline)}, d.Lines...)
		reference := first(defaults, func(l *Line) bool { return l.has(basis...) })
		return d.ratio(l, reference, basis...).Median / d.ratio(other, reference, basis...).Median
	}
	product := 1.0
	for _, s := range basis {
		product *= d.ratio(l, other, s).Median
	}
	return product
}

func (d *decider) fastestFirst(lines []*Line, basis []Setting) []*Line {
	sorted := func(reference *Line) []*Line {
		ahead := map[*Line]float64{}
		for _, l := range lines {
			ahead[l] = d.ahead(l, reference, basis)
		}
		faster := func(a, b *Line) int { return cmp.Compare(ahead[b], ahead[a]) }
		return slices.SortedStableFunc(slices.Values(lines), faster)
	}
	if d.anchored(basis) {
		return sorted(sorted(lines[0])[0]) // a slow reference would add its own noise
	}
	return sorted(lines[0])
}

// preferred breaks a tie in speed. A variant with plain calls can do more than one with only sessions, and
// a design's default variant stands for its others. In an imprecise run a much slower variant can tie, and
// that one displaces no other. A user's engine may do more than its adapter, so features never displace it.
func (d *decider) preferred(tied []*Line, basis []Setting) []*Line {
	near := Only(tied, func(l *Line) bool { return d.ahead(tied[0], l, basis) <= closeLead })
	capable := slices.ContainsFunc(near, d.hasPlainCalls)
	return Only(tied, func(l *Line) bool {
		return (!capable || d.hasPlainCalls(l) || l.Adapted) && l.defaultAmong(near) == nil
	})
}
