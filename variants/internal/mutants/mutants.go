package mutants

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/mutation/mutant"
)

// All returns the mutants of the small manager, followed by the edits of the real variants.
// The edits take effect only in a build with the overlay of mutation.Variants.
func All() []mutant.Mutant { return slices.Concat(small, faults()) }

type mistake int

const (
	none mistake = iota
	offByOne
	ownCeiling
	leakyPool
	oldestActiveDecides
	abortedReserves
	abortedVisible
	abortHoldsHorizon
	activeDeleterFrees
	abortedDeleterFrees
	anyGuardShares
	anyOwner
	boundary
	capturesThenRegisters
	changesMind
	checkpointKeepsAborted
	checkpointKeepsReserved
	commitInTwoSteps
	commitsAborted
	counterBeforeSet
	cutoffIgnoresGuards
	deferredIgnoresPins
	equalGuardsReleased
	foreignAccepted
	gapLost
	groupHalfDone
	groupOneByOne
	groupTakesTwice
	inProgressMissesOldest
	lateAbortsForgotten
	liveUntilReleaseReturns
	liveWhileAnyGuard
	observedUnguarded
	observesActive
	observesTooMuch
	oldestSkips
	ownersUnguarded
	ownerStays
	peekOffByOne
	pinsTooMuch
	poolOutlivesHorizon
	poolOutlivesReplay
	poolOverlaps
	protectsLatest
	pruneEndsProtection
	pruneEndsSharing
	pruneGivesUp
	pruneIgnoresGuards
	pruneIgnoresPins
	pruneTakesBound
	racingFinish
	releasesTwice
	requiredIgnoresPins
	reservedInProgress
	retainsTooOld
	rollsBackCommitted
	shareShowsPruned
	sharingNeedsOwner
	snapshotsUnprotected
	staleCache
	statusRemembers
	tokenReused
	tornCheckpoint
	tornKey
	tornSnapshot
	unordered
	unpinDebt
	unpinsAll
	vagueError
	wrapsAround
	mistakes // how many there are
)

// small lists the mutants of the small manager. The first four are mistakes that a
// published implementation of this design made; its other one, to check and then to
// commit, is a fault of package ssi.
var small = []mutant.Mutant{
	of("OffByOne", "a snapshot's bound is one too high, so it includes the next xid to be allocated", offByOne, mutant.Stress),
	of("OwnCeiling", "a snapshot uses its owner's xid as its bound, and copies the active set later", ownCeiling, mutant.Stress),
	of("LeakyPool", "a snapshot includes an xid that was reserved before the snapshot was taken but committed only afterwards", leakyPool, mutant.Stress),
	of("OldestActiveDecides", "the horizon is the oldest active xid and ignores guards", oldestActiveDecides, mutant.Stress),

	of("AbortedDeleterFrees", "a delete by the caller's own transaction frees a unique key even though it was rolled back", abortedDeleterFrees),
	of("AbortedReserves", "a row still holds its unique key after its creator has aborted", abortedReserves),
	of("AbortedVisible", "a snapshot includes aborted transactions", abortedVisible, mutant.Stress),
	of("AbortHoldsHorizon", "a guard holds the horizon at an aborted xid", abortHoldsHorizon),
	of("ActiveDeleterFrees", "another transaction's uncommitted delete frees a unique key", activeDeleterFrees),
	of("AnyGuardShares", "RetainSnapshot accepts a pruned snapshot while any guard is live, even a newer one", anyGuardShares),
	of("AnyOwner", "the xid passed to Snapshot becomes the owner even if it is not active", anyOwner),
	of("Boundary", "the horizon computation uses < instead of <=", boundary, mutant.Stress),
	of("CapturesThenRegisters", "Retain takes the snapshot and registers it in two separate steps", capturesThenRegisters, mutant.Stress),
	of("ChangesMind", "a lookup uses the current status instead of the status when the snapshot was taken", changesMind, mutant.Stress),
	of("CheckpointKeepsAborted", "a checkpoint does not exclude aborted xids", checkpointKeepsAborted, mutant.Stress),
	of("CheckpointKeepsReserved", "a checkpoint does not exclude reserved xids", checkpointKeepsReserved, mutant.Stress),
	of("CommitInTwoSteps", "Status reports a transaction as committed before new snapshots include it", commitInTwoSteps, mutant.Stress),
	of("CommitsAborted", "a commit after a rollback succeeds (DuckDB)", commitsAborted, mutant.Stress),
	of("CounterBeforeSet", "Begin advances the bound before it adds its xid to the active set (MariaDB)", counterBeforeSet, mutant.Stress),
	of("CutoffIgnoresGuards", "a checkpoint's cutoff is the oldest active xid and ignores guards", cutoffIgnoresGuards, mutant.Stress),
	of("DeferredIgnoresPins", "a deferred prune forgets an xid that was pinned in the meantime", deferredIgnoresPins, mutant.Stress),
	of("EqualGuardsReleased", "releasing a guard also releases the guards of equal snapshots (RocksDB)", equalGuardsReleased, mutant.Stress),
	of("ForeignAccepted", "RetainSnapshot accepts another manager's snapshot", foreignAccepted),
	of("GapLost", "ObserveCommitted misses the first of the skipped xids below a replayed xid", gapLost),
	of("GroupHalfDone", "a failed group commit still commits the members before the invalid one", groupHalfDone, mutant.Stress),
	of("GroupOneByOne", "the members of a group are committed one at a time instead of atomically", groupOneByOne, mutant.Stress),
	of("GroupTakesTwice", "CommitGroup accepts a duplicate member", groupTakesTwice, mutant.Stress),
	of("InProgressMissesOldest", "InProgress omits the oldest active xid", inProgressMissesOldest, mutant.Stress),
	of("LateAbortsForgotten", "a deferred prune forgets xids that aborted after the call", lateAbortsForgotten, mutant.Stress),
	of("LiveUntilReleaseReturns", "Err reports a guard as live after the horizon has passed it", liveUntilReleaseReturns),
	of("LiveWhileAnyGuard", "Err reports a released guard as live while another guard exists", liveWhileAnyGuard),
	of("ObservedUnguarded", "a guard does not hold the horizon back for commits that were replayed after the guard was taken", observedUnguarded),
	of("ObservesActive", "ObserveCommitted accepts an unfinished xid", observesActive, mutant.Stress),
	of("ObservesTooMuch", "ObserveCommitted accepts an xid above MaxXid", observesTooMuch, mutant.Stress),
	of("OldestSkips", "OldestActive reports no active transaction if the oldest one that it found finishes during the call", oldestSkips, mutant.Stress),
	of("OwnersUnguarded", "guards with an owner are not registered (PostgreSQL)", ownersUnguarded, mutant.Stress),
	of("OwnerStays", "an owner that rolled back is still included", ownerStays, mutant.Stress),
	of("PeekOffByOne", "PeekNext returns the last xid handed out instead of the next one", peekOffByOne, mutant.Stress),
	of("PinsTooMuch", "Pin accepts an xid above MaxXid", pinsTooMuch),
	of("PoolOutlivesHorizon", "an xid is handed out below a horizon that was already returned", poolOutlivesHorizon),
	of("PoolOutlivesReplay", "a reserved xid is handed out below one that was replayed", poolOutlivesReplay),
	of("PoolOverlaps", "Begin also hands out the xids reserved for AllocateCommitted", poolOverlaps, mutant.Stress),
	of("ProtectsLatest", "a transaction's later snapshot ends the protection of its first", protectsLatest),
	of("PruneEndsProtection", "RetainSnapshot refuses the snapshot of an active transaction after a prune", pruneEndsProtection),
	of("PruneEndsSharing", "RetainSnapshot refuses the snapshot of a live guard after a prune", pruneEndsSharing),
	of("PruneGivesUp", "a prune that a guard defers never runs", pruneGivesUp),
	of("PruneIgnoresGuards", "a prune forgets an abort that a live guard still needs", pruneIgnoresGuards, mutant.Stress),
	of("PruneIgnoresPins", "a prune forgets a pinned xid", pruneIgnoresPins),
	of("PruneTakesBound", "a prune also forgets the xid equal to its bound", pruneTakesBound, mutant.Stress),
	of("RacingFinish", "commit and abort check and update the status in two steps, so two racing calls both succeed", racingFinish),
	of("ReleasesTwice", "a second Release reports true (Bolt)", releasesTwice, mutant.Stress),
	of("RequiredIgnoresPins", "the horizon advances past a pinned xid", requiredIgnoresPins, mutant.Stress),
	of("ReservedInProgress", "InProgress lists reserved or aborted xids", reservedInProgress, mutant.Stress),
	of("RetainsTooOld", "RetainSnapshot accepts a snapshot that the horizon has passed (PostgreSQL)", retainsTooOld, mutant.Stress),
	of("RollsBackCommitted", "a rollback after a commit succeeds (DuckDB)", rollsBackCommitted, mutant.Stress),
	of("ShareShowsPruned", "a guard of RetainSnapshot includes the aborts that were pruned after its snapshot", shareShowsPruned),
	of("SharingNeedsOwner", "RetainSnapshot refuses an active transaction's snapshot after a prune and WithOwner", sharingNeedsOwner),
	of("SnapshotsUnprotected", "the snapshot of an active transaction does not hold the horizon back", snapshotsUnprotected, mutant.Stress),
	of("StaleCache", "a cached snapshot is reused after AllocateCommitted, ObserveCommitted or a prune (PostgreSQL)", staleCache, mutant.Stress),
	of("StatusRemembers", "Status reports a pruned xid as aborted", statusRemembers, mutant.Stress),
	of("TokenReused", "a released guard's token is reused for the next guard", tokenReused, mutant.Stress),
	of("TornCheckpoint", "a checkpoint reads the bound and the outcomes at two instants", tornCheckpoint, mutant.Stress),
	of("TornKey", "a unique-key check reads the creator and the deleter at different instants", tornKey, mutant.Stress),
	of("TornSnapshot", "a snapshot reads the active set and the bound at two instants", tornSnapshot, mutant.Stress),
	of("Unordered", "an ordered manager hands out xids in pairs, the larger one first", unordered, mutant.Stress),
	of("UnpinDebt", "an Unpin without a pin cancels a later Pin", unpinDebt),
	of("UnpinsAll", "an Unpin drops every reference", unpinsAll, mutant.Stress),
	of("VagueError", "an unallocated xid fails with ErrNotActive instead of ErrUnallocated", vagueError, mutant.Stress),
	of("WrapsAround", "xids wrap around to 1 after MaxXid", wrapsAround),
}

// of is killed by the kit, and by the layers of also.
func of(name, mistake string, k mistake, also ...mutant.Layers) mutant.Mutant {
	m := mutant.Mutant{Name: name, Mistake: mistake, New: func() core.Manager { return newManager(k) }, Claims: mutant.Kit}
	for _, l := range also {
		m.Claims |= l
	}
	return m
}
