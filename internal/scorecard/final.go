package scorecard

import (
	"math"
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/rank"
)

// The store is measured twice. A few rounds of all variants select the contenders, and the final then measures
// only those and the baseline. The samples that have selected a variant tend to flatter it. So the ranking and the
// intervals of the finalists use only the final, whose length depends on no result of its own.

// Finalists returns the variants for the final of r, or nil if the store does not decide between any.
func Finalists(r *result.Run) []string {
	before := *r
	before.Final = nil // a resumed final must not select by its own samples
	c := New(&before, nil)
	if c == nil {
		return nil
	}
	contenders := c.contenders()
	if len(contenders) == 0 {
		return nil
	}
	return names(only(c.Lines, func(l *Line) bool { return l.Variant == c.Baseline || slices.Contains(contenders, l) }))
}

// contenders returns the two fastest candidates, and those that may be the fastest of all, of the variants with
// plain calls, of those with all features, or of all or the user's engines with commit timestamps. A variant must beat
// its design's default to be among them.
func (c *Card) contenders() []*Line {
	all, basis := c.candidates(c.Lines)
	if len(all) < 2 || !c.byStore(basis) {
		return nil
	}
	if len(all) <= smallField {
		return all
	}
	beats := func(a, b *Line) bool { return a.rates[Store].Beats(b.rates[Store], stats.DefaultConfidence) }
	distinct := only(all, func(l *Line) bool { return l.defaultAmong(all) == nil || beats(l, l.defaultAmong(all)) })
	ranked := c.fastestFirst(distinct, basis)
	contenders := slices.Clone(ranked[:min(len(ranked), 2)])
	if i := slices.IndexFunc(ranked, func(l *Line) bool { return !l.sameDesign(ranked[0]) }); i >= 0 {
		contenders = append(contenders, ranked[i]) // the recommendation quotes the best other design
	}
	fields := [][]*Line{ranked, only(ranked, c.hasPlainCalls)}
	fields = append(fields, only(ranked, (*Line).hasTimestamps), only(ranked, (*Line).isUsersEngine))
	if c.facts.OneRule {
		fields = append(fields, only(ranked, (*Line).hasAllFeatures))
	}
	for _, field := range fields {
		contenders = append(contenders, only(field, func(l *Line) bool {
			lead := field[0].rates[Store].Over(l.rates[Store]).Median
			return lead <= closeLead || lead <= clearLead && !beats(field[0], l)
		})...)
	}
	return contenders
}

const (
	smallField = 4 // so many candidates all enter the final

	// A variant stays in the contest up to closeLead. Beyond clearLead, one disturbed round does not keep it there.
	closeLead, clearLead = 1.1, 1.25
)

// storeRun returns some cases on the store as a run of their own.
func storeRun(r *result.Run, rows []result.Row) *result.Run {
	store := r.StoreRun()
	store.Rows = rows
	return store
}

// FinalCases returns the cases of the final as a run of their own.
func FinalCases(r *result.Run) *result.Run { return storeRun(r, r.Final) }

// InFinal reports whether the variant's figure in the store is from the final.
func (l *Line) InFinal() bool { return l.final != nil }

// readFinal ignores a final that lacks a contender, as it may once a finalist has been excluded.
func (c *Card) readFinal() {
	m := rank.New(FinalCases(c.run))
	if m == nil || c.ownMix {
		return
	}
	cases := measured(m.Cases(m.Ends()...))
	mean := func(l *Line) rank.Entry { return rank.Overall(cases, l.Variant, math.MaxInt) }
	missing := func(l *Line) bool { return mean(l).Rates == nil }
	if len(cases) < len(c.cases[Store]) || slices.ContainsFunc(c.contenders(), missing) {
		return
	}
	c.final = cases
	for _, l := range c.Lines {
		if e := mean(l); e.Rates != nil {
			l.final, l.Speedups[Store].Unreliable = e.Rates, e.Unreliable
		}
	}
}

// anchor makes the column of the store agree with the recommendation. Medians of ratios are not transitive. So
// each cell becomes the variant's ratio to the leader, times the leader's ratio to the baseline.
func (c *Card) anchor() {
	leader, base := c.choice.leader(), c.Line(c.Baseline)
	if !c.anchored(c.choice.basis) {
		return
	}
	for _, l := range c.Lines {
		if l.Speedups[Store].N > 0 {
			median := leader.paired(base, Store).Median / leader.paired(l, Store).Median
			l.Speedups[Store].Summary = recentred(l.paired(base, Store), median)
		}
	}
}

// recentred replaces an estimate. Its interval can only grow, so it stays valid.
func recentred(s stats.Summary, median float64) stats.Summary {
	s.Median, s.Lo, s.Hi = median, min(s.Lo, median), max(s.Hi, median)
	return s
}

// NoFinalist returns a warning if the baseline that the user has named for r was not in its final.
func NoFinalist(r *result.Run) []string {
	named := r.About().Baseline
	if m := rank.New(FinalCases(r)); m != nil && m.Baseline != named && slices.Contains(r.StoreRun().Variants(), named) {
		return []string{named + " was no finalist, so the final and the curve over work are over " + m.Baseline +
			"; give -baseline to xbench run."}
	}
	return nil
}
