// Package epoch is a lock-free snapshot manager in which a snapshot is one commit sequence number
// (CSN). Each commit and abort obtains a CSN from a clock, and records it in the transaction's status
// word in the commit log. A snapshot at S sees exactly the commits with a CSN of at most S. Taking one
// copies nothing, so its cost does not depend on the number of active transactions.
//
// # Why a commit cannot change a snapshot's answer
//
// A commit loads its status word, obtains a CSN, and writes the outcome by compare-and-swap (CAS).
// Before a snapshot answers "invisible" for an active transaction, it pushes: it writes its own CSN
// into that word as a lower bound. A commit that has obtained its CSN earlier then fails its CAS, and
// obtains a new CSN, which is above the snapshot's.
//
// # Why a vacuum cannot pass a guard
//
// A guard is a registered snapshot. A vacuum is a call of [Manager.OldestRequired], or a compaction of
// the log. [Manager.Retain] claims a slot, captures the snapshot, and announces its CSN in the slot by
// CAS. A vacuum reads the clock, then the slots, and passes only commits at or below all of these CSNs.
// A slot that it finds free can only get a later snapshot. If it finds a claim, it writes its own CSN
// there, so that the announcement fails and Retain captures a later snapshot.
//
// [Manager.RetainSnapshot] announces an older snapshot, and refuses it if a vacuum has passed it already.
// Otherwise it replaces the state that vacuums publish by CAS, so that a concurrent vacuum checks again.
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
