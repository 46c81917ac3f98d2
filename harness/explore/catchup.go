package explore

import (
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/horizon"
	"xidlab/internal/onerow"
	"xidlab/internal/sched"
)

// promptLag is the most transactions that each execution can afford for a lagging horizon.
const promptLag = 8

// lagsBriefly reports whether the lagging horizon of a new manager passes two commits in turn, each within
// promptLag transactions. The manager offers only sessions.
func lagsBriefly(m core.Manager) bool {
	return sched.Sequential(func() { // the searches report any other failure
		wrapped := onerow.Wrap(m)
		catchUp(wrapped, promptLag)
		catchUp(wrapped, promptLag)
	}) == nil
}

// idleAfterThreads reports whether the threads of a program over sessions leave no transaction and no guard.
func (s *script) idleAfterThreads() bool {
	open := 0
	for _, st := range slices.Concat(s.setup, slices.Concat(s.threads...)) {
		switch st.Op {
		case follow.Begin, follow.Retain:
			open++
		case follow.Commit, follow.Rollback, follow.Release:
			open--
		}
	}
	return open == 0
}

// checkCatchUp panics if a manager with only sessions has a horizon that stays behind. All sessions are closed.
func (c *client) checkCatchUp() {
	if !c.SessionsOnly || c.ignoresLag || c.Lags && !c.briefLag {
		return
	}
	c.checksLag = true
	checkIdle(c.Manager, "in the end")
	if f := sched.Sequential(func() { catchUp(c.Manager, core.MaxHorizonLag); sched.Settle() }); f != nil {
		if f.Kind == sched.Panic || f.Kind == sched.Deadlock {
			f.Text += "\nThe model checker was running a further transaction, to see the horizon catch up."
		}
		panic(f)
	}
	c.checksLag = false
}

// A lagIgnored is a manager whose horizon need not catch up. A search stops at its first violation, so it runs
// again on such a manager if that violation is a lag.
type lagIgnored struct{ core.SessionsOnly }

// executionsAfterLag limits that second search.
const executionsAfterLag = 2000

func ignoringLag(open func() core.Manager) func() core.Manager {
	return func() core.Manager {
		only, _ := core.AsSessionsOnly(open())
		return lagIgnored{only}
	}
}

func rowsOf(m core.Manager) *onerow.Manager { return m.(core.SessionsOnly).Design.(*onerow.Manager) }

// checkIdle panics if an idle result of [onerow.Wrap] has an exact horizon that is not above every mark.
func checkIdle(m core.Manager, when string) {
	if rows := rowsOf(m); !rows.HorizonLags() {
		if h, mark := rows.Horizon(), rows.HighestMark(); h <= mark && mark != core.None {
			panic(behind(h, mark, when) + "\nIf it lags by design, xbench check tests whether it may declare that.")
		}
	}
}

func behind(h, mark core.Xid, when string) sched.Breach {
	return sched.Breach(fmt.Sprintf("%s\nHorizon is %d %s, but must be above the mark %d.\n"+
		"Look for a reader that is still counted, a commit that was not published, or a stale cache.",
		horizon.Behind, h, when, mark))
}

// catchUp commits a transaction on an idle result of [onerow.Wrap], and panics unless the horizon passes it.
// A leaked guard may hold back no earlier commit. A lagging horizon gets further transactions.
func catchUp(m core.Manager, further int) {
	rows, s := rowsOf(m), core.Open(m)
	_, _ = s.Begin() // the programs check the results of these calls
	_ = s.Commit()
	for mark, n := rows.HighestMark(), 0; rows.HorizonLags(); n++ {
		h := rows.Horizon()
		if h > mark {
			break
		} else if n == further {
			s.Close()
			panic(behind(h, mark, fmt.Sprintf("after %d further transactions", n)))
		}
		_, _ = s.Begin()
		_, _ = s.Retain()
		_ = s.Commit()
		_ = s.Release()
		sched.Idle()
	}
	s.Close()
	checkIdle(m, "after one further commit")
}
