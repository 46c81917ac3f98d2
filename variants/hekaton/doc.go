// Package hekaton is a model of the snapshot design of Hekaton, the in-memory engine of SQL Server:
// a commit writes its timestamp back into its versions. Its results are not measurements of SQL Server.
// [Manager] has the correctness argument.
//
// The design is that of Larson et al., "High-Performance Concurrency Control Mechanisms for
// Main-Memory Databases", VLDB 2011. The facts come from sections 4, 6 and 8 of Diaconu et al., SIGMOD
// 2013, and from the quotations of the 2011 paper's visibility tables in core/mvcc of
// tursodatabase/turso (9e8a19a). The 2011 paper itself was not read. No code was copied.
//
// # Invariants
//
//   - I1: a slot says preparing before its transaction increments the clock.
//   - I2: while a version has an xid as its mark, the xid's slot describes that transaction.
//   - I3: a guard publishes its hold, a limit for the horizon, before it reads its time. The hold is at most that time plus one.
//
// # Departures
//
// These favour the model:
//
//   - Only a commit increments the clock. In the 2011 design the start of a transaction does too. The
//     product is described as only reading the clock there.
//   - An xid is a slot number and a count of that slot's transactions, so Begin writes only its own slot. The
//     transaction table is an array of these slots, not a lock-free map with an entry for each transaction.
//   - The store calls Begin only at the first write, so its read-only transactions obtain no end timestamp. The
//     sources do not say whether Hekaton's do. Commit itself always obtains one.
//   - There is no log, as in every variant, so a transaction that has its end timestamp has committed. It
//     cannot abort in the Preparing state, and readers need no speculative reads and no commit dependencies.
//   - The slot has no Aborted or Terminated state. The store undoes an abort before Rollback, and discards the answer
//     for a mark that has changed during its lookup.
//   - The vacuum also removes the versions between two guards, as for every design with CSNs. The sources describe
//     only a watermark.
//   - Only guards hold the horizon back. Hekaton's watermark is the oldest start of any running transaction.
//
// These count against it:
//
//   - The store locks a whole stripe of a table to write a version or its stamp, where Hekaton uses no latches. So does
//     a reader, unless it finds its version in the copy of the row; see the store's option Unlatched.
//     Write-back also searches the version chain from its newest end. results/listings/models.md has the measured cost.
//   - A reader waits for a writer that has said preparing but has not published its end timestamp, and keeps
//     any latch meanwhile. Hekaton's readers continue, and wait only before they return results. The sources do not
//     say how it orders these two steps.
//   - A writer conflicts with a transaction that rolls back until the undo has reached that version. Hekaton's
//     writer sees the Aborted state at once.
//   - Horizon scans every slot that was ever used, where Hekaton scans only the running transactions.
//   - Without the store's option Intervals, a stamp that is later than the snapshot costs a call of the view.
//
// These follow from the contract of [core.SessionManager] and from the store:
//
//   - The read time is that of Retain, which is separate from Begin. It stays fixed until Release.
//   - A timestamp equal to the read time is visible, because the read time is not a new timestamp.
//   - Versions belong to the store. Its vacuum collects them, not the workers, and computes the watermark
//     when it runs. There is no queue of finished transactions. The store also detects write conflicts, and
//     marks a version that is not deleted by None instead of infinity.
//   - Only snapshot isolation and read committed are modelled, so there is no validation. Nor is there the pessimistic scheme of the 2011 paper.
//   - Open and Close take a global mutex. At most 262,144 sessions are open at once, and one slot can begin 2^41 transactions.
//   - Sessions check for misuse.
package hekaton
