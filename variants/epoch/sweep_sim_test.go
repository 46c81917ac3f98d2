//go:build sim

package epoch

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// searchSweeps runs the program with up to so many preemptions, and calls check after each execution.
func searchSweeps(t *testing.T, preemptions int, program sched.Program, check func()) {
	t.Helper()
	config := sched.Config{Strategy: sched.DFS, Bound: preemptions}
	stats := sched.Explore(t.Context(), config, program, func(x *sched.Execution) bool {
		if f := x.Failure(); f != nil {
			t.Error(f)
		} else {
			check()
		}
		return !t.Failed()
	})
	if !t.Failed() && !stats.Exhausted {
		t.Errorf("the search has ended early: %+v", stats)
	}
}

// TestSweepLosesToSummary runs a compaction beside a prune, which compacts too, and beside a reader that moves the low
// mark. The prune's compaction may rewrite the abort and then lose to the other one, which has summarized the abort
// earlier. A later sweep must still remove the abort from that summary.
//
//ci:skip sim -- The step coverage runs it.
func TestSweepLosesToSummary(t *testing.T) {
	var (
		m       *Manager
		aborted core.Xid
		guard   core.Guard
		visible bool
	)
	program := func() []func() {
		m = With(Options{Segment: 2, Block: 1, Fan: 2, Reclaim: Recycle})
		aborted = m.Begin() // the only xid of its segment
		rollback(t, m, aborted)
		return []func(){
			func() { m.log.Compact(&m.guards) },
			func() { m.PruneAborted(aborted + 1) },
			func() {
				guard = m.Retain(core.None)
				visible = guard.Includes(aborted)
				m.log.AdvanceLow(m.log.Low.Due())
			},
		}
	}
	reached := false
	searchSweeps(t, 2, program, func() {
		reached = reached || m.log.Low.Load() > aborted && m.log.Usage().Bitmaps > 0
		m.log.Compact(&m.guards)
		if got := guard.Includes(aborted); got != visible {
			t.Errorf("the guard's answer about the aborted xid has changed from %v to %v", visible, got)
		}
		guard.Release()
		m.log.Compact(&m.guards)
		if u := m.log.Usage(); u.Frames+u.Bitmaps > 0 {
			t.Errorf("the log keeps the pruned abort: %+v", u)
		}
	})
	if !reached {
		t.Error("the low mark has never passed the summarized abort")
	}
}

// TestSweepPushesPastLastRule stalls a Rollback between the two rules of one sweep.
func TestSweepPushesPastLastRule(t *testing.T) {
	var (
		m     *Manager
		x     core.Xid
		guard core.Guard
	)
	deferredPrune := func() {
		g := m.Retain(core.None)
		m.PruneAborted(x + 1)
		g.Release()
	}
	program := func() []func() {
		m = With(Options{Segment: 4, Block: 1, Fan: 2})
		x = m.Begin()
		deferredPrune()
		m.Snapshot(core.None).Includes(x) // pushes x past the first rule
		return []func(){
			func() { rollback(t, m, x) },
			func() {
				deferredPrune()
				guard = m.Retain(core.None)
				m.log.Compact(&m.guards)
			},
		}
	}
	searchSweeps(t, 1, program, func() {
		if guard.Includes(x) && m.Status(x) != core.Committed {
			t.Errorf("the guard sees xid %d, which is %v", x, m.Status(x))
		}
	})
}
