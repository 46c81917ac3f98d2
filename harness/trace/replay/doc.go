// Package replay plays a recorded trace on a snapshot manager.
//
// A [Load] replays a trace concurrently, as a benchmark workload. The sessions are distributed over
// the workers, and each worker interleaves its sessions in the recorded order. A long transaction thus
// stays open beside the short ones without stalling its worker.
//
// # From the trace to the manager
//
// A Load opens a core.Session for each session of the trace. It begins, commits and rolls back the
// transaction through that session, and takes its guard there. All other calls are plain calls.
//
// A [trace.Draw], which marks a transaction's first write, calls Begin, and the new xid becomes
// the owner of the current snapshot. Under read committed, a snapshot calls Snapshot(own xid). At
// stronger levels it calls Retain if the manager is a core.Retainer, because the snapshot is in
// use while vacuum removes versions.
//
// If the manager is a core.Serializer, a serializable transaction gets its xid together with its
// snapshot, through BeginSerializable. A trace object with a key is passed to the manager as a
// row, and its table as the collection that contains the row. All reads are recorded, including
// those of writing statements, and CommitSerializable declares the writes. After a serialization
// failure the transaction rolls back, and its session continues as recorded. Other managers run
// the transaction under snapshot isolation. A write without an equality condition is treated as a
// new row, so the replay misses conflicts between an UPDATE of all rows and readers of single
// rows.
//
// If the manager is a core.GroupCommitter, a savepoint that writes gets its own xid. RollbackTo rolls
// that xid back, and Commit commits the released savepoints together with the transaction. On other
// managers, savepoints write with their transaction's xid, and RollbackTo makes no call. The outcome
// of the transaction is the same.
//
// # Managers with only sessions
//
// On a core.SessionsOnly, every snapshot is a guard, which lasts until the session's next snapshot or the end of
// the transaction. An autocommit write calls Begin and Commit. Lookups name marks. A trace with savepoints or
// serializable transactions needs [Load.Reduced].
//
// Such a manager writes no timestamps back here, because a replay has no rows. The other managers get extra calls
// instead: OldestActive, PruneAborted, and lookups of aborted xids and of the newest xid. The paper measures these
// differences.
package replay
