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
// # Trade-offs
//
// Begin takes no lock. A snapshot must fetch each shard's cache lines from the CPU that last wrote
// them, so more shards make commits cheaper and snapshots more expensive. The default is as many
// shards as processors, or the next power of two. BenchmarkShards measures other counts.
//
// Two alternatives were slower on two CPUs. Listing an active Xid at once makes Begin wait for a shard's lock.
// A shard per processor keeps a commit in local cache lines, but a lookup of another thread's Xid
// must then search every shard, or use an index that adds a shared write to each Begin.
package sharded
