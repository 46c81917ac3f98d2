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
// A vacuum publishes its result, a new horizon or a new directory of the log, by CAS. [Manager.RetainSnapshot]
// announces an older snapshot, and refuses it if either result has passed it already. Otherwise it replaces
// both by copies, so a concurrent vacuum fails its CAS and checks again.
//
// # Terms
//
//	segment       a fixed range of xids in the commit log, at first an array of their status words
//	directory     an immutable list of the log's segments, gaps and prunes; a change installs a copy by CAS
//	frame         the compressed words of a finished segment, kept while a guard or a rule needs their CSNs
//	generation    one use of an array; with [Recycle], a compacted segment's array serves a new segment
//	settled mark  the xid below which every xid counts as committed, for all snapshots with that directory
//	gap           a range of xids that replay ([Manager.ObserveCommitted]) has skipped, committed at one CSN
//	seal          to mark a reserved xid as never to be used, so that a scan of the log can pass it
//	rule          the record of a prune ([Manager.PruneAborted]): which aborts count as committed, and from which CSN on
//	sweep         the part of compaction that rewrites the aborts that rules cover, and then drops the rules
//	fence         a CSN that is at least every earlier CSN, and below every later one
//
// # Progress
//
// Pin, Unpin, PruneAborted, ObserveCommitted and RetainSnapshot take the maintenance mutex. Release
// waits for it only while new guards keep a PruneAborted retrying. Serializable transactions take
// the locks of package ssi. Everything else is lock-free, including compaction of the log.
//
// # The source
//
// This package has the protocol, one file per operation. Each mechanism is a package below internal,
// with the argument for it and the invariants that it keeps. The code cites these by number.
//
//	clock      I3                               issues CSNs
//	status     I1, I2, I12                      status words, the commit step and the push
//	allocator  I11                              hands out blocks of xids
//	guards     I7, I15                          the slots of registered snapshots
//	prunes     I10                              which aborts are pruned, and when
//	commitlog  I4, I6, I9, I13, I14, I16, I18   stores and compacts the status words
//	epoch      I5, I8, I17, I19                 snapshot.go, horizon.go, commit.go, deferred.go
//
// docs/epoch.md has a reading order, figures and the memory bound.
package epoch
