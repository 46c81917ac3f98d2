// Package record records the calls that threads make to a snapshot manager, as a history of
// package history.
//
// A [Recorder] gives each worker a proxy, a [Worker], that forwards calls to the manager. A
// worker logs each call before making it, so calls that never return are recorded too. Each
// worker has its own preallocated log. [Recorder.Take] collects the logs while all workers
// pause.
//
// # Timestamps
//
// A [Clock] timestamps every operation before its call and after its return. A shared
// counter is exact, but it synchronizes the workers. The processors' time stamp counters do
// not, but those of two CPUs may disagree. A message round trip between two CPUs bounds
// their skew from both sides. Each call is then moved earlier, and each return later, by
// half of the largest skew:
//
//	real time          |---- a ----|   |---- b ----|
//	CPU 0's counter    |---- a ----|
//	CPU 1's counter, behind       |---- b ----|        b seems to overlap a, or to precede it
//	widened          <---- a ---->
//	                             <---- b ---->         they overlap: nothing is claimed
//
// If the widened return of a is before the widened call of b, then a had returned before b
// was called, for any skew within the bounds. Every recorded order is therefore true, and
// the checker reports no false positives. A true order may be lost, so a violation that
// depends on it may be missed.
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
package record
