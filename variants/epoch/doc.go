// Package epoch is a lock-free snapshot manager in which a snapshot is one commit sequence number
// (CSN). Each commit and abort obtains a CSN from a clock, and records it in the transaction's status
// word in the commit log. A snapshot at S sees exactly the commits with a CSN of at most S. Taking one
// copies nothing, so its cost does not depend on the number of active transactions.
//
// # Why a commit cannot change a snapshot's answer
//
// A commit loads its status word, obtains a CSN, and writes the outcome by compare-and-swap (CAS). Before a snapshot
// answers "invisible" for an active transaction, it pushes: it writes its own CSN into that word as a lower bound. A
// commit that has obtained its CSN earlier then fails its CAS, and obtains a new CSN, which is above the snapshot's.
//
// # Why a vacuum cannot pass a guard
//
// A guard is a registered snapshot. A vacuum is a call of [Manager.OldestRequired], or a compaction of
// the log. [Manager.Retain] claims a slot, captures the snapshot, and announces its CSN in the slot by
// CAS. A vacuum reads the clock, then the slots, and passes only commits at or below all of these CSNs.
// A slot that it finds free can only get a later snapshot. It raises a claim to its reading of the clock,
// so that announcing an older snapshot fails and Retain captures a new one.
//
// A transaction's first [Manager.Snapshot] announces its CSN in the same way, in a slot that counts as free once the
// transaction has finished (I23). Below, such a snapshot counts as a guard, except that it defers no prune.
//
// [Manager.RetainSnapshot] announces an older snapshot, and then refuses it if a vacuum has passed it already.
// A vacuum looks for such guards again before its result takes effect. So at least one of the two sees the other.
// No vacuum has passed the snapshot if one at least as old is still protected, so sharing a snapshot always succeeds.
//
// # Why memory is bounded
//
// Each xid needs a status word, but only while some snapshot can tell its CSN from an older one. The log is
// therefore cut into segments, and each segment shrinks independently of the others. For example, with 4096
// xids in a segment, suppose that xid 5000 stays open, xid 9000 aborts, and a reader takes a guard
// when the next xid is 20,000:
//
//   - The word of 5000 will still change, so it moves out of its array of 32 KiB, to a cell of its own (I24).
//   - The segment of 9000 becomes a bitmap of its aborts. A prune removes that too.
//   - The other segments that finished before the guard are dropped. Their xids count as committed.
//   - Later segments become frames, usually under two bytes per xid, until the guard is released.
//
// So the log grows with open transactions, unpruned aborts, and the commits since the oldest guard. It does not
// grow with the number of transactions as such. Each guard, pin and deferred prune adds a small record. A snapshot
// that the caller keeps, even a released one, keeps the segments of its instant from the Go GC. Three facts keep
// these bounds true under any schedule.
//
// First, the threads that allocate xids also compact. One Begin per segment does so (prepare.go), and its budget
// covers several segments. No background goroutine exists that could fall behind.
//
// Second, compaction takes no lock (I18). A thread that stalls in it keeps only the directory that it has
// loaded, and the next Begin that compacts does its work.
//
// Third, a reservation holds nothing back, because compaction cancels it. Goroutines reserve xids in blocks, and
// compaction seals the unused xids of an old block (I11). It raises a claim that was never announced (I7). It
// frees a slot that an idle session has kept for its next guard.
//
// # Sessions
//
// A plain call finds a block of xids and a guard slot by a hash of its stack address. A session ([Manager.Open])
// keeps both between its transactions. It runs the same steps on the same words, so the two kinds of call can be mixed.
//
// # Terms
//
//	segment       a fixed range of xids in the commit log, at first an array of their status words
//	directory     an immutable list of the log's segments, gaps and prunes; a change installs a copy by CAS
//	frame         the compressed words of a finished segment, kept while a guard or a rule needs their CSNs
//	generation    one use of an array; with [Recycle], a compacted segment's array serves a new segment
//	settled mark  the xid below which every xid counts as committed, for all snapshots with that directory
//	long          a transaction whose word compaction has moved out of its array; the directory lists its new cell
//	gap           a range of xids that replay ([Manager.ObserveCommitted]) has skipped, committed at one CSN
//	step          a short range of xids that replay commits in their status words instead
//	seal          to mark a reserved xid as never to be used, so that a scan of the log can pass it
//	rule          the record of a prune ([Manager.PruneAborted]): which aborts count as committed, and from which CSN on
//	sweep         the part of compaction that rewrites the aborts that rules cover, and then drops the rules
//	fence         a CSN that is at least every earlier CSN, and below every later one
//
// # Progress
//
// Pin, Unpin, PruneAborted, ObserveCommitted, RetainSnapshot and GuardCSNs take the maintenance mutex. Release
// waits for it only while new guards keep a PruneAborted retrying. Serializable transactions take
// the locks of package ssi. Wait sleeps until the call that finishes its transaction wakes it. Everything else is
// lock-free, including that call and compaction of the log.
//
// # Tuning
//
//   - A hash of the goroutine's stack address selects its cursor, because runtime.procPin and sync.Pool cost more.
//   - A block has 64 xids. Larger blocks speed up Begin, but the horizon then has more xids to seal.
//   - Readers push instead of waiting. Otherwise every commit would first have to mark its word, with another CAS.
//   - Only the second push marks a transaction as watched. The mark costs its commit another CAS, and most
//     transactions are looked up at most once.
//   - The clock has its own cache line, and a session advances it by one addition after it has taken a guard. A load
//     and a CAS would move that line between cores twice.
//   - The last horizon and its CSN are two words, because one record would need an allocation for each horizon.
//   - With blocks of one xid, the words of consecutive xids lie in different cache lines, to avoid false sharing.
//   - All cursors find their segments through one shared table. If each pointed to its own segment, every idle cursor
//     would keep an array in memory.
//   - An atomic store is a locked instruction on x86-64. So atomic.StorePlain serves where other threads may safely see
//     the value a little later; its comment has the rules.
//   - A new session takes its xids from the shared cursors for 1,024 transactions, so a rarely used one wastes no
//     block.
//   - Each horizon seals the rest of every block. If one follows every commit, all threads share one xid counter
//     instead.
//   - Replay uses steps only after a run of about 130 close records. A log that skips more than 32 xids for each record
//     on average gets none.
//   - Avoid very large segments. If compacting one takes a whole time slice, each goroutine that tries may be preempted
//     before it finishes, and no memory is freed.
//   - The fast paths are inlined, and a snapshot is written directly into its result variable.
//   - VisibleBatch reads each row once. Separate passes for the creators and the deleters are slower.
//
// # The source
//
// This package has the protocol, one file per operation. Each mechanism is a package below internal,
// with the argument for it and the invariants that it keeps. The code cites these by number.
//
//	clock      I3                                       issues CSNs
//	status     I1, I2, I12, I21, I22                    status words, the commit step and the push
//	allocator  I11                                      hands out blocks of xids
//	guards     I7, I15, I20, I23                        the slots of protected snapshots
//	prunes     I10                                      which aborts are pruned, and when
//	commitlog  I4, I6, I9, I13, I14, I16, I18, I24, I25 stores and compacts the status words
//	epoch      I5, I8, I17, I19, I26                    snapshot.go, horizon.go, commit.go, deferred.go, wait.go
//
// Read the files in this order:
//
//  1. clock/clock.go, status/word.go, status/steps.go and commit.go show why a commit cannot change an answer.
//  2. commitlog/log.go, commitlog/lookup.go and snapshot.go show how a snapshot answers.
//  3. guards/slot.go, guards/owners.go, retain.go, owner.go and horizon.go show why a vacuum cannot pass a guard.
//  4. allocator/allocator.go and begin.go hand out the xids.
//  5. commitlog/compact.go, commitlog/long.go, commitlog/reuse.go and prepare.go bound the memory.
//  6. prunes/rule.go, prune.go and deferred.go make aborts disappear at one instant.
//  7. status/group.go, commitlog/gap.go, commitlog/step.go, group.go and replay.go commit several xids atomically.
//  8. guards/lease.go and session.go make a session faster.
//  9. wait.go wakes the callers that wait for a transaction.
//
// docs/epoch.md has figures, and the bytes that each cause of growth costs. This command prints the bytes per
// transaction:
//
//	go test -run - -bench Memory -benchtime 1x -xids 100000000 ./variants/epoch
package epoch
