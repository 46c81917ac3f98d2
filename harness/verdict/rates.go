package verdict

import (
	"math"
	"slices"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// mostDrift is the ratio of a variant's speeds in two stages beyond which its rate depends on the stage.
const mostDrift = 1.2

// readRates gives each line with a speed-up its rate, and the time of a transaction. Neither depends on the baseline.
//
// The variants are measured at different times, and a machine's speed drifts. So all rates are multiples of one
// median, by the speed-ups over that variant.
func (d *decider) readRates(settings []Setting) {
	level := d.rateLevel(settings)
	if level == nil {
		return
	}
	median := d.over(level, level, settings...).base
	isDefault := level.Variant == d.defaultBaseline || usersWithXids(level)
	rate := func(l *Line) float64 {
		f := d.speedup(l, level, settings...)
		if level == d.Leader && !isDefault && d.followsChoice(f) {
			// The table divides by this ratio. For an even number of pairs, it is not quite the inverse of f.
			return median / d.ratio(level, l, Store).Median
		}
		return median * f.Median
	}
	faster := median // of the two, because the other may wait for a lock
	if d.Leader.has(settings...) {
		faster = max(faster, rate(d.Leader))
	}
	d.RatesFromFinal = d.Scope.InStore() && level.InFinal()
	for _, l := range d.Lines {
		if f := l.Speedup; f != nil {
			l.Rate, l.Derived = rate(l), d.RatesFromFinal && !l.InFinal()
			f.Transaction = d.transactionTime(f.Scope, faster)
		}
		if d.RatesFromFinal && l.InFinal() && l.inStore() {
			d.compareStages(l, level)
		}
	}
}

// compareStages compares the final of l with its earlier samples of the same cases.
func (d *decider) compareStages(l, level *Line) {
	change := func(a, b stats.Summary) float64 { return max(a.Median/b.Median, b.Median/a.Median) }
	if x := change(stats.Summarize(l.final.Rates), stats.Summarize(l.means[Store].Rates)); x > mostDrift {
		d.Drift = max(d.Drift, x)
	}
	now, before := l.final.Rates.Over(level.final.Rates), l.means[Store].Rates.Over(level.means[Store].Rates)
	if apart := now.Lo > before.Hi || before.Lo > now.Hi; apart && change(now, before) > closeLead {
		d.RatioDrift = max(d.RatioDrift, change(now, before))
	}
}

// rateLevel returns the variant whose median rate stands as it is. That is the default baseline if possible, so that
// the usual table has rates in the ratios of its speed-ups. Beside a final, it is a finalist.
func (d *decider) rateLevel(settings []Setting) *Line {
	order := slices.Concat([]*Line{first(d.Lines, usersWithXids), d.Line(measured.Baseline)}, d.Lines)
	order = Only(order, func(l *Line) bool { return l.has(settings...) })
	if finalist := first(order, (*Line).InFinal); finalist != nil && d.Scope.InStore() {
		return finalist
	}
	return first(order, (*Line).hasFigure)
}

// usersWithXids reports whether l is a user's engine with xids, which a run takes as its baseline.
func usersWithXids(l *Line) bool { return l.Adapted && !l.Timestamps }

// transactionTime returns [Figure.Transaction] for so many commits per second.
func (d *decider) transactionTime(s Scope, rate float64) (ns float64) {
	if !s.InStore() || s.Most("flush") > 0 {
		return 0
	}
	ns = 1e9 / rate
	for _, row := range s.Cases {
		ns *= math.Pow(float64(BusyCPUs(d.Run, row.Threads)), 1/float64(len(s.Cases)))
	}
	return ns
}
