package plot

import (
	"cmp"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
)

// speedups is the figure of a chart of throughput ratios.
func speedups(over string) figure {
	return figure{text: func(y float64) string { return plain(y) + "×" }, name: "speed-up over " + over, fixed: true, order: 1, rules: []rule{{1, over}}, over: over}
}

// scorecard draws the short table: each variant's deciding figure over that of the baseline. It needs two variants,
// or one in several modes.
func (d *drawing) scorecard() []*Chart {
	v := d.verdict().Focus()
	if v == nil {
		return nil
	} else if len(v.Changes) > 0 {
		return d.modes(v)
	}
	c := &Chart{
		Name: "scorecard", title: scorecard.ChoiceTitle(v), subtitle: "speed-up over " + v.Baseline + "; higher is better",
		yLabel: "speed-up over " + v.Baseline, grouped: true, bars: largeBars, figure: speedups(v.Baseline),
	}
	if v.Gain != nil {
		c.subtitle = "speed-up over " + v.Baseline + " " + scorecard.Conditions(v.Gain) + "; higher is better"
	}
	for _, l := range v.Standings {
		if f := l.Speedup; f != nil {
			pt := single(f.Median, f.Unreliable, "")
			if !f.Short() {
				pt.lo, pt.hi = f.Lo, f.Hi
			}
			d.addBar(c, l, pt)
		}
	}
	if len(firstLines(c.panels)) < 2 {
		return nil
	}
	d.caption(c, "Whiskers: 95 % confidence interval, if there are enough samples.")
	c.caveat(strings.TrimSpace(scorecard.Caption(v) + " " + scorecard.ShortTable(v).Legend))
	noteFailed(c, failedIn(v))
	if hidden := verdict.Only(v.Choice.Chosen, func(name string) bool { return verdict.Hidden(d.run, name) }); len(hidden) > 0 {
		c.caveat(strings.Join(append([]string{"Not shown: " + format.List(hidden, "and") + "."},
			d.run.Designs.Notes(hidden)...), " "))
	}
	absent := verdict.Only(v.Standings, func(l *verdict.Line) bool { return l.Speedup == nil && !l.Failed })
	if len(absent) > 0 {
		c.caveat(format.List(verdict.Names(absent), "and") + " did not run these workloads in full.")
	}
	return c.dotted("figure")
}

// modes draws the throughput of the only variant in each mode.
func (d *drawing) modes(v *verdict.Verdict) []*Chart {
	variant, counted := v.Lines[0].Variant, "million "+unit(v.Modes[0].Row)+"s per second"
	c := &Chart{
		Name: "scorecard", title: scorecard.Headline(v), subtitle: counted + "; higher is better",
		yLabel: counted, grouped: true, bars: largeBars, figure: figure{text: plain, name: counted, fixed: true, order: 1},
	}
	for _, m := range v.Modes {
		const mega = 1e6
		c.dot("", counted, m.Row.Mode(), d.looks[variant],
			point{y: m.Rate.Median / mega, lo: m.Rate.Lo / mega, hi: m.Rate.Hi / mega, hollow: m.Unreliable})
	}
	d.caption(c, "Medians; whiskers: 95 % confidence interval, or the range with fewer than 6 samples.")
	return c.dotted("figure")
}

func failedIn(v *verdict.Verdict) []string {
	return verdict.Names(verdict.Only(v.Standings, func(l *verdict.Line) bool { return l.Failed }))
}

func (d *drawing) addBar(c *Chart, s *verdict.Line, pt point) {
	if !s.Eligible() {
		pt.note = string(s.Health())
	} else if d.run.Designs.Of(s.Variant).Models != "" {
		pt.note = "model"
	}
	c.dot("", c.figure.name, s.Variant, d.looks[s.Variant], pt)
	c.line("", s.Variant, d.looks[s.Variant]).grey = !s.Marked
}

const mostCurves = 4 // more lines would hide each other

// workCurve draws the speed-ups of the verdict against the added work, in one low panel. The choice and the user's
// designs come first.
func (d *drawing) workCurve() []*Chart {
	v := d.verdict()
	if v == nil || v.Swept {
		return nil
	}
	w := verdict.Sweep{Key: oltp.WorkKey, About: "CPU time added to each transaction", Baseline: v.Baseline}
	marked := verdict.Only(v.Standings, func(l *verdict.Line) bool { return l.Marked })
	lines := map[string]bool{}
	for _, l := range append(marked, verdict.Only(v.Standings, func(l *verdict.Line) bool { return !l.Marked })...) {
		for _, part := range v.Values {
			f := v.At(part, l)
			if f != nil && l.Variant != v.Baseline && (len(lines) < mostCurves || lines[l.Variant]) {
				value, _ := f.Cases[0].Param(oltp.WorkKey)
				w.Points = append(w.Points,
					verdict.Point{Variant: l.Variant, Line: l.Variant, Value: cmp.Or(value, "0"), OverBaseline: f})
				w.Row, lines[l.Variant] = f.Cases[len(f.Cases)-1], true
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}
	for _, row := range v.Run.Work {
		percent, _ := row.Metric("write-conflicts-percent")
		w.Conflicts = max(w.Conflicts, percent)
	}
	c := &Chart{
		Name: "sweep-work-mean", title: "Speed-up by transaction time", yLabel: "over " + w.Baseline,
		figure: speedups(w.Baseline), low: true,
	}
	charts := d.fillSweeps(c, []verdict.Sweep{w}, "paired samples", func(p verdict.Point) (point, int) {
		return speedupPoint(p.OverBaseline)
	})
	if left := verdict.Only(v.Standings, func(l *verdict.Line) bool { return !l.Failed && !c.shows(l.Variant) }); len(left) > 0 {
		c.caveat("Not shown: " + format.List(verdict.Names(left), "and") + ".")
	}
	c.subtitle = "throughput over that of " + w.Baseline + " (" + w.Row.Workload + " on " +
		scorecard.Threads(w.Points[0].OverBaseline.Scope, "worker") + ")"
	return charts
}

func speedupPoint(f *verdict.Figure) (pt point, samples int) {
	if f == nil {
		return point{}, 0
	}
	return point{y: f.Median, lo: f.Lo, hi: f.Hi, hollow: f.Unreliable}, f.N
}
