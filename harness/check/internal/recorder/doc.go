// Package recorder records the calls that threads make to a snapshot manager, as a history of
// package history.
//
// A [Recorder] gives each worker a proxy, a [Worker], that forwards calls to the manager. A
// worker logs each call before making it, so calls that never return are recorded too. Each
// worker has its own preallocated log. [Recorder.Take] collects the logs while all workers
// pause. Package stamp has the clocks.
//
// # Memory
//
// An operation takes [BytesPerOp], and each xid in a set and each snapshot lookup takes
// [BytesPerXid]. [Limits] sets how much is preallocated. A worker should pause when it is
// Full.
//
// # Sessions
//
// Worker.Open returns a session whose calls are recorded as the plain calls with the same effect.
// A call that changes nothing is recorded as the IsActive that its result implies: a Begin that
// returns core.ErrBusy shows that the previous transaction is active. Close is recorded as a
// Rollback and a Release. These two may take effect in either order, so the Release gets a worker
// number above those of the real workers.
//
// # Omissions
//
// If a snapshot's intended owner was beginning or finishing concurrently, the snapshot is
// recorded without an owner, and lookups of that xid are not recorded. Nor are lookups of
// owners changed by core.Snapshot.WithOwner.
package recorder
