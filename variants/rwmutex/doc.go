// Package rwmutex is the baseline of the laboratory: an optimized snapshot manager whose whole
// state is protected by one reader-writer lock. See [Manager] for how it works and where it
// blocks.
//
// # Invariants
//
// These hold whenever the write lock is free. The code cites them by number.
//
//   - I1: active is strictly ascending, and all of it is below next.
//   - I2: an Xid below next is active, or in aborts, or committed; no Xid is both active and in
//     aborts.
//   - I3: the logical clock, now, advances at every commit, rollback, replayed commit
//     and prune, so two snapshots with the same clock value have the same committed
//     transactions. (A Begin does not move it.)
//   - I4: the smallest active Xid never decreases while a transaction is active, and is never
//     below a horizon already returned. The same holds for every other input of the horizon,
//     except a new pin.
//   - I5: an Xid that aborted after a protected snapshot stays in aborts while that is protected.
//     Such a snapshot is a live guard, or that of an active transaction.
//   - I6: an Xid that was pruned after a protected snapshot is still in aborts, marked
//     with the instant of the prune.
//
// AllocateCommitted uses no pool of xids. A pool makes it a little faster (BenchmarkPool), but a snapshot
// would then need the pool's lock too, and the unused xids would keep every snapshot's bound low.
package rwmutex
