// Package sharded is a snapshot manager that partitions transaction state into shards with one
// lock each, and takes a snapshot by holding all the locks. [Manager] has the correctness
// argument.
//
// # Invariants
//
// An Xid belongs to the shard numbered Xid modulo the number of shards. A shard has records
// only for its Xids below a bound called its frontier.
//
//   - I1: the state of x is written only under the lock of its shard. An Xid at or above its
//     shard's frontier and below next is active.
//   - I2: an Xid below its shard's frontier is in active, in aborts, or committed. The two
//     lists are disjoint and strictly ascending.
//   - I3: next only grows. A transaction begins at the atomic increment of next.
//   - I4: now moves only while every shard is locked. It may therefore be read under any
//     shard's lock, and is constant while that lock is held.
//   - I5: a shard's version grows, under its lock, exactly when one of its transactions
//     finishes or is replayed, or a prune processes the shard.
//   - I6: the horizon lock is taken before any shard, and shards in ascending order.
//   - I7: the smallest active Xid never decreases while a transaction is active, and is never
//     below a horizon already returned.
//   - I8: an Xid that aborted after a live guard was captured stays in aborts, unpruned, until
//     that guard is released. One that was pruned after the capture also stays, marked with the
//     instant of the prune.
//
// # Measurements
//
// Times are wall-clock nanoseconds per operation over all threads, with Go 1.26 on two shared
// virtual CPUs of an AMD EPYC (family 25). Each is the median of 11 runs of
//
//	go test -run xxx -bench NAME -cpu 1,2 -benchtime 40ms -count 11 ./variants ./variants/sharded
//
// with no other transaction active:
//
//   - BenchmarkBeginCommit: 18 at one thread and 23 at two; rwmutex takes 27 and 41. Most of
//     the gain is that Begin takes no lock.
//   - BenchmarkBeginSnapshotCommit at two threads: 200, rwmutex 134. A snapshot must fetch each
//     shard's cache lines from the CPU that last wrote them, so cheaper commits mean more
//     expensive snapshots.
//   - BenchmarkShards, begin+commit at two threads (not through an interface, as above): 13
//     with 1 shard, 14 with 2, 43 with 4, 48 with 8 and more. With few shards, one thread runs
//     many operations while the other waits, and cache lines stay on one CPU; with more, they
//     move between CPUs. With a snapshot in each transaction, the cost grows with the number of
//     locks: 45, 60, 94, 167, 591 at one thread with 2, 4, 8, 16, 64 shards. So the default is
//     as many shards as processors, or the next power of two.
//
// (These are from before atomic operations and locks were inlined, see docs/verification.md;
// BenchmarkBeginCommit now takes up to a third less time.)
//
// # Rejected alternatives
//
// These prototypes implemented only begin+commit. With 2 shards, the chosen design then took 9
// at one thread and 20 at two.
//
//   - Listing an active Xid at once, by locking the shard of next and advancing next with a
//     compare-and-swap: 15 and 28, and Begin waits.
//   - A shard per processor (procPin), with the Xid allocated and listed under its lock: 22 and
//     24, for any number of shards. It would scale best, because a commit touches only local
//     cache lines. But a lookup of another thread's Xid would have to search every shard, or
//     use an index that adds a shared write to each Begin.
package sharded
