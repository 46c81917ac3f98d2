// Package procarray is a model of the snapshot design of PostgreSQL 14: a dense array of
// xids, two locks, snapshot reuse by completion count, and group clear, in which one
// thread clears the xids of all waiting transactions. Its results are not
// measurements of PostgreSQL. [Manager] has the correctness argument.
//
// The design is that of the PostgreSQL Global Development Group, with Andres Freund's
// changes for version 14. The sources are src/backend/storage/ipc/procarray.c and
// src/backend/access/transam/README, both from before the release. No code was copied.
//
// # Invariants
//
//   - I1: outside an exclusive hold of procArrayLock, an xid below nextXid is active
//     exactly if it is in the array.
//   - I2: every finished xid is below xmax, and xmax is at most nextXid.
//   - I3: the completion count advances at every finish, prune and replayed commit.
//   - I4: a nonempty clearGroup has exactly one leader, the thread that will take its
//     members off the list.
//   - I5: Retain sets its backend's xmin to protect the guard before it releases
//     procArrayLock. Snapshot does the same with the xmin of its owner, which a finish clears.
//   - I6: a session that has a guard is in the list of sessions, which changes only under the
//     exclusive lock.
//   - I7: while a prune waits, the Release of the oldest guard takes the exclusive lock. If that
//     guard is a session's, its xmin is a clone.
//
// # Departures
//
// The contract of package core forces these differences from the original
// (results/listings/models.md has the benchmark):
//
//   - A session is a connection. A plain call names none, so its snapshot borrows one under
//     an uncontended mutex.
//   - Any thread may finish a transaction, so slots belong to transactions and are found by a
//     short search. The array grows and shrinks with their number, under both locks. When a
//     large array shrinks, idle connections and all sessions drop their cached snapshots.
//   - Idle sessions must not slow the horizon, so a scan that finds many takes them off its
//     list. A session's first Retain, and its first after that, take the lock exclusively.
//   - Snapshots are immutable: the scan buffer is compared with the previous list and
//     copied if it differs. The list includes the owner, and its newest xids are a bitmap.
//   - A snapshot also reads nextXid, because its bound must be exact.
//   - Rows have no hint bits. A lookup asks a lock-free aborted set instead, so pg_xact is
//     written but never read.
//   - Commit and Rollback check for misuse.
//   - OldestRequired is exact: it skips aborted xids, and records its answer.
//   - PruneAborted, and a Release that lets a deferred prune run, lock every
//     borrowed connection and the array. So a session clears its xmin by compare-and-swap.
//   - Pins, checkpoints, unique-key admission and replay take procArrayLock exclusively.
//
// Simplifications:
//
//   - Xids take eight bytes instead of four, and do not wrap around.
//   - Snapshot(None) publishes no xmin. RetainSnapshot takes the lock exclusively.
//   - A subtransaction has a slot of its own.
//   - pg_xact is one page, without group update. There is no WAL and no lock manager.
//   - Locks are Go's. Members of a group clear sleep on a mutex instead of a semaphore.
//   - VisibleBatch filters with a bitmap, as in rwmutex. Single lookups search linearly.
//   - SSI is package ssi, not PostgreSQL's predicate locks.
package procarray
