package record

import (
	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/recorder"
)

// Limits set how much a recorder's logs can hold between two calls of [Recorder.Take].
type Limits struct {
	Ops  int // operations per worker
	Xids int // the number of xids in sets and groups plus the number of snapshot lookups, per worker
}

// Bytes returns the memory preallocated for the logs of the given number of
// workers.
func (l Limits) Bytes(workers int) int {
	return (workers + 1) * (l.Ops*BytesPerOp + l.Xids*BytesPerXid)
}

// BytesPerOp is the size of one operation in a log. Every xid in a set or group,
// and every snapshot lookup, adds [BytesPerXid]. Each live snapshot or guard
// also takes about 200 bytes of heap for the wrapper that records its lookups.
const (
	BytesPerOp  = recorder.EntryBytes
	BytesPerXid = recorder.ArenaBytes
)

// A Recorder records what workers do to a manager.
type Recorder struct {
	inner   *recorder.Recorder
	workers []*Worker // the last one is for whoever prepares and finishes
}

// A Worker forwards the calls of one goroutine to a manager, and records their arguments and results. It implements
// [core.Manager], [core.Opener] and every capability but [core.Serializer]. The methods of a capability that the
// manager lacks panic.
//
// The snapshots and guards that a Worker returns belong to its goroutine too. To use those of another worker, call
// Lookup, Scan, InProgress or Release on the current goroutine's Worker. That goroutine calls Pause before each
// [Recorder.Take], and should do so soon once Full reports true. For all methods, run
//
//	go doc -all xidlab/harness/check/internal/recorder Worker
type Worker struct{ worker }

type worker = recorder.Worker

// Calls returns what records the calls of w.
func (w *Worker) Calls() *recorder.Worker { return &w.worker }

// New returns a recorder for the given number of workers on m, with logs sized
// by limits. Each worker should pause when it is Full; then Take empties the
// logs.
func New(m core.Manager, clock *Clock, workers int, limits Limits) *Recorder {
	r := &Recorder{inner: recorder.New(m, &clock.stamps), workers: make([]*Worker, workers+1)}
	for i := range r.workers {
		r.workers[i] = new(Worker)
		r.inner.Add(&r.workers[i].worker, limits.Ops, limits.Xids)
	}
	return r
}

// Worker returns the i'th worker, 0 <= i < workers.
func (r *Recorder) Worker(i int) *Worker { return r.workers[i] }

// Take returns the operations recorded since the last Take, and empties the logs.
// All workers must have paused, and must not resume before Take returns. The
// exception is the extra worker that records the load's setup and teardown (see
// [Recorder.Manager]): Take pauses it, so call Take from the goroutine that uses that
// worker.
//
// A worker that is stuck in a call cannot pause. That call is recorded as its
// last operation, with no return, and the recording cannot continue.
func (r *Recorder) Take() *history.History { return r.inner.Take() }

// Err reports the first time that the manager returned an error that the contract
// does not allow for the operation. A history cannot represent such an error. Call it
// under the same conditions as Take.
func (r *Recorder) Err() error { return r.inner.Err() }
