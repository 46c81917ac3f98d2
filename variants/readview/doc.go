// Package readview is a model of the snapshot design of InnoDB 8: a sorted vector of ids,
// a list of read views, a serialisation list and a sharded map of active transactions. Its
// results are not measurements of MySQL. [Manager] has the correctness argument.
//
// The design is that of Oracle's InnoDB developers. The sources are trx/trx0trx.cc,
// read/read0read.cc and include/trx0sys.h under storage/innobase, in forks of MySQL 8.0.39
// and 8.0.40 and, for the vector, an older upstream version. No code was copied.
//
// # Invariants
//
//   - I1: while mutex is free, ids holds exactly the active xids, in ascending order.
//   - I2: every open view is in the list of views, which is ordered by instant.
//   - I3: a view that lists no xid is current until nextID advances or a prune runs.
//   - I4: a view from Retain is open before any commit that it hides.
//
// # Departures
//
// Forced by the contract (docs/designs.md has the benchmark):
//
//   - Callers name no connection. A snapshot borrows one under an uncontended mutex.
//   - Snapshots are immutable: the vector is compared with the previous copy and copied if
//     it differs. The copy includes the owner, and its newest xids are a bitmap.
//   - Rollback undoes no rows, so a lookup also asks a lock-free aborted set.
//   - A finish checks for misuse.
//   - OldestRequired is an exact xid, derived from the oldest open view without cloning it.
//   - PruneAborted, and a Release that it waits for, lock every connection and the mutex.
//   - Pins, checkpoints, unique-key admission and replay take the mutex.
//
// Simplifications:
//
//   - Ids and commit numbers have two counters on one cache line, so xids have no gaps.
//   - The shards and the serialisation list are maintained, but no answer depends on them:
//     their readers, row locking and undo purge, are not modelled. Both are slices.
//   - Commit and Rollback count as updates, AllocateCommitted as insert-only.
//   - A writer's view closes by its flag too, and is relinked at its next use instead of at
//     commit. The view of Snapshot is never open, so no statement end takes the mutex.
//   - Every reader without an xid may reuse a view, not only an autocommit reader.
//   - A subtransaction has an id of its own.
//   - Locks are Go's. There is no redo log, undo log or lock system.
//   - VisibleBatch filters with a bitmap, as in rwmutex.
//   - Serializable transactions use package ssi. InnoDB takes read locks instead.
package readview
