// Package scorecard reduces all stages of a run to a verdict and one line for each
// variant. The terminal, the report, the plot and the paper all use it.
package scorecard

import (
	"math"
	"slices"
	"sync"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/rank"
)

// A Setting is a column of speed-ups.
type Setting int

const (
	Alone Setting = iota // the manager's own workloads, with plain calls
	Trace
	Sessions // the manager's own workloads, through sessions
	Store
	Settings // their number
)

var settingOf = map[result.Kind]Setting{
	result.KindCalls: Alone, result.KindTrace: Trace, result.KindStore: Store, result.KindLevels: Store,
	result.KindSessions: Sessions, result.KindHorizon: Sessions,
}

func (s Setting) String() string { return [...]string{"alone", "trace", "sessions", "store"}[s] }

// Phrase completes "the throughput of a manager".
func (s Setting) Phrase() string {
	return [...]string{"alone", "on the trace", "with sessions", "in the store"}[s]
}

// A Card summarizes one run.
type Card struct {
	Baseline string // "" if no variant has samples
	Lines    []*Line

	run    *result.Run // without the variants that failed
	facts  result.RunFacts
	named  []rank.Case // the workloads that the user has named
	ownMix bool        // the cases of Store are among those, and not from the store stage
	cases  [Settings][]rank.Case
	final  []rank.Case // see final.go
	choice choice      // among all variants, unless there is a condition

	condition string // under which the choice holds, as a clause; see adoptable.go

	at     string           // the value of a parameter for which this card stands, or ""; see values.go
	record *[]result.Choice // gets the rankings, unless it is nil; see stored.go
	values func() []*Card   // a card for each value of the sweep, or else of the curve over work
}

// A Line is the result of one variant.
type Line struct {
	Variant string
	result.DesignFacts
	Failed    bool              // it violated the contract, and has no figures
	Check     *result.Check     // nil if that stage did not run
	Endurance *result.Endurance // likewise
	Response  *result.Response  // likewise; at the lowest rate
	Speedups  [Settings]Speedup

	rates     [Settings]rank.Series
	weights   [Settings]int // in a mean of settings
	final     rank.Series   // in the store; nil unless the variant was in the final
	disturbed bool          // some sample of Response was
	users     bool          // the design is not built in
}

// A Speedup is a ratio of throughputs. N is 0 if it was not measured.
type Speedup struct {
	stats.Summary
	Unreliable bool // threads waited for a CPU in most samples of most cases
}

// New returns the scorecard of r, or nil if r has none. failed names variants that violated the
// contract outside of r.
func New(r *result.Run, failed []string) *Card {
	if !r.Scorecard {
		return nil
	}
	return Ranking(r, failed)
}

// Ranking is like [New], but also serves a run that shows no scorecard. It returns nil if an older release has
// ranked such a run by the rule of package summary, or if r ranks nothing.
func Ranking(r *result.Run, failed []string) *Card { return ranking(r, failed, "", nil) }

func ranking(r *result.Run, failed []string, at string, record *[]result.Choice) *Card {
	if !r.Scorecard && !r.RanksByStore {
		return nil
	}
	failed = slices.Clone(failed)
	for _, v := range Violations(r) {
		failed = append(failed, v.Variant)
	}
	c := &Card{run: r.Without(failed), facts: r.About(), at: at, record: record}
	c.values = sync.OnceValue(c.rankValues)
	line := func(variant string) *Line {
		if c.Line(variant) == nil {
			facts := r.AboutVariant(variant)
			c.Lines = append(c.Lines, &Line{Variant: variant, DesignFacts: facts,
				Failed: slices.Contains(failed, variant), users: facts.Adapted || r.Designs.Of(variant).Source != ""})
		}
		return c.Line(variant)
	}
	for i, check := range r.Checks {
		line(check.Variant).Check = &r.Checks[i]
	}
	for _, variant := range slices.Concat(r.Variants(), r.StoreRun().Variants()) {
		line(variant)
	}
	for _, skip := range r.Skipped {
		line(skip.Variant)
	}
	for _, v := range Violations(r) {
		line(v.Variant)
	}
	for i, e := range c.run.Endurance {
		line(e.Variant).Endurance = &c.run.Endurance[i]
	}
	for _, row := range c.run.Clients {
		if l := c.Line(row.Variant); l != nil && len(row.Responses) > 0 {
			l.Response, l.disturbed = &row.Responses[0], r.Disturbed(&row, row.Responses[0].Slices...)
		}
	}
	if len(c.Lines) == 0 {
		return nil
	}
	c.collect()
	for s := range Settings {
		c.relate(s)
	}
	c.readFinal()
	c.choice = c.choose(c.Lines)
	c.anchor()
	return c
}

// Line returns the line of a variant, or nil.
func (c *Card) Line(variant string) *Line {
	if i := slices.IndexFunc(c.Lines, func(l *Line) bool { return l.Variant == variant }); i >= 0 {
		return c.Lines[i]
	}
	return nil
}

// collect sorts the cases into the settings. The means of a setting must be comparable, so
// Alone and Sessions have only the cases that all of their variants ran. A variant that ran none is not among these.
func (c *Card) collect() {
	if m := rank.New(c.run); m != nil {
		c.Baseline = m.Baseline
		cases := measured(rank.WithoutFullTraces(m.Highest()))
		if c.facts.Named {
			c.named = cases
		}
		for _, b := range cases {
			if c.facts.Named || !c.run.RanksByStore || !rank.Unequal(c.run, b.Row) {
				s := settingOf[b.Row.About().Kind]
				c.cases[s] = append(c.cases[s], b)
			}
		}
		for _, s := range []Setting{Alone, Sessions} {
			ran := slices.DeleteFunc(c.run.Variants(), func(v string) bool { return !rank.Ran(c.cases[s], v) })
			c.cases[s] = slices.DeleteFunc(c.cases[s], func(b rank.Case) bool { return len(b.Entries) < len(ran) })
		}
	}
	c.ownMix = len(c.cases[Store]) > 0 && c.run.RanksByStore
	if m := rank.New(c.run.StoreRun()); m != nil && !c.ownMix {
		if c.cases[Store] = measured(m.Cases(m.Ends()...)); c.Baseline == "" || m.Baseline == c.facts.Baseline {
			c.Baseline = m.Baseline
		}
	}
}

// Columns returns the settings that the card shows. Runs of older releases have no Sessions.
func (c *Card) Columns() []Setting {
	if len(c.cases[Sessions]) == 0 {
		return []Setting{Alone, Trace, Store}
	}
	return []Setting{Alone, Trace, Sessions, Store}
}

// measured drops the cases that no variant ran in full.
func measured(cases []rank.Case) []rank.Case {
	return slices.DeleteFunc(cases, func(b rank.Case) bool { return len(b.Entries) == 0 })
}

// relate sets the speed-ups in one setting.
func (c *Card) relate(s Setting) {
	base := rank.Overall(c.cases[s], c.Baseline, math.MaxInt)
	var families []string
	for _, b := range c.cases[s] {
		families = addOnce(families, b.Row.Workload)
	}
	for _, l := range c.Lines {
		if l.weights[s] = 1; c.facts.Named { // each workload that the user has named counts the same
			l.weights[s] = max(len(families), 1)
		}
		mean := rank.Overall(c.cases[s], l.Variant, math.MaxInt)
		if l.rates[s] = mean.Rates; mean.Rates != nil && base.Rates != nil {
			l.Speedups[s] = Speedup{mean.Rates.Over(base.Rates), mean.Unreliable}
		}
	}
}

// Over returns the throughput of l over that of other. N is 0 if either lacks the setting.
// Medians of ratios are not transitive, so the estimate is the one that a reader gets from the table.
func (l *Line) Over(other *Line, s Setting) stats.Summary {
	return tabled(l.paired(other, s), l.Speedups[s].Summary, other.Speedups[s].Summary)
}

// lead is like [Line.Over], for the mean of some settings.
func (c *Card) lead(l, other *Line, settings []Setting) stats.Summary {
	if len(settings) == 1 {
		return l.Over(other, settings[0])
	}
	base := c.Line(c.Baseline)
	return tabled(l.paired(other, settings...), l.paired(base, settings...), other.paired(base, settings...))
}

// tabled gives a ratio the quotient of two speed-ups as its estimate, if both exist.
func tabled(ratio, speedup, other stats.Summary) stats.Summary {
	if speedup.N == 0 || other.N == 0 {
		return ratio
	}
	return recentred(ratio, speedup.Median/other.Median)
}

// paired is the median of the ratios within a round. It prefers the rounds of the final.
func (l *Line) paired(other *Line, settings ...Setting) stats.Summary {
	if slices.Equal(settings, []Setting{Store}) && l.final != nil && other.final != nil {
		return l.final.Over(other.final)
	}
	return l.mean(settings).Over(other.mean(settings))
}

// BestRival returns the fastest variant of another design in a setting, recommended or not, or nil.
func (c *Card) BestRival(of *Line, s Setting) (rival *Line) {
	lowest := math.Inf(1)
	for _, l := range c.rivals() {
		if r := of.Over(l, s); r.N > 0 && r.Median < lowest && !l.sameDesign(of) {
			rival, lowest = l, r.Median
		}
	}
	return rival
}

func (l *Line) sameDesign(other *Line) bool { return l.Family == other.Family }

func names(lines []*Line) (names []string) {
	for _, l := range lines {
		names = append(names, l.Variant)
	}
	return names
}

// only returns the lines that keep selects.
func only(lines []*Line, keep func(*Line) bool) []*Line {
	return slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return !keep(l) })
}
