// Package core is the contract of a snapshot manager: the part of an MVCC
// database that hands out transaction ids (xids), records whether each
// transaction is active, committed or aborted, and decides which transactions
// are visible to each reader.
//
// [Manager] is what every implementation provides; the other interfaces are
// capabilities, which an implementation may add. A function of this package
// that takes a Manager uses the capabilities it finds.
//
// Every operation is linearizable: it takes effect at one instant between its
// call and its return. "Before" and "after" in this documentation refer to the
// order of these instants. A [Snapshot] includes a transaction, which makes its
// writes visible, exactly if the transaction committed before the snapshot or
// is its owner. To finish a transaction is to commit or abort it.
//
// All methods are safe for concurrent use. Misuse (finishing twice, an Xid
// never handed out, another manager's snapshot, a value above [MaxXid]) changes
// nothing and returns an error that names the Xid and its state.
//
// The contract is executable: package spec is the sequential specification,
// package coretest checks an implementation against it.
package core

import "errors"

// A Manager hands out xids, remembers outcomes and takes snapshots.
type Manager interface {
	// Begin starts a transaction and returns its Xid, which was never handed out
	// before. If the manager is Ordered, a Begin that returns before another is
	// called has the smaller Xid. It panics with [ErrExhausted] after MaxXid.
	Begin() Xid

	// Snapshot returns a snapshot that includes every transaction committed so far
	// and none that commits later. If self is active, it is the snapshot's owner;
	// otherwise (None, finished, never handed out) the snapshot has no owner. For
	// statement-level snapshots, call it again for each statement.
	Snapshot(self Xid) Snapshot

	// Commit commits x: every later snapshot includes it. Errors: ErrNotActive,
	// ErrUnallocated. If two calls race to commit or abort x, exactly one succeeds.
	Commit(x Xid) error

	// Rollback aborts x: no snapshot includes it, until PruneAborted forgets it. It
	// returns the same errors as Commit.
	Rollback(x Xid) error

	// Status returns the current state of x. None counts as committed; an x above
	// MaxXid is Unallocated. Once it is Committed, every later snapshot includes x.
	Status(x Xid) Status

	// OldestActive returns the smallest active Xid; false if there is none.
	OldestActive() (Xid, bool)

	// PeekNext returns the allocator's bound: every Xid handed out so far is
	// below it, and Status of every Xid at or above it is Unallocated. At
	// most MaxXid+1.
	PeekNext() Xid

	// Ordered reports whether the Xids of Begin are ordered in real time: if
	// one Begin returns before another is called, its Xid is smaller. It is
	// a constant of the manager.
	Ordered() bool
}

// IsActive reports whether x is active now. Once it is false because x
// committed, every later snapshot includes x.
func IsActive(m Manager, x Xid) bool { return m.Status(x) == Active }

// IsAborted reports whether x has rolled back and is not forgotten.
func IsAborted(m Manager, x Xid) bool { return m.Status(x) == Aborted }

// A CommittedAllocator hands out xids that are already committed, for
// single-row autocommit writes.
type CommittedAllocator interface {
	// AllocateCommitted begins and commits a transaction in one call, and returns
	// its Xid, which no Begin returns. The Xid is visible to every snapshot taken
	// after the call and to none taken before it. During the call it may appear
	// active. It may be smaller than xids already handed out. Durability is up to
	// the caller, which must log and sync before it acknowledges. It panics like
	// Begin.
	AllocateCommitted() Xid
}

// AllocateCommitted returns a new Xid that is already committed. If m is not a
// [CommittedAllocator], it calls Begin and Commit, and retries if another caller
// guessed the Xid and finished or registered it first. It panics like Begin, and
// also if m reports the Xid as active but fails to commit it.
func AllocateCommitted(m Manager) Xid {
	if a, ok := m.(CommittedAllocator); ok {
		return a.AllocateCommitted()
	}
	for {
		x := m.Begin()
		err := m.Commit(x)
		if err == nil {
			return x
		}
		if !errors.Is(err, ErrRegistered) && m.Status(x) == Active {
			panic(err)
		}
	}
}

// A Retainer protects snapshots from vacuum, which removes old row versions.
type Retainer interface {
	// Retain takes a snapshot, as Manager.Snapshot does, and registers it as a
	// guard. The two steps are atomic, so no concurrent horizon can miss the
	// snapshot.
	Retain(self Xid) Guard

	// RetainSnapshot registers an existing snapshot as a guard. Until now, s may
	// have been protected by another guard, a pin or an active transaction.
	//
	// A horizon passes s if it is above a transaction that committed after s was
	// taken. The call fails with ErrTooOld if a horizon returned by OldestRequired
	// or CheckpointProjection has passed s, or if PruneAborted has forgotten an xid
	// since s was taken. Otherwise it succeeds, except that a manager may return
	// ErrTooOld if OldestRequired would have passed s at some instant had it been
	// called, or if it compacts its log (see [Collapser]). The zero Snapshot and
	// another manager's snapshot fail with ErrForeign.
	RetainSnapshot(s Snapshot) (Guard, error)

	// OldestRequired returns the horizon for vacuum, or PeekNext and false if
	// nothing holds the horizon back. The horizon is never above an active Xid, a
	// pinned Xid, or an Xid that committed after the snapshot of a live guard
	// (including the guard's owner; aborted xids do not count). It equals the
	// minimum of these if no other call is running, and may be lower otherwise. It
	// moves backwards only if an older Xid is newly pinned. A pin at or above
	// PeekNext takes effect once the allocator passes it.
	//
	// Only guards, pins, active transactions and registered serializable
	// transactions (see [Serializer]) hold the horizon back. A reader that may run
	// concurrently with vacuum must therefore retain its snapshot.
	OldestRequired() (Xid, bool)
}

// A Collapser is a Retainer that may compact its log: to save memory, it
// discards the order in which transactions finished once no live guard depends
// on it. Only guards prevent compaction; active transactions and pins do not.
type Collapser interface {
	// Collapses reports whether the manager compacts; the result is constant. If so, RetainSnapshot,
	// Lookup and InProgress may return ErrTooOld for a snapshot once a transaction has finished, or a
	// reserved xid has been discarded, after the snapshot was taken, unless a guard at least as old as the
	// snapshot has been live ever since.
	Collapses() bool
}

// Collapses reports whether m is a [Collapser] that compacts its log.
func Collapses(m Manager) bool {
	c, ok := m.(Collapser)
	return ok && c.Collapses()
}

// A Pinner keeps reference-counted external pins. A pinned Xid caps
// OldestRequired, and its aborted outcome is not forgotten.
type Pinner interface {
	// Pin adds a reference to x, which need not be allocated. Pin of None
	// does nothing. An x above MaxXid is ErrXidRange.
	Pin(x Xid) error
	// Unpin drops a reference to x; without one it does nothing.
	Unpin(x Xid)
	// PinCount returns the number of references to x.
	PinCount(x Xid) int
	// OldestPinned returns the smallest pinned Xid; false if there is none.
	OldestPinned() (Xid, bool)
}

// IsPinned reports whether x has a reference.
func IsPinned(p Pinner, x Xid) bool { return p.PinCount(x) > 0 }

// A Pruner forgets aborted outcomes.
type Pruner interface {
	// PruneAborted forgets the aborted xids below the given xid, and returns how
	// many this call forgot. Call it only after vacuum has removed every version
	// that refers to them, because Status and later snapshots treat a forgotten Xid
	// as committed.
	//
	// A pinned Xid is not forgotten. While any guard whose snapshot predates the
	// prune is live, the prune is deferred. When the last such guard is released,
	// the prune forgets the xids that aborted before the call and are not pinned at
	// that time.
	PruneAborted(below Xid) int
}

// A Recoverer rebuilds the state of a manager from a log.
type Recoverer interface {
	// ObserveCommitted replays the commit of x. If x is at or above PeekNext, x and
	// the unallocated xids below it become committed (visible to later snapshots
	// only), and PeekNext becomes x+1. Memory use does not depend on the size of
	// that gap. If x is below PeekNext, nothing changes: the result is nil if x is
	// committed, and ErrNotCommitted otherwise. Above MaxXid it is ErrXidRange.
	ObserveCommitted(x Xid) error
}

// A Checkpointer reports the transaction state at one instant, for a
// crash-recovery checkpoint. Neither method affects running transactions or
// readers.
type Checkpointer interface {
	// CheckpointExcluded returns the allocator's bound, and every Xid below
	// it whose writes a checkpoint of that instant must leave out: active,
	// aborted, reserved.
	CheckpointExcluded() (next Xid, excluded XidSet)

	// CheckpointProjection is CheckpointExcluded plus a cutoff for vacuum, all from
	// one instant. The cutoff follows the rules of OldestRequired: it is at most
	// the exact horizon, and is next if nothing is required.
	CheckpointProjection() (next Xid, excluded XidSet, cutoff Xid)
}

// A KeyReserver checks unique constraints against the current state of
// transactions, not against a snapshot.
type KeyReserver interface {
	// ReservesUniqueKey reports whether a version created by xmin and deleted by
	// xmax (None: not deleted) holds its unique key: false if the creator aborted,
	// or the deleter committed, or the deleter is one of own, the caller's xids,
	// and has not rolled back. Otherwise true: an active or committed creator
	// reserves the key, and an active foreign deleter does not free it. Both states
	// are read at one instant.
	ReservesUniqueKey(xmin, xmax Xid, own XidSet) bool
}

// A GroupCommitter commits several xids at one instant.
type GroupCommitter interface {
	// CommitGroup commits a transaction together with its released savepoints: all
	// at one instant, or none. Errors: ErrNotActive, ErrUnallocated, ErrDuplicate,
	// each naming the offending xid. An empty group succeeds and has no effect.
	CommitGroup(xs ...Xid) error
}
