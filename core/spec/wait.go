package spec

import "xidlab/core"

// WaitResult is the rule of [core.Wait]. It reports whether a wait for x may return now, and with which result. ended
// is the error of the caller's context, or nil if that has not ended.
//
// A wait changes nothing. One that may return must do so, without any further call by another thread.
func (m *Manager) WaitResult(x core.Xid, ended error) (returns bool, result error) {
	switch s := m.Status(x); s {
	case core.Committed, core.Aborted:
		return true, nil
	case core.Active:
		return ended != nil, ended
	default:
		return true, core.FinishError("wait", x, s)
	}
}
