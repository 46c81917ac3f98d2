package experiment

import (
	"cmp"
	"slices"
	"time"
)

// needs are the blocks that an undecided benchmark waits for.
type needs struct {
	first, confirmation bool
	long                urgency
	failUpheld          bool // its long blocks so far agree with a FAIL
}

func (n needs) short() bool { return n.first || n.confirmation }

func (n needs) with(o needs) needs {
	return needs{n.first || o.first, n.confirmation || o.confirmation, max(n.long, o.long), n.failUpheld || o.failUpheld}
}

// An urgency is a reason for a long block. The highest goes first.
type urgency int

const (
	noLongBlock urgency = iota
	weakAgreement
	uncheckedPass
	disagreement
	uncheckedFail
)

// dueLong returns the subject that gets a long block next, or -1. Short blocks go first, except
// that a FAIL is checked at once while the run's verdict depends on it, if that takes at most a
// tenth of the budget. A larger share would leave other regressions undecided.
func (cfg *Config) dueLong(subjects []*Subject, reports []Report, left time.Duration, shortDue bool) int {
	failing := slices.ContainsFunc(reports, func(r Report) bool {
		return (r.Verdict == Fail || r.needs.failUpheld) && !cfg.accepts(r.Benchmark)
	})
	if cfg.longSlice == nil || shortDue && failing {
		return -1
	}
	var unchecked time.Duration
	for i, b := range subjects {
		if reports[i].needs.long == uncheckedPass {
			unchecked += b.longCost()
		}
	}
	var due []int
	for i, b := range subjects {
		need, room := reports[i].needs.long, b.longCost()
		if need == uncheckedPass { // if not all fit anyway, leave time to outvote one noisy block
			room = min(3*room, unchecked)
		}
		atOnce := need == uncheckedFail && room <= cfg.Budget/10 && !cfg.accepts(b.Benchmark)
		if need != noLongBlock && room <= left && (!shortDue || atOnce) {
			due = append(due, i)
		}
	}
	if len(due) == 0 {
		return -1
	}
	rank := func(r *Report) urgency {
		if r.needs.long == uncheckedPass && unchecked <= left/2 { // a long disagreement must not crowd out a few checks
			return disagreement
		}
		return r.needs.long
	}
	return slices.MaxFunc(due, func(i, k int) int {
		x, y := &reports[i], &reports[k]
		return cmp.Or(cmp.Compare(rank(x), rank(y)), cmp.Compare(y.Long.N, x.Long.N), cmp.Compare(x.First.Slowdown, y.First.Slowdown))
	})
}
