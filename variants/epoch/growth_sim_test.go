//go:build sim

package epoch

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// TestStepsDoNotGrow: on ten times the state, an operation makes at most three times as
// many shared accesses.
func TestStepsDoNotGrow(t *testing.T) {
	hold := func(m *Manager, n int) (held []core.Guard) {
		for range n {
			held = append(held, m.Retain(core.None))
			m.AllocateCommitted()
		}
		return held
	}
	// Each case builds a state of size n, and returns the operation.
	for name, prepare := range map[string]func(m *Manager, n int) func(){
		"Release while a prune waits": func(m *Manager, n int) func() {
			held := hold(m, n)
			m.PruneAborted(m.PeekNext() + 1)
			for _, g := range held[:n/2] {
				g.Release()
			}
			return func() { held[n/2].Release() }
		},
		"Release that runs a prune of many aborts": func(m *Manager, n int) func() {
			g := m.Retain(core.None)
			for range n {
				rollback(t, m, m.Begin())
			}
			m.PruneAborted(m.PeekNext())
			return func() { g.Release() }
		},
		"Retain after Release in a full table": func(m *Manager, n int) func() {
			held := hold(m, n)
			for made := uint64(m.guards.Len()); uint64(len(held)) < made; {
				held = append(held, m.Retain(core.None))
			}
			return func() {
				for i := range 8 {
					held[i*n/8].Release()
					m.Retain(core.None)
				}
			}
		},
		"RetainSnapshot, Release and OldestRequired beside guards": func(m *Manager, n int) func() {
			held := hold(m, n)
			m.OldestRequired()
			return func() {
				if _, err := m.RetainSnapshot(held[1].Snapshot); err != nil {
					t.Error(err)
				}
				held[0].Release()
				m.OldestRequired()
			}
		},
		"OldestRequired after a burst of guards": func(m *Manager, n int) func() {
			for _, g := range hold(m, n) {
				g.Release()
			}
			m.OldestRequired()
			return func() { m.OldestRequired() }
		},
		"first OldestRequired after replay behind a guard": func(m *Manager, n int) func() {
			g := m.Retain(core.None)
			for range n {
				observe(t, m, m.PeekNext()+100)
				m.Snapshot(core.None)
			}
			g.Release()
			return func() { m.OldestRequired() }
		},
	} {
		steps := func(n int) int {
			execution := sched.Replay(func() []func() { return []func(){prepare(small(), n)} }, nil, nil)
			if f := execution.Failure(); f != nil {
				t.Fatal(name, f)
			}
			return len(execution.Events())
		}
		if few, many := steps(50), steps(500); few == 0 || many > 3*few {
			t.Errorf("%s: %d accesses at size 50, %d at 500", name, few, many)
		}
	}
}

// TestStepsIgnoreSegmentSize checks that an operation beside long transactions does not read their segments. A
// transaction and the same operation come before it.
func TestStepsIgnoreSegmentSize(t *testing.T) {
	for name, op := range map[string]func(m *Manager, long []core.Xid){
		"InProgress":         func(m *Manager, _ []core.Xid) { _, _ = m.Snapshot(core.None).InProgress() },
		"CheckpointExcluded": func(m *Manager, _ []core.Xid) { m.CheckpointExcluded() },
		"OldestActive":       func(m *Manager, _ []core.Xid) { m.OldestActive() },
		"OldestRequired":     func(m *Manager, _ []core.Xid) { m.OldestRequired() },
		"Status":             func(m *Manager, long []core.Xid) { m.Status(long[1]) },
	} {
		steps := func(segment int) int {
			execution := sched.Replay(func() []func() {
				m := With(Options{Segment: segment, Block: 1})
				long := beginLong(t, m, 3)
				commit(t, m, segment/4)
				op(m, long)
				commit(t, m, 1)
				return []func(){func() { op(m, long) }}
			}, nil, nil)
			if f := execution.Failure(); f != nil {
				t.Fatal(name, f)
			}
			return len(execution.Events())
		}
		if small, large := steps(64), steps(512); small == 0 || large > small+4 {
			t.Errorf("%s: %d accesses with segments of 64 xids, and %d with 512", name, small, large)
		}
	}
}
