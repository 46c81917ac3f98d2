// Package osic is a model of Ordered Snapshot Instant Commit (OSIC), the snapshot design of LeanStore:
// each worker has its own commit log. Its results are not measurements of LeanStore. [Manager] has
// the correctness argument.
//
// The design is that of Alhomssi and Leis, "Scalable and Robust Snapshot Isolation for High-Performance
// Storage Engines", VLDB 2023. The facts come from the authors' implementation: ConcurrencyControl.cpp,
// Worker.cpp and Worker.hpp in backend/leanstore/concurrency-recovery of leanstore/leanstore (629b41a).
// The paper itself was not read. No code was copied.
//
// # Invariants
//
// A scan is a pass over all workers, to clean a log or to compute the horizon. The floor is the time of the latest scan.
//
//   - I1: unless a worker is committing, its log covers all its commits that have incremented the clock.
//   - I2: for every live snapshot, the worker's last commit before it (LCB) is the last xid of an entry.
//   - I3: a time that a worker uses is either visible to a scan, or at least the time of that scan.
//   - I4: unless a worker is committing, none of its commits is later than the time in its transaction word.
//
// # Departures
//
// These favour the model:
//
//   - Begin and Retain only read the clock. LeanStore increments it at the start of every transaction
//     that takes a snapshot, even a read-only one.
//   - A worker validates its published time against the floor. LeanStore sets a latch bit, on which scans
//     spin; a preempted goroutine would stall them.
//   - A log has no lock. LeanStore's commit holds a reader-writer lock while it increments the clock. Here it
//     sets a flag, and only a reader of that very transaction waits. With a lock, preempted
//     goroutines would stall the horizon; LeanStore has one thread for each core.
//   - A log is cleaned at two more entries than there are workers, and at no fewer than 128. LeanStore cleans
//     at one more. The log starts small and grows, and is cleaned before a commit and at Close, not at a start.
//   - Release clears the worker's snapshot, so an idle worker holds nothing back.
//   - Only the caller of Horizon computes the watermark, and always publishes it. In LeanStore, a committing worker
//     does so with a probability of one in the number of workers, under a global mutex. It publishes
//     the global watermark only if every worker has committed since the last time.
//   - A lookup tries the newest entry before the binary search, and also caches that there is no LCB. The
//     mark of a transaction that began after the snapshot needs no lookup.
//   - There is no write-ahead log, as in every variant.
//
// These count against it:
//
//   - Every scan writes the floor, which every Begin and Retain reads. This matters if two threads compute the horizon
//     after every transaction. Without the writes of the floor and the watermark, that loop would take about 40 % less time.
//   - Begin and Retain retry if a commit and a scan overtake them, without a bound. LeanStore's start never retries.
//   - A rollback increments the clock, which LeanStore's does not.
//   - Commit increments the clock and logs even if the transaction has no writes. The store calls Begin only
//     at the first write, so its read-only transactions do neither, as in LeanStore.
//   - Cleaning allocates a new log, where LeanStore rewrites the array in place.
//   - A worker's snapshot, state and log pointer share a cache line, so its Retain makes other readers miss.
//   - A session caches the LCBs of at most 1024 workers, so that many sessions fit in memory. Close drops the cache.
//   - There is one horizon. LeanStore has a watermark for each worker, and a second one that ignores
//     long readers, with a graveyard index. Here only the store's vacuum removes intermediate versions.
//   - Read committed takes a guard for each statement. That guard and a writer's xid hold the horizon
//     back, where LeanStore leaves such a worker out of the watermarks.
//   - Bulk inserts and deterministic updates do not store a commit timestamp in their versions.
//   - The watermark advances only when vacuum runs, so recent marks can need a lookup for longer.
//
// These follow from the contract of [core.SessionManager] and from the store:
//
//   - Begin and Retain are separate, and each publishes its own time. There is no read uncommitted.
//   - A guard may outlive its transaction, so a worker's own later commits are invisible to it.
//   - Workers come and go, and Open and Close take a global mutex. Slots are reused but never freed, and scans visit all of them.
//   - One xid holds the worker and the start time, and there is no command id. At most 262,144 sessions are
//     open at once, and the xids are exhausted after 2^42 commits and rollbacks.
//   - The horizon is the first xid that the oldest snapshot does not include, not its LCB. To find that
//     xid after a cleaning, an entry also stores the first xid that it replaces. The horizon never moves backwards.
//   - Versions, undo, write conflicts and vacuum belong to the store. Workers collect no garbage after a commit.
//   - Sessions check for misuse.
package osic
