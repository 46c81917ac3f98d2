package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Split divides the time of a commit in the store, in ns. That time is the number of CPUs divided by the commits per
// second, so it includes failed attempts and the vacuum.
//
// For example, two CPUs commit 500,000 times a second, so a commit takes 4 µs. They are idle for a quarter of the time,
// so 1 µs is Waiting. On a manager that costs almost nothing, a commit takes 1.2 µs, which is Store. The other
// 1.8 µs are Manager. Any waiting on that manager belongs to Store, because no design can save it.
type Split struct {
	Store   float64 // the same for all variants
	Manager float64 // with the work that the design causes in the store and in the Go runtime, and with any spinning
	Waiting float64 // 0 if the system reports no CPU time
}

// split compares each variant with the unsafe manager of the store stage, whose samples are paired with theirs.
func (d *decider) split() {
	if !d.OnStage(d.Scope) || d.Leader == nil || d.Leader.Speedup == nil {
		return
	}
	rows := d.Run.StoreRun().Rows
	// mean returns the mean of a figure for each round, weighted like the rates. It is nil if the variant lacks a case.
	mean := func(variant string, figure func(s measured.Slice, cpus int) float64) rank.Series {
		cases := make([]rank.Case, len(d.Scope.Cases))
		for i, c := range d.Scope.Cases {
			var part rank.Series
			if at := slices.IndexFunc(rows, func(row measured.Row) bool {
				return row.Variant == variant && row.Threads == c.Threads && row.FullName() == c.FullName()
			}); at >= 0 {
				for _, s := range rows[at].Slices {
					part = append(part, figure(s, BusyCPUs(d.Run, c.Threads)))
				}
			}
			cases[i] = rank.Case{Row: c, Entries: map[string]rank.Entry{variant: {Rates: part}}}
		}
		return rank.Overall(cases, variant).Rates
	}
	rate := func(s measured.Slice, _ int) float64 { return s.Rate() }
	running := func(variant string) float64 {
		return stats.Summarize(mean(variant, func(s measured.Slice, cpus int) float64 {
			if s.Running == 0 {
				return 1
			}
			d.KnowsWaiting = true
			return min(s.Running/float64(cpus), 1)
		})).Median
	}
	floor, leader := rank.Entry{Rates: mean(measured.Reference, rate)}, d.Leader.means[Store]
	if d.Headroom = newFigure(d.Run, measured.Reference, d.Leader.Variant, floor, leader, d.cases[Store]...); d.Headroom == nil {
		return
	}
	store := d.transactionTime(d.Scope, d.Leader.Rate*d.Headroom.Median)
	storeWaits := store * (1 - running(measured.Reference))
	for _, l := range d.Lines {
		if l.Speedup != nil {
			total := d.transactionTime(d.Scope, l.Rate)
			added := max(total-store, 0)
			waiting := min(max(total*(1-running(l.Variant))-storeWaits, 0), added)
			l.Split = &Split{Store: total - added, Manager: added - waiting, Waiting: waiting}
		}
	}
}
