package check

import (
	"context"
	"io"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/calllog"
)

// tryLag repeats the checks of a manager with only sessions as if it had declared a lagging horizon. It returns the
// advice to declare that only if they pass, and if the lag needs no second thread. A horizon that is too low is often
// the first symptom of a worse bug, so the failures of this run join the findings.
func (s *subject) tryLag(ctx context.Context) (advice string) {
	var stuck atomic.Bool
	declare := func(open func() core.Manager) func() core.Manager {
		return func() core.Manager {
			only, _ := core.AsSessionsOnly(open())
			return core.SessionsOnly{Design: declared{calllog.New(only, nil), catchUpTime, &stuck}}
		}
	}
	quiet, v, cfg := s.Config, s.variant, s.recordings
	quiet.Out, quiet.Failed, v.New, cfg.Recorded = io.Discard, nil, declare(v.New), nil
	trial := newSubject(quiet, v)
	trial.conformance(ctx)
	if !trial.failed {
		cfg.Manager, cfg.Name = declare(cfg.Manager), v.Name+" with a declared lag"
		if err := trial.checkRecordings(ctx, cfg); ctx.Err() == nil {
			if err != nil || trial.recorded.Idle() && !trial.failed {
				return ""
			}
			trial.checkScale(ctx)
		}
	}
	for _, f := range trial.findings {
		if !f.Failure.Promise.OnlyLag() {
			f.By += ", in a second run that allowed a lag"
			s.findings = append(s.findings, f)
		}
	}
	switch {
	case ctx.Err() != nil:
		return "A second run that allows a lag was interrupted."
	case trial.failed:
		return "The checks also fail if they allow a lag."
	case stuck.Load():
		return "This is no mere lag: further commits did not make up for it."
	case !s.failedAlone: // the second run may have missed the race
		return "One thread alone shows no lag, so look for a race."
	}
	return "The same checks pass if they allow a lag. If it lags by design, let a method HorizonLags() bool return " +
		"true, and run xbench explore too."
}

// A declared manager says that its horizon lags.
//
// The checks with threads do not require such a horizon to catch up, so they would pass a reader that is counted for
// ever. Close therefore makes further commits.
type declared struct {
	*calllog.Log
	patience time.Duration
	stuck    *atomic.Bool // the horizon of some manager has not caught up
}

func (declared) HorizonLags() bool { return true }

// catchUpTime is half of the time for which lifecycle.Close waits.
const catchUpTime = 5 * time.Second

func (d declared) Close() error {
	if d.Idle() && !d.stuck.Swap(true) { // it stays set if a call panics or blocks
		d.stuck.Store(!d.catchesUp())
	}
	return d.Log.Close()
}

// catchesUp reports whether the horizon passes a new commit while further ones follow.
func (d declared) catchesUp() bool {
	var mark, first core.Xid
	s := d.Open(func(_, stamp core.Xid) { mark = stamp })
	defer s.Close()
	for began := time.Now(); time.Since(began) < d.patience; {
		mark, _ = s.Begin() // the checks test the results of these calls
		_, _ = s.Retain()
		_ = s.Commit()
		_ = s.Release()
		if first == core.None {
			first = mark
		}
		if d.Horizon() > first {
			return true
		}
	}
	return false
}
