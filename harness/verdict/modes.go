package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Mode is the throughput of the only variant of a run in one of several modes.
type Mode struct {
	Row  *measured.Row // any of its cases
	Rate stats.Summary
	rank.Entry
}

// A ModeChange is the effect of pinning, or else of a setting of the Go GC.
type ModeChange struct {
	*Figure
	With, Without *measured.Row // a case of each mode
}

// Clear reports whether the interval lies beyond [rank.Margin] on either side.
func (c ModeChange) Clear() bool {
	return !c.Short() && (c.Lo > 1+rank.Margin || c.Hi < 1/(1+rank.Margin))
}

// Slight reports whether the interval rules out a difference that matters.
func (c ModeChange) Slight() bool { return !c.Short() && furtherSamples(c.Summary) == 0 }

// compareModes gives a run of one variant something to compare. Each change is between two modes that differ in one
// way, so that it has one cause. The effects of pinning come first.
func (d *decider) compareModes() {
	if d.Choice.Outcome != OneMeasured || !d.Run.Facts.Named || d.Run.Facts.Swept != "" {
		return
	}
	var cases []rank.Case
	for _, row := range d.Run.Measured() {
		if slices.ContainsFunc(d.Modes, func(m Mode) bool { return m.Row.Mode() == row.Mode() }) {
			continue
		}
		part := *d.Run
		part.Rows = slices.DeleteFunc(slices.Clone(part.Rows), func(r measured.Row) bool { return r.Mode() != row.Mode() })
		own := withSamples(rank.New(&part).Highest())
		if cases == nil {
			cases = own
		}
		if e := rank.Overall(own, row.Variant); len(own) == len(cases) && e.Rates != nil {
			d.Modes = append(d.Modes, Mode{row, stats.Summarize(e.Rates), e})
		}
	}
	for _, ofPinning := range []bool{true, false} {
		for i, a := range slices.Backward(d.Modes) {
			for k, b := range d.Modes {
				pinning := a.Row.GC == b.Row.GC && a.Row.Pinned && !b.Row.Pinned
				if gc := a.Row.Pinned == b.Row.Pinned && k < i; ofPinning && pinning || !ofPinning && gc {
					f := newFigure(d.Run, a.Row.Variant, b.Row.Variant, spread(a.Entry, b.Entry), spread(b.Entry, a.Entry), cases...)
					d.Changes = append(d.Changes, ModeChange{f, a.Row, b.Row})
				}
			}
		}
	}
}

// spread returns those samples of e that are from about the rounds of the other mode, which may have fewer.
func spread(e, other rank.Entry) rank.Entry {
	all, n := e.Rates, min(len(e.Rates), len(other.Rates))
	e.Rates = make(rank.Series, n)
	for i := range n {
		e.Rates[i] = all[i*len(all)/n]
	}
	return e
}
