package stress

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/harness/check/internal/recorder"
	"xidlab/harness/check/script"
	"xidlab/harness/internal/workload"
)

// A Script is one of package script as a [workload.Load]. It runs only on the manager that
// [recorder.Recorder.Manager] returns.
type Script struct{ script *script.Script }

func (s *Script) Name() string    { return s.script.Name }
func (s *Script) Summary() string { return s.script.Summary }

func Scripts() (all []*Script) {
	for _, s := range script.All() {
		all = append(all, &Script{s})
	}
	return all
}

// Start implements [workload.Load]. It omits operations that need a capability that the manager lacks.
func (s *Script) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	err := cmp.Or(workload.NeedOpen(m, workers*script.Room), workload.NeedPlainCalls(m))
	if !s.script.PlainCalls() {
		if err = nil; workload.NeedOpen(m, 2) == nil { // or else the writers take turns
			err = workload.NeedOpen(m, workers)
		}
	}
	var calls []*recorder.Worker
	for i := 0; i < workers && err == nil; i++ {
		if w, ok := recorder.WorkerOf(workload.For(m, i)); ok {
			calls = append(calls, w)
		} else {
			err = errNotRecorded
		}
	}
	r := &scriptRun{m: m}
	if err == nil {
		if r.workers = s.script.Workers(calls, seed); slices.ContainsFunc(r.workers, (*script.Worker).Idle) {
			err = workload.ErrUnsupported
		}
	}
	if err != nil {
		return nil, fmt.Errorf("workload %s: %w", s.Name(), err)
	}
	return r, nil
}

// errNotRecorded: nobody would judge the answers.
var errNotRecorded = errors.New("it runs only on the manager of a recorder.Recorder")

// A scriptRun is a script on one manager.
type scriptRun struct {
	m       core.Manager
	workers []*script.Worker
}

// Worker implements [workload.Run].
func (r *scriptRun) Worker(i int) workload.Worker { return stepper{r.workers[i]} }

type stepper struct{ *script.Worker }

// Step implements [workload.Worker].
func (s stepper) Step(*workload.Sampler) int {
	const batch = 16
	for range batch {
		s.Act()
	}
	return batch
}

// Finish implements [workload.Run]: it ends what the workers have left open. It then checks the
// horizon, because the history checker accepts one that is too low, such as that of a leaked guard.
func (r *scriptRun) Finish() ([]workload.Metric, error) {
	for _, w := range r.workers {
		w.Finish()
	}
	retainer, ok := workload.Capability[core.Retainer](r.m)
	if !ok {
		return nil, nil
	}
	if _, active := r.m.OldestActive(); active { // a refused group leaves its members active
		return nil, nil
	}
	if err := workload.CheckHorizon(r.m, retainer, core.None); err != nil {
		return nil, fmt.Errorf("after every guard was released and every session closed: %w", err)
	}
	return nil, nil
}
