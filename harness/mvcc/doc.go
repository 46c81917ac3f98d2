// Package mvcc is a minimal multiversion store that runs on any [core.Manager]. It
// keeps rows and vaults in memory as version chains. It offers read committed,
// snapshot isolation with first-committer-wins, and serializable transactions,
// with savepoints, unique keys and vacuum. It has no log, and its only index is
// that of the unique keys.
//
// A [Conn] runs one transaction after another through a [core.Session]. [Store.Begin]
// starts a transaction without a connection.
//
// # Latches
//
// Version chains are partitioned into stripes. A stripe's latch protects its index,
// its chains and their versions, for both reads and writes. No operation holds two
// latches. Code that holds one looks xids up in a snapshot. Its only other call of the
// manager is ReservesUniqueKey, which must be atomic with the claim of the key. The
// manager calls back only to write a stamp, when the caller holds no latch.
//
// With [Options.Unlatched], most reads use a copy of the row's newest versions instead, which
// a sequence lock protects.
//
// # Hint bits
//
// A version records the known outcomes of its creator and deleter. The manager decides
// an outcome, also if a caller finishes a transaction's xid there directly. A rollback
// removes its xid from its versions once the manager has accepted it, so stores can share
// a manager. Before a writer reports a conflict, it asks the manager whether the other
// writer has rolled back.
//
// By default, readers ignore the hints and ask their snapshot, so that a recorded history
// tests the manager's answers; see also [Options.KeepAborted]. [Options.Hints] is the faster alternative.
//
// # Sessions-only managers
//
// A [core.SessionManager] keeps no outcomes. So on a [core.SessionsOnly], a rollback removes its xid
// before it calls the manager, and a commit may replace the xid by a stamp. A writer at read committed takes a
// snapshot instead of calling Status. The Xid of a [KeyError] may then be a stamp.
//
// # Write conflicts
//
// A writer that finds a version of an active transaction fails immediately with
// [ErrConflict]. First-committer-wins would reject it anyway if the other
// transaction commits, as most do. Waiting would need a lock table and deadlock
// detection, and would make tests depend on wake-up order. The cost is an
// unnecessary failure when the other transaction rolls back.
//
// # Snapshot protection
//
// Snapshot isolation reads through a guard (Retain, or RetainSnapshot for an
// imported snapshot). The first write allocates the xid and adds it with
// WithOwner. Serializable transactions are protected by their registration. Under
// read committed, each reading statement takes its own guard. An unregistered
// Snapshot under the latch is not enough: vacuum would remove no version that the
// snapshot needs, but the snapshot's lookups may fail with [core.ErrTooOld] once a
// prune has passed it.
//
// # Vacuum
//
// See [Store.Vacuum].
package mvcc
