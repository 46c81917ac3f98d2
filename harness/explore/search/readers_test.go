//go:build sim

package search

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A dense engine moves its last reader into the slot of one that ends, and scans the slots without a lock.
type dense struct {
	upwards, declares bool // such a scan can miss the moved reader; it has HorizonLags
	keeps             uint64
	mu                sync.Mutex
	visible, n        atomic.Uint64
	slots             [8]atomic.Uint64
}

func denseEngines(upwards, declares bool, keeps uint64) opener {
	return func() core.Manager {
		return core.SessionsOnly{Design: timestamp.Adapt(&dense{upwards: upwards, declares: declares, keeps: keeps})}
	}
}

func (e *dense) HorizonLags() bool { return e.declares }

func (e *dense) Commit(apply func(uint64)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	apply(e.visible.Load() + 1)
	e.visible.Add(1)
}

func (e *dense) StartRead() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.slots[e.n.Load()].Store(e.visible.Load())
	e.n.Add(1)
	return e.visible.Load()
}

func (e *dense) EndRead(ts uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	i, last := 0, e.n.Load()-1
	for e.slots[i].Load() != ts {
		i++
	}
	e.slots[i].Store(e.slots[last].Load())
	e.n.Store(last)
}

func (e *dense) Discardable() uint64 {
	low := max(e.visible.Load(), e.keeps) - e.keeps
	for i := uint64(0); e.upwards && i < e.n.Load(); i++ {
		low = min(low, e.slots[i].Load())
	}
	for i := e.n.Load(); !e.upwards && i > 0; i-- {
		low = min(low, e.slots[i-1].Load())
	}
	return low
}

func TestMovedReaderShowsEarlyAndBehindALag(t *testing.T) {
	o := searchEach(t.Context(), denseEngines(true, false, 0), explore.Program{Name: "generated-pairs"}, onePreemption)
	if o.Violation == nil || o.Stats.Executions > 100 {
		t.Fatalf("%+v", o)
	}
	for upwards, want := range map[bool]string{true: "too high", false: "stays behind"} {
		lagging := denseEngines(upwards, false, 1)
		r, err := explore.Run(t.Context(), lagging, o.Violation.Program, onePreemption)
		if err != nil || r.Violation == nil {
			t.Fatalf("%+v, %v", r, err)
		}
		again, err := explore.Replay(lagging, r.Violation.Program, r.Violation.Schedule)
		if err != nil || !strings.Contains(again.Failure, want) || again.Failure != r.Violation.Report.Failure {
			t.Errorf("%q is replayed as %+v, %v", r.Violation.Report.Failure, again, err)
		}
	}
}

func TestVerdictNamesSkippedChecks(t *testing.T) {
	jobs := []searchJob{{Variant: "e", SessionsOnly: true}, {Variant: "e", Layer: layerProgress}}
	once := sched.Config{MaxExecutions: 1}
	for keeps, skips := range map[uint64]bool{1: false, 100: true} {
		open := denseEngines(false, true, keeps)
		for _, o := range []outcome{
			search(t.Context(), open, explore.Program{Text: "g=a.Retain || h=b.Retain"}, once),
			searchEach(t.Context(), open, explore.Program{Name: "generated-queues"}, once),
		} {
			gaps := strings.Join(skippedChecks(jobs, []*outcome{&o, nil}), "; ")
			if o.ended() || strings.Contains(gaps, "lagging horizon of e") != skips ||
				!strings.Contains(gaps, "the progress of e") {
				t.Errorf("with a lag of %d: %s; %+v", keeps, gaps, o)
			}
		}
	}
}
