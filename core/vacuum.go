package core

// An Action is what a vacuum must do with one row version.
type Action uint8

const (
	// Keep leaves the version as it is.
	Keep Action = iota
	// Remove removes the version. Its creator has aborted, or its deleter has committed and is below the horizon.
	Remove
	// ClearDeleter keeps the version and sets its Xmax to [None], because its deleter has aborted.
	ClearDeleter
)

// Vacuum returns what a vacuum must do with the version v. It changes nothing itself. A vacuum has three steps:
//
//  1. Read the horizon with [Retainer.OldestRequired], before visiting any row.
//  2. Visit every version of every row. Hold the row's latch while you read the version, call Vacuum and apply the
//     result. Otherwise ClearDeleter could erase the xid of a new deleter.
//  3. Pass the same horizon to [Pruner.PruneAborted].
//
// A pruned xid counts as committed, so no version may name it. A leftover creator would make a rolled-back insert
// visible, and a leftover deleter would turn a rolled-back delete into a real one. Every transaction below the horizon
// has finished before step 2, so that step finds the versions that they wrote while they were active. A newer horizon
// could pass a transaction that aborted after the visit of its rows.
//
// A transaction must not write after it has finished, or step 2 may miss that version. This can happen if another
// goroutine calls Rollback, as a timeout does. So check with [IsActive] under the row's latch before each write, or
// make Rollback wait for the transaction's running call.
//
// A prune affects every store that uses m. If stores share a manager, run step 2 on all of them before step 3.
// Alternatively, let each store run steps 1 and 2 by itself, and prune with the lowest of the horizons of their last
// complete visits.
//
// Vacuum calls [Manager.Status], so m must not be a [SessionsOnly].
func Vacuum(m Manager, v Version, horizon Xid) Action {
	if IsAborted(m, v.Xmin) {
		return Remove
	}
	if v.Xmax == None {
		return Keep
	}
	switch deleter := m.Status(v.Xmax); {
	case deleter == Aborted:
		return ClearDeleter
	case deleter == Committed && v.Xmax < horizon:
		return Remove
	}
	return Keep
}
