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
//   - I5: an Xid that aborted after a live guard was captured stays in aborts, unpruned, until
//     that guard is released.
//   - I6: an Xid that was pruned after a live guard was captured is still in aborts, marked
//     with the instant of the prune.
//
// # Rejected alternative
//
// Times are wall-clock nanoseconds per operation over all threads, with Go 1.26 on two shared
// virtual CPUs of an AMD EPYC (family 25). Each is the median of 11 runs of
//
//	go test -run xxx -bench NAME -cpu 1,2 -benchtime 40ms -count 11 ./variants ./variants/rwmutex
//
// AllocateCommitted could take xids from a pool with its own lock, refilled under the manager's
// lock (BenchmarkPool). At one and two threads, a pool of 64 takes 8.0 and 11.7, a pool of 2
// takes 11.6 and 16.1, and a plain increment under the lock takes 10.1 and 15.8. But a snapshot
// then needs both locks, so an allocation plus a snapshot takes 48 to 56 instead of 36 and 41.
// The unused xids in the pool must also stay invisible, which keeps every snapshot's bound low.
// The manager therefore uses the increment.
package rwmutex
