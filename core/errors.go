package core

import (
	"errors"
	"fmt"
)

// Errors that report misuse. Managers return them wrapped (see [XidError]), so
// test with [errors.Is]. A call that returns one has changed nothing.
var (
	// ErrNotActive: Commit, Rollback or CommitGroup was given None, an Xid that has
	// already finished, or one that is below PeekNext but was never handed out.
	ErrNotActive = errors.New("not active")

	// ErrUnallocated: the Xid has not been allocated yet: it is at or above
	// [Manager.PeekNext].
	ErrUnallocated = errors.New("not allocated yet")

	// ErrNotCommitted: ObserveCommitted was given an Xid that is active or aborted.
	ErrNotCommitted = errors.New("not committed")

	// ErrDuplicate: CommitGroup was given one Xid twice.
	ErrDuplicate = errors.New("given twice")

	// ErrXidRange: the Xid is above [MaxXid].
	ErrXidRange = errors.New("above core.MaxXid")

	// ErrTooOld: the state that the snapshot needs may be gone, because the vacuum
	// horizon (see [Retainer]), a prune (see [Pruner]) or a compaction (see [Collapser])
	// has advanced past the snapshot.
	ErrTooOld = errors.New("snapshot too old")

	// ErrForeign: the snapshot was taken from another manager, or is the zero Snapshot,
	// which belongs to no manager.
	ErrForeign = errors.New("snapshot is zero or belongs to another manager")

	// ErrExhausted is the value that Begin and AllocateCommitted panic with
	// once MaxXid has been handed out. Every later call panics again: an Xid
	// is never repeated and never wraps to None.
	ErrExhausted = errors.New("core: xids exhausted: core.MaxXid has been handed out")
)

// An XidError reports the operation that failed, its Xid, and the state of that
// Xid.
type XidError struct {
	Op     string // "commit", "rollback", …
	Xid    Xid
	Status Status // the state of Xid when the operation failed
	Err    error  // the cause: one of this package's Err values, such as ErrNotActive
}

func (e *XidError) Error() string {
	if e.Xid == None && e.Err == ErrNotActive { // as from a session; None counts as committed, which would mislead
		return fmt.Sprintf("%s without a transaction: %v; call Begin first", e.Op, e.Err)
	}
	return fmt.Sprintf("%s of xid %d: %v (it is %v)", e.Op, uint64(e.Xid), e.Err, e.Status)
}

// Unwrap returns Err.
func (e *XidError) Unwrap() error { return e.Err }

// FinishError returns the error for a commit or rollback of x when x is in the
// given state, which must not be Active.
func FinishError(op string, x Xid, found Status) error {
	if found == Unallocated {
		return &XidError{op, x, found, ErrUnallocated}
	}
	return &XidError{op, x, found, ErrNotActive}
}
