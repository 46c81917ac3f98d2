// Package mvcc is a minimal multiversion store that runs on any [core.Manager]. It
// keeps rows and vaults in memory as version chains. It offers read committed,
// snapshot isolation with first-committer-wins, and serializable transactions,
// with savepoints, unique keys and vacuum. It has no log, and its only index is
// that of the unique keys.
//
// For example, a row has the version A. A reader takes a guard at CSN 10, and three commits replace the row:
//
//	version  A  B   C   D
//	CSN      5  12  15  18
//
// Each write makes the row dirty, so the next vacuums visit it. At CSN 20, the manager reports the read points: 10, and
// all from 20 on. Point 10 sees A, and the others see D, so the vacuum removes B and C. Because A stays, the row is
// soon parked, and no vacuum reads it. When the reader ends, the horizon passes the mark of A's deleter. (A mark is the
// xid or stamp of a creator or deleter.) That makes the row dirty again, and the next visit removes A. Read backlog.go
// for which rows are visited, and visit.go for what a visit removes. Every edit of a row goes through change.go.
//
// A [Conn] runs one transaction after another through a [core.Session]. [Store.Begin]
// starts a transaction without a connection. A Conn reuses its Txn and the memory of its snapshot. So do not
// keep a Txn after its end, and give [Store.BeginAt] only the snapshot of a transaction from Store.Begin.
//
// # Latches
//
// Version chains are partitioned into stripes. A stripe's latch protects its index,
// its chains and their versions, for both reads and writes. No operation holds two
// latches. Code that holds one looks xids up in a snapshot. Its only other call of the
// manager is ReservesUniqueKey, which must be atomic with the claim of the key. The
// manager calls back only to write a stamp, when the caller holds no latch.
//
// With [Options.Unlatched], most reads use a copy of the row's newest versions instead, which a sequence lock protects.
// Otherwise all readers of a hot row would write its latch. The copy has three versions, and serves only [Txn.Value] at
// snapshot isolation, on rows of [Store.Fill] with 64-bit values. So xbench check -isolation does not test it. A
// manager with only sessions must tolerate stale marks for it. Every write takes the latch.
//
// # Hint bits
//
// A version records the known outcomes of its creator and deleter. The manager decides
// an outcome, also if a caller finishes a transaction's xid there directly. A rollback
// removes its xid from its versions once the manager has accepted it, so stores can share
// a manager. Before a writer reports a conflict, it asks the manager whether the other
// writer has rolled back.
//
// If a hint is missing, the store first asks the snapshot of an earlier vacuum, which most managers answer without a
// lock. It calls Status if that snapshot reports a rollback or ErrTooOld, or does not exist yet.
//
// By default, readers ignore the hints and ask their snapshot, so that a recorded history
// tests the manager's answers; see also [Options.KeepAborted]. [Options.Hints] is the faster alternative.
//
// # CSN hints
//
// With [Options.Hints] on a [core.Sequencer], a commit notes its CSN beside its xid in each new version. It skips a row
// whose latch is busy, because the xid stays valid. A CSN above 48 bits gets no hint, and epoch-tsc reaches that after
// about a day. readview knows only the CSN of a session's Commit. rwmutex, sharded and procarray have no CSNs.
//
// The vacuum then removes a version once every guard sees a later one that has a hint, and only every eighth vacuum
// prunes. Deleted rows still wait for the horizon. While an xid is pinned, the vacuum keeps the versions of all new
// commits. BeginAt refuses a snapshot that such a vacuum has passed, unless a guard holds that snapshot.
//
// With [Options.Intervals] on a [core.GuardLister], it also removes the versions between two guards. That needs the
// hints of a version and of a later one. The newest version of a deleted row stays, because an older writer must find
// the conflict.
//
// # Calls of the manager
//
// Some managers take a global lock in almost every call, so the store makes few. At snapshot isolation, a reader calls
// Retain and Release, and a writer also calls Begin, and Commit or Rollback. A vacuum calls OldestRequired, Retain,
// Release and PruneAborted. Without guards, it removes only the versions of aborted transactions. A serializable
// transaction records each delete as a read too, or the delete of a missing key would not conflict with a concurrent
// insert.
//
// # Sessions-only managers
//
// A [core.SessionManager] keeps no outcomes. So on a [core.SessionsOnly], a rollback removes its xid
// before it calls the manager, and a commit may replace the xid by a stamp. A writer at read committed takes a
// snapshot instead of calling Status. The Xid of a [KeyError] may then be a stamp.
//
// Savepoints, unique keys, BeginAt and the serializable level return errors.ErrUnsupported on such a manager. Each Conn
// and each unfinished Txn keeps a session, so end every transaction, also one that has only read. Begin returns an
// error if the manager has reached its limit of sessions.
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
// At read committed and at the serializable level, the first write or savepoint also takes a guard, which lasts until
// the Txn ends. So every writer defers prunes, and keeps the versions that were current at its first write.
//
// # Finishing a transaction through the manager
//
// The manager decides the outcome of a transaction, and a hint never contradicts it. So you may commit or roll back a
// store's xid directly in the manager. For example, a writer may abort the xid that its ErrConflict names in a
// KeyError. It then rolls back itself, at least to a savepoint, and tries again.
//
//   - After a commit in the manager, the rows stay. Write nothing more with that Txn, because other snapshots would see
//     the write at once. A serializable xid needs CommitSerializable.
//   - After a rollback in the manager, the rows of that xid are free at once, and the next vacuum removes its versions.
//     The transaction cannot commit, and its reads are no longer reliable: they may miss a row. Its calls can fail with
//     core.ErrNotActive, and at the serializable level also with core.ErrNotRegistered or core.ErrTooOld.
//   - Each savepoint has an xid of its own, which stays active when you finish its parent in the manager. So commit a
//     transaction with savepoints through its Txn. A rollback of a savepoint's xid makes the whole transaction fail. If
//     the transaction has over 32 savepoints, the versions of that xid may stay until the transaction finishes.
//   - In all cases, you must still end the Txn, because it may hold a guard. Its Commit or Rollback returns
//     core.ErrNotActive.
//
// # Sharing a manager
//
// Several stores may share one manager, and you may call its PruneAborted yourself. A prune makes aborted xids count as
// committed in every store. A transaction's guard defers the prune until its Txn has removed its aborted xids from the
// store. That also holds if you roll it back in the manager. Observe these rules:
//
//   - Leave Options.KeepAborted off. It keeps aborted xids in the versions, so that a checker sees what the manager
//     says about them.
//   - Vacuum each store. A vacuum removes only its own store's versions, but a reader of any store holds back all.
//   - Give the collections different names. The manager takes equal keys of two stores for one key, which causes
//     needless serialization failures.
//   - If you write the manager's xids into data of your own, pin an aborted xid until you have removed it there. Each
//     store's vacuum prunes.
//   - If the manager has no guards, prune it only while no transaction is open.
//
// A transaction belongs to one store. To read two stores at one instant, give its snapshot to the other's BeginAt.
// That succeeds while the first transaction is open, unless its level is ReadCommitted.
//
// # Costs of the vacuum
//
// [Store.Vacuum] visits the rows that were written recently, and those that the end of a reader, writer or pin has
// released. So a long transaction costs memory, but does not make each vacuum slower, even with thousands of
// savepoints. There are three exceptions. If a transaction keeps rewriting one row, each vacuum reads all its
// uncommitted versions of that row. If you finish a parent in the manager, each vacuum looks up all its active
// savepoints. With Options.Intervals, the end of a reader costs a step for each younger one that keeps a version.
//
// The vacuum that removes a burst of versions also frees the arrays that held them. So that hot rows need not allocate,
// the store keeps up to 4 MiB of spare arrays, plus room for four times the writes between two vacuums. A vacuum of an
// idle store frees that room. But if vacuums have freed arrays repeatedly, the store keeps the room for the next batch
// of writes. So a program may call Vacuum up to 512 times after each batch, and its hot rows soon stop allocating.
// After any history, 512 vacuums in a row free the room if they find no writes, or too few to need it.
//
// An array that is a quarter full counts as in use. With Options.Intervals, the store keeps up to 16 MiB more beside a
// long reader. These parts are never freed:
//
//   - The first eight collections that are written, and those of Fill, have their own tables. These take 384 bytes for
//     each stripe, or 24 KiB by default. All other collections and all vaults share one more such set of tables.
//   - The index of such a table keeps up to 4 KiB of empty slots for each stripe.
//   - With Options.Buried, any deleted row keeps an empty version chain. With Options.Unlatched, a row of Fill always
//     takes 256 bytes.
package mvcc
