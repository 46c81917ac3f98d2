// Package recorder records the calls that threads make to a manager. Package harness/check/internal/record exports it, and documents
// it. The conformance suite uses it directly, because harness/check/internal/record imports other modules for its clock.
package recorder

import "xidlab/core"

// offers are a manager and its capabilities, looked up once.
type offers struct {
	m           core.Manager
	allocator   core.CommittedAllocator // these may be nil
	retainer    core.Retainer
	pinner      core.Pinner
	pruner      core.Pruner
	recoverer   core.Recoverer
	checkpoints core.Checkpointer
	keys        core.KeyReserver
	groups      core.GroupCommitter
}

func offersOf(m core.Manager) offers {
	o := offers{m: m}
	o.allocator, _ = m.(core.CommittedAllocator)
	o.retainer, _ = m.(core.Retainer)
	o.pinner, _ = m.(core.Pinner)
	o.pruner, _ = m.(core.Pruner)
	o.recoverer, _ = m.(core.Recoverer)
	o.checkpoints, _ = m.(core.Checkpointer)
	o.keys, _ = m.(core.KeyReserver)
	o.groups, _ = m.(core.GroupCommitter)
	return o
}

// A Recorder records what workers do to a manager.
type Recorder struct {
	m       core.Manager
	clock   *Clock
	workers []*Worker

	open map[core.Xid]struct{} // what was begun and not finished before the last Take
}

// New returns a recorder for m that has no workers yet.
func New(m core.Manager, clock *Clock) *Recorder {
	return &Recorder{m: m, clock: clock, open: map[core.Xid]struct{}{}}
}

// Add makes w the next worker. It preallocates a log for so many operations and xids.
func (r *Recorder) Add(w *Worker, ops, xids int) {
	*w = Worker{
		id: len(r.workers), clock: r.clock, offers: offersOf(r.m), limit: ops, room: xids,
		log: make([]entry, 0, ops), arena: make([]uint64, 0, xids),
	}
	r.workers = append(r.workers, w)
}
