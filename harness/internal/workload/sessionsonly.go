package workload

import (
	"fmt"

	"xidlab/core"
	"xidlab/internal/horizon"
)

// NeedPlainCalls returns an error that wraps [ErrUnsupported] if m, or the manager behind it, is a [core.SessionsOnly].
func NeedPlainCalls(m core.Manager) error {
	if _, only := core.AsSessionsOnly(unwrapped(m)); only {
		return fmt.Errorf("core.Manager: %w", ErrUnsupported)
	}
	return nil
}

// needVacuum keeps a workload from timing the constant horizon of an engine that has none.
func needVacuum(m core.Manager) error {
	if horizon.Absent(unwrapped(m)) {
		return fmt.Errorf("a vacuum: %w", ErrUnsupported)
	}
	return nil
}

// horizonOnly is the Retainer of a mix on a [core.SessionManager]. Such a mix calls no other method of it.
type horizonOnly struct {
	core.Retainer
	design core.SessionManager
}

func (h horizonOnly) OldestRequired() (core.Xid, bool) { return h.design.Horizon(), false }

// finalSnapshot returns a snapshot for the checks after the run, and the function that ends it.
func (r *mixRun) finalSnapshot() (s core.Snapshot, end func(), err error) {
	if NeedPlainCalls(r.m) == nil {
		return r.m.Snapshot(core.None), func() {}, nil
	}
	session := core.Open(r.m)
	s, err = session.Retain()
	return s, session.Close, err
}

// checkIdleHorizon checks the horizon after a mix of sessions.
func checkIdleHorizon(r *mixRun) ([]Metric, error) {
	if NeedPlainCalls(r.m) == nil {
		return nil, CheckHorizon(r.m, r.r, core.None)
	}
	if _, recorded := r.m.(Proxy); recorded || r.lags { // a recorder hides the stamps, and its caller checks this
		return nil, nil
	}
	h, _ := r.r.OldestRequired()
	for _, w := range r.workers {
		if mark := w.latest(0); w.n > 0 && h <= mark {
			return nil, fmt.Errorf("without any transaction or guard, Horizon is %d, which is not above the mark %d; %s", h, mark, horizon.TooLow)
		}
	}
	return nil, nil
}
