package scorecard

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// A Standing is a row of the short table, and a bar of the plot.
type Standing struct {
	*Line
	Speedup Speedup     // the deciding figure over that of the baseline
	Marked  bool        // it is the choice, or a design of the user's
	Held    *result.Row // its case with the longest reader, or nil
}

// has reports whether l has a figure in each of the settings, and there is one at least.
func (l *Line) has(settings []Setting) bool {
	lacks := func(s Setting) bool { return l.rates[s] == nil }
	return l != nil && len(settings) > 0 && !slices.ContainsFunc(settings, lacks)
}

// deciding returns the settings of the ranking. If there is none, or if the baseline has not run them, it returns
// the baseline's setting that is closest to a database. It prefers one that another variant has too.
func (c *Card) deciding() []Setting {
	for _, least := range []int{2, 1} {
		for _, settings := range [][]Setting{c.choice.basis, {Store}, {Sessions}, {Trace}, {Alone}} {
			has := func(l *Line) bool { return l.has(settings) }
			if has(c.Line(c.Baseline)) && len(only(c.Lines, has)) >= least {
				return settings
			}
		}
	}
	return nil
}

// speedup returns the deciding figure of l over that of the baseline.
func (c *Card) speedup(l *Line) (s Speedup) {
	settings := c.deciding()
	if l.has(settings) {
		s.Summary = c.lead(l, c.Line(c.Baseline), settings)
		s.Unreliable = slices.ContainsFunc(settings, func(in Setting) bool { return l.Speedups[in].Unreliable })
	}
	return s
}

// rate returns the deciding figure of l, which must have it. The variants are measured at different times, so it is
// the rate of the baseline times the speed-up.
func (c *Card) rate(l *Line) float64 {
	base, settings := c.Line(c.Baseline), c.deciding()
	rates := base.mean(settings)
	if base.InFinal() && slices.Equal(settings, []Setting{Store}) {
		rates = base.final
	}
	return stats.Summarize(rates).Median * c.speedup(l).Median
}

// wins reports whether the verdict recommends l, or calls it the leader.
func (c *Card) wins(l *Line) bool {
	return l == c.choice.leader() || c.choice.outcome == decided && slices.Contains(c.choice.chosen, l)
}

// folded reports whether the default variant of its design stands for l.
func (c *Card) folded(l *Line) bool {
	head := l.defaultAmong(c.Lines)
	rivalled := slices.ContainsFunc(c.Lines, func(other *Line) bool { return !other.sameDesign(l) })
	return head != nil && head.Objection() == "" && rivalled && !c.facts.OwnVariants && !l.users &&
		l.Variant != c.Baseline && !c.wins(l) && l.Objection() == "" && (l.Check == nil || l.Check.Passed())
}

func (c *Card) unfolded(lines []*Line) []*Line {
	return only(lines, func(l *Line) bool { return !c.folded(l) })
}

// focus returns the card behind the headline, the short table and the plot. It is nil for a sweep without a long
// reader, which has no single figure.
func (c *Card) focus() *Card {
	if c = c.adoptable(); !c.Swept() {
		return c
	}
	if held := c.held(); held != nil {
		for _, part := range c.values() {
			if own := part.held(); own != nil && own.Row.FullName() == held.Row.FullName() {
				return part
			}
		}
	}
	return nil
}

// Standings returns the variants with the fastest first. It returns none for a sweep.
func (c *Card) Standings() (list []Standing) {
	if c = c.focus(); c == nil {
		return nil
	}
	for _, l := range c.unfolded(c.Lines) {
		s := Standing{Line: l, Speedup: c.speedup(l), Marked: c.wins(l) && c.choice.outcome != allTie || l.users}
		if held := c.held(); held != nil {
			s.Held = held.Entries[l.Variant].Row
		}
		list = append(list, s)
	}
	slices.SortStableFunc(list, func(a, b Standing) int { return cmp.Compare(b.Speedup.Median, a.Speedup.Median) })
	return list
}

// Table returns the heads of the short table, and the cells of each of the [Card.Standings].
func (c *Card) Table() (heads []string, rows [][]string) {
	if c = c.focus(); c == nil {
		return nil, nil
	}
	unit, held := "ops/s", c.held()
	if slices.Equal(c.deciding(), []Setting{Store}) {
		unit = "commits/s"
	}
	if heads = []string{"variant"}; held != nil {
		heads = append(heads, "heap growth", "old versions")
	}
	for _, s := range c.Standings() {
		row, rate := []string{format.Line(s.Variant)}, Missing
		if c.isModel(s.Line) {
			row[0] += "†"
		}
		if held != nil {
			row = append(row, heapGrowth(held, s.Line), oldVersions(held, s.Line))
		}
		if s.Speedup.N > 0 {
			rate = format.Scaled(c.rate(s.Line))
		}
		rows = append(rows, append(row, c.cell(s.Line, s.Speedup), rate, s.status()))
	}
	return append(heads, "speed-up over "+format.Line(cmp.Or(c.Baseline, "the baseline")), unit, "check"), rows
}

func (c *Card) isModel(l *Line) bool { return c.run.Designs.Of(l.Variant).Models != "" }

// cell returns a speed-up of l with its interval.
func (c *Card) cell(l *Line, s Speedup) string {
	text := summary.Factor(s.Median)
	if s.Unreliable {
		text = "?" + text
	}
	if s.N == 0 {
		return Missing
	} else if !s.Short() && l.Variant != c.Baseline {
		text += format.PlusMinus(s.Spread())
	}
	return text
}

// status is the worst result of the check and the endurance run.
func (l *Line) status() string {
	switch {
	case !l.Failed && l.Objection() != "":
		return l.Verdict()
	case !l.Failed && l.Check != nil && l.Check.Passed():
		return Passed
	}
	return l.checked()
}

// Scope says what the short table measures.
func (c *Card) Scope() string {
	if c = c.focus(); c == nil || c.deciding() == nil {
		return ""
	}
	cases := c.casesOf(c.deciding())
	text := "Throughput " + c.phrase(c.deciding()) + "; " + cases[0].Row.Mode() + "; " + c.cpus(cases) + "."
	if c.onStoreStage() {
		text = "In-memory " + strings.Join(c.families(cases), ", ") + "; " + c.cpus(cases) + "."
	}
	if held := c.held(); held != nil && len(cases) > 1 {
		text += " Memory on " + held.Row.FullName() + "."
	}
	var heads []string
	for _, l := range only(c.Lines, c.folded) {
		heads = addOnce(heads, l.Family)
	}
	for _, head := range heads {
		text += " " + head + " stands for its variants."
	}
	return text
}

// onStoreStage reports whether the store's default workloads decide.
func (c *Card) onStoreStage() bool { return !c.ownMix && slices.Equal(c.deciding(), []Setting{Store}) }

// cpus counts those that the cases could keep busy.
func (c *Card) cpus(cases []rank.Case) string {
	return format.Plural(busyCPUs(c.run, mostThreads(cases)), "CPU")
}
