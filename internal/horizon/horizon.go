// Package horizon words the checkers' messages about a wrong horizon, so that all of them tell
// data loss from a lag. None calls a result safe, because a horizon that is too low can be the
// first symptom of a bug that loses data. It also tells them whether an engine has a horizon at all.
package horizon

import "xidlab/core"

// The ways in which a horizon differs from the exact one.
const (
	TooHigh = "too high: vacuum would remove versions that are needed"
	TooLow  = "too low: look for a guard that was kept; only a core.Lagger may have an inexact horizon"

	// Behind starts the text of a horizon that does not catch up. It is often the symptom of a worse fault.
	Behind = "the horizon stays behind without any transaction or guard"

	// Owner follows the text of a failure that concerns the snapshot of an active transaction.
	Owner = "a snapshot is protected until its owner finishes: let the first Snapshot(x) of an active x hold back " +
		"the horizon and keep its answers as a guard does, but defer no prune, and end that however x commits or aborts"

	// Shared follows the text of a failure in which RetainSnapshot has refused a protected snapshot.
	Shared = "RetainSnapshot must accept a snapshot that a live guard or an active owner protects, even after a prune: " +
		"before you return ErrTooOld, check whether a protected snapshot is at least as old"

	Backwards = "too low: below an earlier result although no older xid was pinned"
	WrongFlag = "the boolean must say whether it is below PeekNext"
)

// Absent reports whether m adapts an engine without a vacuum, whose horizon never moves.
func Absent(m core.Manager) bool {
	only, _ := core.AsSessionsOnly(m)
	engine, ok := only.Design.(interface{ LacksVacuum() bool })
	return ok && engine.LacksVacuum()
}

// Fault says what is wrong with a result that the contract does not allow. flagged is whether its
// boolean was right, and mayLag whether it need not have been exact.
func Fault(got, exact core.Xid, flagged, mayLag bool) string {
	switch {
	case got > exact:
		return TooHigh
	case got < exact && !mayLag:
		return TooLow
	case !flagged:
		return WrongFlag
	}
	return Backwards
}
