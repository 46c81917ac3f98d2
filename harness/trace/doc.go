// Package trace models a recorded workload: the snapshot manager operations of a database's sessions,
// with timestamps, in one global order.
//
// [ReadFile] takes the path of a trace, and returns a [Trace]. Package pglog makes one from PostgreSQL's logs, and
// package replay turns one into a workload. Read trace.go first.
//
// # The model
//
// A [Trace] is a list of operations, each belonging to one session, in an order that is consistent
// with every session's own order. The operations are those of a snapshot manager, not of SQL:
//
//   - A transaction runs from Begin to Commit or Rollback, and has
//     an isolation level. Begin is not a manager call: a transaction has no xid
//     until it writes.
//   - Snapshot is taken once per statement under read committed and once per
//     transaction at stronger levels, where it is used until the transaction ends.
//   - Draw marks the first write: the manager allocates an xid, and
//     the snapshot gets it as its owner (core.Snapshot.WithOwner). A read-only
//     transaction has no Draw.
//   - A savepoint is a level above the transaction, which is level 0. A write
//     on a level allocates an xid for it, and for every lower level without one.
//     Release and RollbackTo name the level that they end.
//   - A single-row autocommit write is AllocateCommitted, a transaction in one
//     operation.
//   - Read and Write say which [Object] a statement touched: the rows of a
//     table with one column equal to one value, or the whole table. Write
//     includes the reading that finds the rows.
//
// Transactions are numbered in the order of their first operations, so that the outcomes of a
// replay can be compared between managers whose xids differ.
//
// Every transaction in a valid trace ends within the trace (see [Trace.Validate]), so the trace can be
// replayed repeatedly.
//
// Package pglog creates traces from PostgreSQL logs, and package replay replays them on managers.
// [Pgbench] returns a built-in trace.
package trace
