package explore

import (
	"fmt"

	"xidlab/core"
	"xidlab/internal/onerow"
	"xidlab/internal/sched"
)

// promptLag is the most transactions that each execution can afford for a lagging horizon.
const promptLag = 8

// lagsBriefly reports whether the lagging horizon of a new manager passes two commits in turn, each within
// promptLag transactions. The manager offers only sessions.
func lagsBriefly(m core.Manager) (brief bool) {
	sched.Sequential(func() { // the searches report a failure
		wrapped := onerow.Wrap(m)
		brief = catchUp(wrapped, promptLag) == nil
		brief = brief && catchUp(wrapped, promptLag) == nil
	})
	return brief
}

// checkCatchUp panics if a manager with only sessions has a horizon that stays behind. All sessions are closed.
func (c *client) checkCatchUp() {
	if !c.sessionsOnly || c.lags && !c.briefLag {
		return
	}
	err := onerow.CheckIdle(c.m)
	if err == nil {
		err = catchUp(c.m, core.MaxHorizonLag)
	}
	if err != nil {
		panic(sched.Breach("after all sessions were closed: " + err.Error()))
	}
}

// catchUp commits a transaction on an idle result of [onerow.Wrap], and returns an error unless the horizon
// passes it. A leaked guard would hold back no earlier commit. A lagging horizon gets further transactions.
func catchUp(m core.Manager, further int) error {
	rows, s := m.(core.SessionsOnly).Design.(*onerow.Manager), core.Open(m)
	_, _ = s.Begin() // the programs check the results of these calls
	_ = s.Commit()
	for mark, n := rows.HighestMark(), 0; rows.HorizonLags() && rows.Horizon() <= mark; n++ {
		if n == further {
			s.Close()
			return fmt.Errorf("Horizon has not passed the mark %d within %d further transactions; "+
				"look for a reader that is still counted", mark, n)
		}
		_, _ = s.Begin()
		_, _ = s.Retain()
		_ = s.Commit()
		_ = s.Release()
		sched.Idle()
	}
	s.Close()
	return onerow.CheckIdle(m)
}
