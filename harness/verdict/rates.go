package verdict

import (
	"math"
	"slices"

	"xidlab/internal/measured"
)

// readRates gives each line with a speed-up its rate, and the time of a transaction. Neither depends on the baseline.
//
// A machine's speed drifts, which only paired ratios cancel. So all rates are multiples of one median, by the speed-ups
// over that variant. It is the default baseline if possible, so the usual table has rates in the ratios of its speed-ups.
func (d *decider) readRates(settings []Setting) {
	order := slices.Concat([]*Line{first(d.Lines, usersWithXids), d.Line(measured.Baseline)}, d.Lines)
	level := first(order, func(l *Line) bool { return l.has(settings...) })
	if level == nil {
		return
	}
	median := d.over(level, level, settings...).base
	rate := func(l *Line) float64 { return median * d.speedup(l, level, settings...).Median }
	faster := median // of the two, because the other may wait for a lock
	if d.Leader.has(settings...) {
		faster = max(faster, rate(d.Leader))
	}
	for _, l := range d.Lines {
		if f := l.Speedup; f != nil {
			l.Rate, f.Transaction = rate(l), d.transactionTime(f.Scope, faster)
		}
	}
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
