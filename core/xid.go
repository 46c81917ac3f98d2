package core

import (
	"fmt"
	"slices"
)

// An Xid identifies a transaction. A manager hands out each Xid at most once.
//
// A smaller Xid began earlier only if the manager is ordered (see
// [Manager.Ordered]). Xid order never implies commit order.
type Xid uint64

const (
	// None is the Xid of no transaction. It counts as committed before
	// everything else: a version created by None is visible to every
	// snapshot, a version deleted by None is not deleted.
	None Xid = 0

	// MaxXid is the largest Xid that a manager can hand out or observe.
	MaxXid Xid = 1<<60 - 1
)

// A Status is the current state of an Xid.
type Status uint8

const (
	// Unallocated: at or above the allocator's bound; no transaction yet.
	Unallocated Status = iota
	// Reserved: below the allocator's bound, but not handed out yet. A manager may
	// discard a reserved Xid. It is then never handed out, counts as Committed, and
	// does not hold back the horizon.
	Reserved
	// Active: begun and not finished.
	Active
	// Committed: finished by Commit, AllocateCommitted or CommitGroup, replayed by
	// ObserveCommitted, or rolled back and since forgotten by PruneAborted.
	Committed
	// Aborted: finished by Rollback.
	Aborted
)

var statusNames = [...]string{"unallocated", "reserved", "active", "committed", "aborted"}

func (s Status) String() string {
	if int(s) < len(statusNames) {
		return statusNames[s]
	}
	return fmt.Sprintf("Status(%d)", uint8(s))
}

// An XidSet is a set of Xids, stored in ascending order without duplicates. The zero
// value is empty.
type XidSet []Xid

// NewXidSet returns the set of xs in a newly allocated slice.
func NewXidSet(xs ...Xid) XidSet {
	set := slices.Clone(xs)
	slices.Sort(set)
	return slices.Compact(set)
}

// Has reports whether x is in the set, in O(log n).
func (set XidSet) Has(x Xid) bool {
	_, ok := slices.BinarySearch(set, x)
	return ok
}
