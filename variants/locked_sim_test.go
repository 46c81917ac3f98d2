//go:build sim

package variants

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// TestLockedReadsTakeNoLock: rows that are committed, aborted, active or the owner's cost only loads.
func TestLockedReadsTakeNoLock(t *testing.T) {
	for _, v := range locked {
		for _, idle := range []bool{true, false} {
			execution := sched.Replay(func() []func() {
				m, self := v.open(), core.None
				m.PruneAborted(abortOne(m) + 1)
				var rows []core.Version
				for range 10 {
					if !idle {
						self = m.Begin()
					}
					rows = append(rows, core.Version{Xmin: m.AllocateCommitted(), Xmax: abortOne(m)}, core.Version{Xmin: self})
				}
				s := m.Snapshot(self)
				return []func(){func() {
					must(core.VisibleBatch(s, rows, make([]bool, len(rows))))
					for _, row := range rows {
						core.Visible(s, row.Xmin, row.Xmax)
					}
				}}
			}, nil, nil)
			if f := execution.Failure(); f != nil || len(execution.Events()) == 0 {
				t.Fatalf("%s: %d accesses, failure %v", v.name, len(execution.Events()), f)
			}
			for _, e := range execution.Events() {
				if e.Kind != "read" && e.Kind != "change" { // the scheduler takes repeated loads for a wait
					t.Fatalf("%s, idle %v: a visibility check makes an access of kind %q", v.name, idle, e.Kind)
				}
			}
		}
	}
}
