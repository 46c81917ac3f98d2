// Package sharded is a snapshot manager that keeps the active transactions in shards with one lock each. A snapshot
// reads all shards twice, and locks them only if they keep changing. [Manager] has the correctness argument.
//
// # Invariants
//
// An Xid belongs to the shard numbered Xid modulo the number of shards. That number is its class.
//
//   - I1: the state of an Xid is written only under the lock of its shard.
//   - I2: an Xid below the base of its shard's window is active exactly if it is listed. An Xid from the base on and
//     below next is active exactly if its bit is not set. A finished Xid is in aborts, or counts as committed.
//     A refused group may list any of the active Xids, so a listed Xid need not be old or below a finished one.
//   - I3: next only grows. A transaction begins at the atomic increment of next.
//   - I4: a shard's version only grows, under its lock. It is odd while the shard's Xids finish, are replayed or are
//     pruned. Such a change of several shards makes all of them odd before it makes one even.
//   - I5: a change of a shard's list drops the copy of that list, and then increments Manager.relisted.
//   - I6: Manager.aborted is at most every aborted Xid that no prune has forgotten.
//   - I7: the horizon lock comes first, then the guard shards, and then the shards, both in ascending order.
//   - I8: no horizon or prune visits a guard shard between a new protected snapshot and its registration there.
//     A snapshot is protected while it is a guard, and a result of Snapshot while its owner is active.
//   - I9: while a prune waits, one guard shard that has an older guard awaits it. The last older guard of that shard
//     ends under all guard locks.
//   - I10: a session's guard is among the live guards of a guard shard, or the session is listed in one.
//   - I11: an Xid that aborted after a protected snapshot stays in aborts while that is protected. One that was
//     pruned after the snapshot also stays, marked with the instant of the prune.
//   - I12: only one session uses a cache at a time. It has taken the cache's lease from the pool, or is its holder.
//   - I13: an active Xid that is registered as serializable, or has a waiter, is at most its shard's carefulUpTo. So is
//     every Xid from the return of scheduleTrim until that trim.
//
// # Trade-offs
//
// More shards let more commits run in parallel, but every snapshot reads all of them. Each Begin also writes to the
// one counter, which limits the design on many cores. docs/report.md explains the default number of shards.
//
// Two alternatives were slower on two CPUs. Listing an active Xid at once makes Begin wait for a shard's lock.
// A shard per processor keeps a commit in local cache lines, but a lookup of another thread's Xid
// must then search every shard, or use an index that adds a shared write to each Begin.
package sharded
