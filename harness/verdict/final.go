package verdict

import (
	"math"
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// The store is measured twice. A few rounds of all variants select the contenders, and the final then measures
// only those and the baseline. The samples that have selected a variant tend to flatter it. So the ranking and the
// intervals of the finalists use only the final, whose length depends on no result of its own.

// Finalists returns the variants for the final of r, or nil if the store does not decide between any.
func Finalists(r *measured.Run) []string {
	before := *r
	before.Final = nil // a resumed final must not select by its own samples
	d := read(&before, "")
	if d == nil || len(d.contenders()) == 0 {
		return nil
	}
	finalists := append(d.contenders(), d.Line(d.Baseline))
	return Names(Only(d.Lines, func(l *Line) bool { return l.inStore() && slices.Contains(finalists, l) }))
}

const smallField = 4 // this many candidates all enter the final

// contenders returns the two fastest candidates, and those that may be the fastest of all, of the variants with
// plain calls, of those with all features, or of all or the user's engines with commit timestamps. A variant must beat
// its design's default to be among them.
func (d *decider) contenders() []*Line {
	all, basis := d.candidates(d.Lines)
	if len(all) < 2 || !byStore(basis) {
		return nil
	}
	if len(all) <= smallField {
		return all
	}
	beats := func(a, b *Line) bool {
		return a.means[Store].Rates.Beats(b.means[Store].Rates, stats.DefaultConfidence)
	}
	distinct := Only(all, func(l *Line) bool { return l.defaultAmong(all) == nil || beats(l, l.defaultAmong(all)) })
	ranked := d.fastestFirst(distinct, basis)
	contenders := slices.Clone(ranked[:min(len(ranked), 2)])
	if rival := first(ranked, func(l *Line) bool { return l.Family != ranked[0].Family }); rival != nil {
		contenders = append(contenders, rival) // the worst case is against the other designs
	}
	fields := [][]*Line{ranked, Only(ranked, d.hasPlainCalls)}
	fields = append(fields, Only(ranked, (*Line).hasTimestamps), Only(ranked, (*Line).isUsersEngine))
	fields = append(fields, Only(ranked, (*Line).hasAllFeatures))
	for _, field := range fields {
		contenders = append(contenders, Only(field, func(l *Line) bool {
			lead := d.ratio(field[0], l, Store).Median
			return lead <= closeLead || lead <= clearLead && !beats(field[0], l)
		})...)
	}
	return contenders
}

// readFinal ignores a final that lacks a case or a contender, as it may once a finalist has been excluded.
func (d *decider) readFinal() {
	m := rank.New(FinalCases(d.Run))
	if m == nil || d.OwnMix {
		return
	}
	cases := withSamples(m.Cases(m.Ends()...))
	missing := func(l *Line) bool { return rank.Overall(cases, l.Variant, math.MaxInt).Rates == nil }
	if len(cases) < len(d.cases[Store]) || slices.ContainsFunc(d.contenders(), missing) {
		return
	}
	d.final = cases
	for _, l := range d.Lines {
		l.final = rank.Overall(cases, l.Variant, math.MaxInt)
	}
}

// FinalCases returns the cases of the final as a run of their own.
func FinalCases(r *measured.Run) *measured.Run { return storeRun(r, r.Final) }
