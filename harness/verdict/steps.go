package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
)

// MainDesigns are the variants with one lock, with shards and with epochs.
var MainDesigns = []string{"rwmutex", "sharded", "epoch"}

// readSteps compares each main design with the one before, if the store stage decides. The steps are quotients of the
// table's speed-ups, so their product is the gain in the table. A step to or from the choice is also a paired ratio.
func (d *decider) readSteps() {
	lines := d.lines(MainDesigns)
	if !d.OnStage(d.Scope) || !byStore(d.Choice.Basis) || d.at != "" || slices.ContainsFunc(lines, func(l *Line) bool { return l == nil || l.Speedup == nil || l.Users }) {
		return
	}
	for i, l := range lines[1:] {
		f := d.over(l, lines[i], Store)
		f.Summary = recentred(f.Summary, l.Rate/lines[i].Rate)
		d.Steps = append(d.Steps, f)
	}
}

// readAlone finds the microbenchmark for the slide on threads. It is the first one through sessions that the two variants
// of the gain have run, or else their first one.
func (d *decider) readAlone() {
	if d.Gain == nil {
		return
	}
	cases := Only(slices.Concat(d.cases[Sessions], d.cases[Alone]), func(b rank.Case) bool {
		return b.Rates(d.Gain.Of) != nil && b.Rates(d.Gain.Over) != nil
	})
	guarded := func(b rank.Case) bool { return b.Row.FullName() == guardedLoad }
	if len(cases) > 0 {
		d.Alone = inCase(d.Run, cases[max(slices.IndexFunc(cases, guarded), 0)], d.Gain.Of, d.Gain.Over)
	}
}

// guardedLoad makes the calls of a transaction in the store.
const guardedLoad = "session-guarded"

// PaddingCases returns the cases of the stage on padding as a run of their own.
func PaddingCases(r *measured.Run) *measured.Run { return storeRun(r, r.Padding) }

// readPadding compares the pool with and without padding, at the highest thread count.
func (d *decider) readPadding() {
	r := PaddingCases(d.Run)
	if both := r.Variants(); len(both) == 2 {
		d.Padding = inCase(r, rank.New(r).Highest()[0], both[0], both[1])
	}
}
