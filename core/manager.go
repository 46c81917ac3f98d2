// Package core is the contract of a snapshot manager: the part of an MVCC
// database that hands out transaction ids (xids), records whether each
// transaction is active, committed or aborted, and decides which transactions
// are visible to each reader.
//
// [Manager] is what every implementation provides; interfaces such as [Retainer] are
// capabilities, which an implementation may add. A function of this package
// that takes a Manager uses the capabilities it finds.
//
// Every operation is linearizable: it takes effect at one instant between its
// call and its return. "Before" and "after" in this documentation refer to the
// order of these instants. A [Snapshot] includes a transaction, which makes its
// writes visible, exactly if the transaction committed before the snapshot or
// is its owner. To finish a transaction is to commit or abort it.
//
// All methods are safe for concurrent use. A method that returns an error reports
// misuse (finishing twice, an Xid never handed out, another manager's snapshot, a
// value above [MaxXid]) and changes nothing. The error names the Xid, if there is one.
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

	// Snapshot(None) is not protected from vacuum, so a reader without a transaction
	// must call [Retainer.Retain] instead. Snapshot(self) is protected until self finishes.
	//
	// The snapshot includes every transaction committed so far and none that commits
	// later. If self is active, it is the snapshot's owner; otherwise (None, finished,
	// never handed out) the snapshot has no owner, and no protection. For statement-level
	// snapshots, call it again for each statement. That takes no more memory in the manager.
	//
	// Until the owner commits or aborts, its snapshots hold back the horizon and compaction
	// as a [Guard] does, and their answers never change or fail. They do not defer a prune.
	Snapshot(self Xid) Snapshot

	// Commit commits x: every later snapshot includes it. Errors: ErrNotActive,
	// ErrUnallocated. If two calls race to commit or abort x, exactly one succeeds.
	Commit(x Xid) error

	// Rollback aborts x. No snapshot includes x from then on, unless
	// [Pruner.PruneAborted] later forgets the abort. It returns the same errors as
	// Commit. If x belongs to another goroutine, that one must not write afterwards; see [Vacuum].
	Rollback(x Xid) error

	// Status returns the current state of x. The xid [None] is Committed, and an xid
	// above MaxXid is Unallocated. Once Status has reported x as Committed, every
	// later snapshot includes x.
	Status(x Xid) Status

	// OldestActive returns the smallest active Xid. It reports false if there is none.
	OldestActive() (Xid, bool)

	// PeekNext returns the allocator's bound: every Xid handed out so far is
	// below it, and Status of every Xid at or above it is Unallocated. The result is at
	// most MaxXid+1.
	PeekNext() Xid

	// Ordered reports whether the Xids of Begin are ordered in real time: if
	// one Begin returns before another is called, its Xid is smaller. The result never
	// changes for a given manager.
	Ordered() bool
}

// IsActive reports whether x is active now. Once it is false because x
// committed, every later snapshot includes x.
func IsActive(m Manager, x Xid) bool { return m.Status(x) == Active }

// IsAborted reports whether x has rolled back and [Pruner.PruneAborted] has not yet
// forgotten the abort.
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
	//
	// The Xid is visible before its row exists. So hold the latch that readers take to find the row, from before this
	// call until the version is logged and stored. Otherwise a snapshot misses the row at first, and finds it later.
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
	// snapshot. Its protection lasts until Release, whenever self finishes.
	Retain(self Xid) Guard

	// RetainSnapshot registers an existing snapshot as a guard. The call always succeeds if s is
	// protected (see OldestRequired), whatever [Snapshot.WithOwner] has made of its owner. The new
	// guard keeps the answers of s after that protection has ended. So readers can share a snapshot.
	//
	// A vacuum horizon is said to pass s if the horizon is above the Xid of a transaction
	// that committed after s was taken. If s is not protected, the call fails with ErrTooOld if a
	// horizon returned by OldestRequired or CheckpointProjection has passed s, or if PruneAborted
	// has forgotten an xid since s was taken. A manager may also return ErrTooOld in two more
	// cases: a call of OldestRequired at some earlier instant would have returned a horizon that
	// passes s, or the manager compacts its log (see [Collapser]). Otherwise the call succeeds.
	// The zero Snapshot and another manager's snapshot fail with ErrForeign.
	//
	// The call need not fail because of a prune while any snapshot is protected that was taken before
	// the prune forgot its xids. Nor need it if s has an active owner from Retain or WithOwner. If the
	// call succeeds, the guard has the answers of s in these cases too.
	RetainSnapshot(s Snapshot) (Guard, error)

	// OldestRequired returns the horizon for vacuum: the oldest Xid that a transaction
	// or reader may still need. If nothing holds the horizon back, it returns PeekNext
	// and false. The horizon is never above an active Xid, a pinned Xid, or an Xid that
	// committed after a protected snapshot (including a guard's owner; aborted xids do not
	// count). It equals the minimum of these if no other call is running,
	// and may be lower otherwise or in a [Lagger]. It moves backwards only if an older Xid
	// is newly pinned. A pin at or above PeekNext takes effect once the allocator passes it.
	//
	// A snapshot is protected while it is a live guard, also that of a [Session]. A result of Snapshot
	// or BeginSerializable (see [Serializer]) is protected while its owner is active.
	OldestRequired() (Xid, bool)
}

// A Collapser is a Retainer that may compact its log: to save memory, it
// discards the order in which transactions finished once no protected snapshot depends
// on it. A pin, or a transaction without a snapshot, does not prevent compaction.
type Collapser interface {
	// Collapses reports whether the manager compacts; the result is constant. In a
	// manager that compacts, a snapshot can become too old as soon as a transaction
	// finishes, or a reserved xid is discarded, after the snapshot was taken.
	// RetainSnapshot, Lookup and InProgress may then return ErrTooOld for it. This does
	// not happen if a snapshot at least as old has been protected the whole time.
	Collapses() bool
}

// Collapses reports whether m is a [Collapser] that compacts its log.
func Collapses(m Manager) bool {
	c, ok := m.(Collapser)
	return ok && c.Collapses()
}

// A Pinner lets callers pin xids, with a reference count for each. While an Xid is
// pinned, OldestRequired does not advance past it and, if it aborted, PruneAborted
// does not forget it.
type Pinner interface {
	// Pin adds a reference to x, which need not be allocated. Pinning None does nothing.
	// If x is above MaxXid, Pin returns ErrXidRange.
	Pin(x Xid) error
	// Unpin drops a reference to x. It does nothing if x is not pinned.
	Unpin(x Xid)
	// PinCount returns the number of references to x.
	PinCount(x Xid) int
	// OldestPinned returns the smallest pinned Xid. It reports false if there is none.
	OldestPinned() (Xid, bool)
}

// IsPinned reports whether x is pinned at least once.
func IsPinned(p Pinner, x Xid) bool { return p.PinCount(x) > 0 }

// A Pruner frees the records of aborted transactions once no row version refers to them.
type Pruner interface {
	// PruneAborted forgets the aborted xids below the given xid, and returns how
	// many this call forgot. Status and later snapshots treat a forgotten Xid as
	// committed. So call it only after vacuum has removed the versions that these xids
	// created, and has cleared them as the deleters of other versions; see [Vacuum].
	//
	// A pinned Xid is not forgotten. While any guard whose snapshot predates the
	// prune is live, the prune is deferred. When the last such guard is released,
	// the prune forgets the xids that aborted before the call and are not pinned at
	// that time. The snapshots of an active transaction do not defer the prune, and still
	// treat the forgotten xids as aborted.
	PruneAborted(below Xid) int
}

// A Recoverer rebuilds the state of a manager from a log, before any transaction or reader starts. After loading a
// checkpoint, it must also restore the allocator's bound; see [Checkpointer].
//
// It cannot serve a standby that has readers. A log is in the order of commits, so a record may carry an xid that an
// earlier record has already made visible. Apply each record there with a local Begin and Commit instead.
type Recoverer interface {
	// ObserveCommitted replays the commit of x. If x is at or above PeekNext, x and
	// the unallocated xids below it become committed (visible to later snapshots
	// only), and PeekNext becomes x+1. Memory use does not depend on the size of
	// that gap. If x is reserved, it becomes committed in the same way. The result is
	// nil if x is committed already, ErrNotCommitted if it is active or aborted, and
	// ErrXidRange if it is above MaxXid.
	//
	// A call that succeeds also discards the reserved xids below x, because rows of the
	// log may carry them. So every Xid that is handed out afterwards is above x.
	ObserveCommitted(x Xid) error
}

// A Checkpointer reports the transaction state at one instant, for a
// crash-recovery checkpoint. Neither method affects running transactions or
// readers.
//
// Store next with the checkpoint. After loading it, restore that bound with ObserveCommitted(next-1) of [Recoverer].
// Then replay the records whose Xid is excluded or at least next. The log alone does not restore the bound, because
// readers use xids too. New commits would get xids below next, and the following recovery would skip them.
type Checkpointer interface {
	// CheckpointExcluded returns the allocator's bound, and every Xid below
	// it whose writes a checkpoint of that instant must leave out. These are the active,
	// aborted and reserved xids.
	CheckpointExcluded() (next Xid, excluded XidSet)

	// CheckpointProjection returns the results of CheckpointExcluded and a cutoff for
	// vacuum, all read at one instant. The cutoff follows the rules of OldestRequired:
	// it is at most the exact horizon, and equals next if nothing holds the horizon back.
	CheckpointProjection() (next Xid, excluded XidSet, cutoff Xid)
}

// A KeyReserver checks unique constraints against the current state of
// transactions, not against a snapshot.
type KeyReserver interface {
	// ReservesUniqueKey reports whether a version created by xmin and deleted by
	// xmax (None: not deleted) holds its unique key. The caller passes its own xids in
	// own. The result is false if the creator aborted, if the deleter committed, or if
	// the deleter is in own and has not rolled back. Otherwise it is true: an active or
	// committed creator reserves the key, and another transaction's uncommitted delete
	// does not free it. Both states are read at one instant.
	ReservesUniqueKey(xmin, xmax Xid, own XidSet) bool
}

// A GroupCommitter commits several xids at one instant.
type GroupCommitter interface {
	// CommitGroup commits a transaction together with its released savepoints. Either
	// all members commit, at one instant, or none does. Errors: ErrNotActive,
	// ErrUnallocated, ErrDuplicate, each naming the offending xid. An empty group
	// succeeds and has no effect.
	CommitGroup(xs ...Xid) error
}
