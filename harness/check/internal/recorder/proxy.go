package recorder

import "xidlab/core"

// Manager returns the manager to start a workload on. The calls that the workload makes on it are recorded as those of
// the last worker. Its method Worker gives each of the workload's workers another one.
// The result implements the same interfaces as the recorded manager if that manager
// has every capability, or all but group commit. Otherwise the result implements only
// [core.Manager]; use workload.Capability to reach its capabilities. In both cases it is also
// a [core.Opener], whose sessions are recorded.
func (r *Recorder) Manager() core.Manager {
	own := r.workers[len(r.workers)-1]
	_, all := r.m.(capable)
	_, groups := r.m.(core.GroupCommitter)
	switch {
	case all && groups:
		return complete{own, r}
	case all:
		return groupless{own, r}
	}
	return bare{own, r}
}

// WorkerOf returns the Worker that records the calls to a manager. That manager must
// be one that a workload received for one of its workers.
func WorkerOf(m core.Manager) (*Worker, bool) {
	if b, ok := m.(interface{ recording() *Worker }); ok {
		return b.recording(), true
	}
	return nil, false
}

func (w *Worker) recording() *Worker { return w }

// Proxied implements workload.Proxy.
func (w *Worker) Proxied() (manager, wrapper core.Manager) { return w.Recorded(), w }

type (
	complete struct {
		*preparing
		r *Recorder
	}
	groupless struct {
		allButGroups
		r *Recorder
	}
	bare struct {
		plain
		r *Recorder
	}

	preparing = Worker // lest the field be named as a method

	plain interface {
		core.Manager
		core.Opener
		Proxied() (manager, wrapper core.Manager)
		recording() *Worker
	}
	allButGroups interface {
		plain
		capable
	}
	capable interface {
		core.CommittedAllocator
		core.Retainer
		core.Pinner
		core.Pruner
		core.Recoverer
		core.Checkpointer
		core.KeyReserver
	}
)

func (c complete) Worker(i int) core.Manager  { return c.r.workers[i] }
func (g groupless) Worker(i int) core.Manager { return struct{ allButGroups }{g.r.workers[i]} }
func (b bare) Worker(i int) core.Manager      { return struct{ plain }{b.r.workers[i]} }
