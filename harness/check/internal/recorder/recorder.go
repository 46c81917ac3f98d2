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

// Limits set how much the logs can hold between two calls of [Recorder.Take].
type Limits struct {
	Ops  int // operations per worker
	Xids int // the number of xids in sets and groups plus the number of snapshot lookups, per worker
}

// Bytes returns the memory preallocated for the logs of so many workers.
func (l Limits) Bytes(workers int) int { return workers * (l.Ops*BytesPerOp + l.Xids*BytesPerXid) }

// New returns a recorder of so many workers on m.
func New(m core.Manager, clock *Clock, workers int, l Limits) *Recorder {
	r := &Recorder{m: m, clock: clock, open: map[core.Xid]struct{}{}}
	for id := range workers {
		r.workers = append(r.workers, &Worker{
			id: id, clock: clock, offers: offersOf(m), limit: l.Ops, room: l.Xids,
			log: make([]entry, 0, l.Ops), arena: make([]uint64, 0, l.Xids),
		})
	}
	return r
}

// Workers returns the workers, by their number.
func (r *Recorder) Workers() []*Worker { return r.workers }
