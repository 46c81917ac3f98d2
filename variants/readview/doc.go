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
//   - I2: every view that is open or can be reopened is in the list of views, which is ordered
//     by instant.
//   - I3: a view that lists no xid is current until nextID advances or a prune runs.
//   - I4: a view from Retain is open before any transaction that is invisible to it
//     commits. A transaction's first Snapshot is among the owners by then.
//   - I5: a purge or prune claims a session's closed view before it passes it, and a claimed view
//     cannot be reopened.
//   - I6: while a prune waits, the Release of the oldest open view takes the mutex. If that view
//     is a session's, it is claimed.
//
// # Departures
//
// The contract of package core forces these differences from the original
// (results/listings/models.md has the benchmark):
//
//   - A session is a connection. A plain call names none, so its snapshot borrows one under an
//     uncontended mutex.
//   - Snapshots are immutable: the vector is compared with the previous copy and copied if
//     it differs. The copy includes the owner, and its newest xids are a bitmap.
//   - Rollback undoes no rows, so a lookup also asks a lock-free aborted set.
//   - Commit and Rollback check for misuse.
//   - OldestRequired is an exact xid, derived from the oldest open view without cloning it.
//   - PruneAborted, and a Release that lets a deferred prune run, lock every
//     borrowed connection and the mutex. So a session closes and reopens its view by
//     compare-and-swap, and reads the id counter before it reopens instead of afterwards.
//   - RetainSnapshot keeps a view that is older than the newest in a heap beside the list.
//   - Pins, checkpoints, unique-key admission and replay take the mutex.
//
// Simplifications:
//
//   - Ids and commit numbers have two counters on one cache line, so xids have no gaps.
//   - The shards and the serialisation list are maintained, but no answer depends on them:
//     their readers, row locking and undo purge, are not modelled. Both are slices.
//   - Commit and Rollback count as updates, AllocateCommitted as insert-only.
//   - A writer closes its view as a reader does, by clearing a flag. The view moves
//     in the list at its next use instead of at commit. Snapshot never opens its
//     view. A transaction's first one stays registered until the transaction finishes, as at
//     REPEATABLE READ, so the end of a statement does not take the mutex.
//   - A purge takes the outdated closed views that it passes off the list. After a burst, the
//     vector and the shards shrink, and idle connections drop their copies. A session drops
//     its copies when its view leaves the list.
//   - Every reader without an xid may reuse a view, not only an autocommit reader.
//   - A subtransaction has an id of its own.
//   - Locks are Go's. There is no redo log, undo log or lock system.
//   - VisibleBatch filters with a bitmap, as in rwmutex.
//   - Serializable transactions use package ssi. InnoDB takes read locks instead.
package readview
