// Package commitcache is a model of the snapshot design of RocksDB's WritePrepared
// transactions with two write queues: a commit cache, an eviction bound, a prepared heap
// and an old-commit map. Its results are not measurements of RocksDB. [Manager] has the
// correctness argument.
//
// The design is that of the RocksDB developers. The sources are
// utilities/transactions/write_prepared_txn_db.{h,cc}, db/db_impl/db_impl.cc and
// docs/_posts/2017-12-19-write-prepared-txn.markdown. No code was copied.
//
// # Invariants
//
//   - I1: an xid below nextXid is in the heap or the delayed set until its CSN is published.
//   - I2: an xid enters the cache before its CSN is published.
//   - I3: no evicted entry exceeds maxEvictedXid or maxEvictedCSN, no replayed xid exceeds
//     maxEvictedXid, and every prepared xid up to it is in the delayed set.
//   - I4: the old-commit map has every evicted entry above its floor, and no registered
//     snapshot is below that floor.
//   - I5: a new snapshot is at or above the announced CSN. An eviction announces its bound
//     before it raises it. A prune or a replay announces its own CSN before it changes anything
//     else that a snapshot reads.
//   - I6: first is at most the CSN of every snapshot.
//
// # Cache size
//
// RocksDB's cache takes 64 MiB. The harness makes a manager for every short sample, which
// would then measure page faults and never evict. The default here is 65,536 entries, or
// 1 MiB, faulted in by New. Write workloads fill it and start to evict within one
// sample. Before that, commits are only slightly cheaper: they skip a few
// comparisons, and the advance of the eviction bounds that is due once per 1% of the
// cache. The rows and long readers of the default workloads fit in it, as RocksDB
// intends, except those of old-rows. It stays in the CPU's caches more than the original, and idle transactions
// move to the delayed set sooner.
//
// # Departures
//
// The contract of package core forces these differences from the original
// (results/listings/models.md has the benchmark):
//
//   - A registered snapshot also protects younger ones. So one old-commit map keeps
//     every evicted commit that is newer than the oldest, at about eight bytes each.
//     RocksDB keeps, for each snapshot, only the commits that overlap it.
//   - After an eviction, a lookup through an unregistered snapshot may answer
//     [xidlab/core.ErrTooOld]. RocksDB fails the whole read instead.
//   - A snapshot also reads nextXid, and looks up its owner.
//   - Rollback writes no compensation. It sets a bit in the entry and adds to an aborted set.
//   - Commit and Rollback check for misuse.
//   - OldestRequired is an exact xid. It takes the commit queue, as do Status, OldestActive,
//     RetainSnapshot, PruneAborted, a Release that a prune waits for, pins, checkpoints and
//     unique-key admission.
//   - Replay takes both queues, and moves the eviction bound past the replayed xids.
//
// Simplifications:
//
//   - Xids and CSNs have two counters on one cache line, so xids have no gaps. An entry and
//     the eviction bound are therefore two words each.
//   - Begin is the prepare. RocksDB prepares just before the commit, so its heap is smaller.
//     AllocateCommitted passes through both queues.
//   - A write queue is a mutex, without batching. There is no WAL, memtable or lock manager.
//   - The heap is a sorted set. Every removal takes its mutex; RocksDB defers a removal below
//     the top to a second heap.
//   - A snapshot retries at most once, under the commit queue.
//   - The old-commit map shrinks when the bounds advance, not when a snapshot is released.
//   - Serializable transactions use package ssi, which has no counterpart in RocksDB.
package commitcache
