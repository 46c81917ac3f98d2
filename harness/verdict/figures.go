package verdict

import (
	"cmp"
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// vagueness is the width of an interval beyond which a figure is too imprecise.
const vagueness = 3 * rank.Margin

// Vague reports whether the interval is too wide to be left out.
func (f *Figure) Vague() bool { return !f.Short() && f.Spread() > vagueness }

func (d *decider) casesOf(settings []Setting) (cases []rank.Case) {
	for _, s := range settings {
		cases = append(cases, d.cases[s]...)
	}
	return cases
}

// mean is the geometric mean of some settings. Each workload that the user has named counts the same.
func (d *decider) mean(l *Line, settings []Setting) (mean rank.Entry) {
	var parts []rank.Series
	for _, s := range settings {
		families := map[string]bool{}
		for _, b := range d.cases[s] {
			families[b.Row.Workload] = true
		}
		if parts = append(parts, l.means[s].Rates); d.Run.Facts.Named && len(families) > 1 {
			parts = append(parts, slices.Repeat([]rank.Series{l.means[s].Rates}, len(families)-1)...)
		}
		mean.Unreliable = mean.Unreliable || l.means[s].Unreliable
	}
	mean.Rates = rank.Mean(parts)
	return mean
}

// ratio is the median of the ratios within a round.
func (d *decider) ratio(l, other *Line, settings ...Setting) stats.Summary {
	return d.mean(l, settings).Rates.Over(d.mean(other, settings).Rates)
}

// over returns that ratio with its scope. It is nil unless both variants have the settings.
func (d *decider) over(l, other *Line, settings ...Setting) *Figure {
	if !l.has(settings...) || !other.has(settings...) {
		return nil
	}
	return newFigure(d.Run, l.Variant, other.Variant, d.mean(l, settings), d.mean(other, settings), d.casesOf(settings)...)
}

func newFigure(r *measured.Run, of, over string, a, b rank.Entry, cases ...rank.Case) *Figure {
	f := &Figure{Summary: a.Rates.Over(b.Rates), Scope: scopeOf(r, cases...), Of: of, Over: over}
	if f.N == 0 {
		return nil
	}
	f.base, f.Unreliable = stats.Summarize(b.Rates).Median, a.Unreliable || b.Unreliable
	return f
}

// inCase returns the figure of one case.
func inCase(r *measured.Run, b rank.Case, of, over string) *Figure {
	return newFigure(r, of, over, b.Entries[of], b.Entries[over], b)
}

func scopeOf(r *measured.Run, cases ...rank.Case) (s Scope) {
	for _, b := range cases {
		s.Settings = slices.Compact(append(s.Settings, settingOf[b.Row.Facts.Kind]))
		s.Cases, s.CPUs = append(s.Cases, b.Row), max(s.CPUs, BusyCPUs(r, b.Row.Threads))
	}
	return s
}

// Most returns the highest value that a parameter of the workloads has, or 0.
func (s Scope) Most(key string) (most float64) {
	for _, row := range s.Cases {
		value, _ := row.Param(key)
		x, _ := parameter.Number(value)
		most = max(most, x)
	}
	return most
}

// preferences returns the settings of the choice, and then each single one, the closest to a database first.
func (d *decider) preferences() [][]Setting {
	return [][]Setting{d.Choice.Basis, {Store}, {Sessions}, {Trace}, {Alone}}
}

// deciding returns the first of those that the baseline has. It prefers one that another variant has too.
func (d *decider) deciding() []Setting {
	for _, least := range []int{2, 1} {
		for _, settings := range d.preferences() {
			has := func(l *Line) bool { return l.has(settings...) }
			if has(d.Line(d.Baseline)) && len(Only(d.Lines, has)) >= least {
				return settings
			}
		}
	}
	return nil
}

// tabulate fills the lines in, and sorts them.
func (d *decider) tabulate() {
	base, deciding := d.Line(d.Baseline), d.deciding()
	d.Scope, d.Columns = scopeOf(d.Run, d.casesOf(deciding)...), map[Setting]Scope{}
	for _, l := range d.Lines {
		l.Columns, l.Speedup = map[Setting]*Figure{}, d.speedup(l, base, deciding...)
		for _, s := range Settings {
			d.Columns[s], l.Columns[s] = scopeOf(d.Run, d.cases[s]...), d.speedup(l, base, s)
		}
		l.Wins = l == d.Leader || d.Choice.Outcome == Decided && slices.Contains(d.Choice.Chosen, l.Variant)
		standsOut := l.Wins && d.Choice.Outcome != AllTie
		l.Tied, l.Marked, l.Folded = slices.Contains(d.Choice.Tied, l.Variant), standsOut || l.Users, d.folds(l)
		if selected := d.Run.Facts.Shown != nil; (selected || !l.Folded) && !Hidden(d.Run, l.Variant) {
			d.Standings = append(d.Standings, l)
		}
	}
	d.readRates(deciding)
	median := func(l *Line) float64 { return cmp.Or(l.Speedup, new(Figure)).Median }
	slices.SortStableFunc(d.Standings, func(a, b *Line) int { return cmp.Compare(median(b), median(a)) })
	best := d.lines(slices.Concat(d.Choice.Chosen, d.Choice.Ranked))
	d.Challenger = first(best, func(l *Line) bool { return l != base && !l.Folded })
}

// folds reports whether the default variant of l's design stands for l.
func (d *decider) folds(l *Line) bool {
	head := l.defaultAmong(d.Lines)
	represented := head != nil && head.Eligible()
	// The variants of one design are the question if the user has selected them, or if no other design has run.
	inQuestion := d.Run.Facts.OwnVariants || first(d.Lines, func(other *Line) bool { return other.Family != l.Family }) == nil
	quoted := l.Users || l.Variant == d.Baseline || l.Wins
	doubtful := !l.Eligible() || l.Checked() == Vacuous
	return represented && !inQuestion && !quoted && !doubtful
}

// speedup returns a cell of a table. Medians of ratios are not transitive. So that an anchored column agrees with the
// choice, each of its cells is the variant's ratio to the leader, times the leader's ratio to the baseline.
func (d *decider) speedup(l, base *Line, settings ...Setting) *Figure {
	f := d.over(l, base, settings...)
	if d.followsChoice(f) && d.Leader != base {
		f.Summary = recentred(f.Summary, d.ratio(d.Leader, base, Store).Median/d.ratio(d.Leader, l, Store).Median)
	}
	return f
}

// followsChoice reports whether f belongs to an anchored column. A value of a sweep has direct ratios.
func (d *decider) followsChoice(f *Figure) bool {
	return f != nil && f.InStore() && d.anchored(d.Choice.Basis) && d.at == ""
}

// recentred replaces an estimate. Its interval can only grow, so it stays valid.
func recentred(s stats.Summary, median float64) stats.Summary {
	s.Median, s.Lo, s.Hi = median, min(s.Lo, median), max(s.Hi, median)
	return s
}

// quote computes the figures of the sentences. Each is the median of the ratios of paired samples.
func (d *decider) quote() {
	against := func(l, other *Line) *Figure {
		for _, settings := range d.preferences() {
			if f := d.over(l, other, settings...); f != nil && l != other {
				return f
			}
		}
		return nil
	}
	own := first(d.Lines, func(l *Line) bool { return l.Users && l.hasFigure() })
	if own != nil && d.Run.Facts.Baseline == "" && own.Variant != d.Baseline {
		d.Own = own
	}
	if d.Challenger != nil {
		d.Gain = d.Challenger.Speedup
	}
	if d.Challenger != d.Own {
		d.OverOwn = against(d.Leader, d.Own)
	}
	if d.Timestamps {
		d.WithXids = against(d.OtherClass, d.Leader)
	}
	for _, part := range d.Values {
		if !d.Swept && d.Gain != nil && d.Gain.InStore() && part.Scope.Most("work") == float64(TypicalWork) {
			if d.WithWork = d.At(part, d.Challenger); d.WithWork != nil && !d.WithWork.Short() {
				near := d.WithWork.Lo <= 1+rank.Margin && d.WithWork.Hi*(1+rank.Margin) >= 1
				d.WorkTies = near || part.Line(d.Gain.Of).Tied && part.Line(d.Baseline).Tied
			}
		}
	}
	if d.Leader != nil && len(d.Choice.Basis) > 0 && !d.Swept {
		d.findLosses()
	}
}

// findLosses quotes no figure without an interval, because the smallest of many single ratios is mostly noise.
func (d *decider) findLosses() {
	each := func(l *Line, other string, cases []rank.Case) (list []*Figure) {
		for _, b := range cases {
			list = append(list, inCase(d.Run, b, l.Variant, other))
		}
		return slices.DeleteFunc(list, func(f *Figure) bool { return f == nil })
	}
	var ranked, others []*Figure
	counted := scopeOf(d.Run, d.casesOf(d.Choice.Basis)...).Cases
	rest := Only(d.all, func(b rank.Case) bool { return !slices.Contains(counted, b.Row) })
	for _, l := range d.Lines {
		if l.Family != d.Leader.Family && (l.Timestamps || !d.Timestamps) {
			ranked = append(ranked, each(d.Leader, l.Variant, d.casesOf(d.Choice.Basis))...)
			others = append(others, each(d.Leader, l.Variant, rest)...)
		}
	}
	lowest := func(list []*Figure, limit *Figure) (low *Figure) {
		for _, f := range list {
			if !f.Short() && (limit == nil || f.Median < limit.Median) {
				low, limit = f, f
			}
		}
		return low
	}
	if d.Gain != nil && d.at != "" {
		d.Fewer = lowest(each(d.Challenger, d.Baseline, rest), d.Gain)
	}
	worst := lowest(ranked, nil)
	if worst != nil && !slices.ContainsFunc(ranked, func(f *Figure) bool { return f.Median < worst.Median }) {
		if d.Outside = lowest(others, worst); len(d.Named) != 1 || len(d.Scope.Cases) > 1 { // or else the table has it
			d.Worst = worst
		}
	}
}
