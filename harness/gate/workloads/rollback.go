package workloads

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/internal/workload"
)

// sessionRollback is the workload "rollback" through sessions, so that every kind of manager can run it.
type sessionRollback struct{}

func (sessionRollback) Name() string { return "session-rollback" }

func (sessionRollback) Start(m core.Manager, workers int, _ uint64) (workload.Run, error) {
	if err := workload.NeedOpen(m, workers); err != nil {
		return nil, err
	}
	pruner, _ := m.(core.Pruner)
	run := make(rollbackRun, workers)
	for i := range run {
		run[i] = rollbackWorker{m: m, pruner: pruner, session: core.Open(m)}
	}
	return run, nil
}

type rollbackRun []rollbackWorker

func (r rollbackRun) Worker(i int) workload.Worker { return &r[i] }

func (r rollbackRun) Finish() (_ []workload.Metric, err error) {
	for _, w := range r {
		w.session.Close()
		err = errors.Join(err, w.err)
	}
	return nil, err
}

type rollbackWorker struct {
	m       core.Manager
	pruner  core.Pruner // or nil
	session core.Session
	aborted int
	err     error
	_       [128]byte // keeps the workers on separate cache lines
}

func (w *rollbackWorker) Step(*workload.Sampler) int {
	const batch, pruneEvery = 32, 1024
	for i := 0; i < batch && w.err == nil; i++ {
		if _, w.err = w.session.Begin(); w.err == nil {
			w.err = w.session.Rollback()
		}
	}
	if w.aborted += batch; w.pruner != nil && w.aborted%pruneEvery == 0 {
		w.pruner.PruneAborted(w.m.PeekNext())
	}
	return batch
}
