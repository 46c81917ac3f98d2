//go:build sim

package epoch

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// TestSweepBelowSettledMark runs a compaction beside a prune, which compacts too, and beside a reader that moves the
// low mark. The prune's compaction may rewrite the abort and then lose to the other one, which has summarized the abort
// earlier. A later sweep must still remove the abort from that summary.
func TestSweepBelowSettledMark(t *testing.T) {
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
	passed := 0
	twoPreemptions := sched.Config{Strategy: sched.DFS, Bound: 2}
	stats := sched.Explore(t.Context(), twoPreemptions, program, func(x *sched.Execution) bool {
		if f := x.Failure(); f != nil {
			t.Error(f)
			return false
		}
		if m.log.Current().Settled() > aborted && m.log.Usage().Bitmaps > 0 {
			passed++
		}
		m.log.Compact(&m.guards)
		if got := guard.Includes(aborted); got != visible {
			t.Errorf("the guard's answer about the aborted xid has changed from %v to %v", visible, got)
		}
		guard.Release()
		m.log.Compact(&m.guards)
		if u := m.log.Usage(); u.Frames+u.Bitmaps > 0 {
			t.Errorf("the log keeps the pruned abort: %+v", u)
		}
		return !t.Failed()
	})
	if !t.Failed() && (!stats.Exhausted || passed == 0) {
		t.Errorf("%+v: the settled mark has passed the summarized abort in %d executions", stats, passed)
	}
}
