//go:build sim

package epoch

import (
	"testing"

	"xidlab/core"
)

// TestStepIsNeverSealed stalls a replay while its xid looks reserved (I25). The contract would let a scan discard that
// xid. But the horizon would then pass it, and the vacuum of a standby would remove rows that a guard still needs.
func TestStepIsNeverSealed(t *testing.T) {
	const x = 3 // not the first of its block
	for _, beside := range []func(*Manager){
		func(m *Manager) { m.OldestRequired() },
		func(m *Manager) { commit(t, m, 12) },
	} {
		var m *Manager
		program := func() []func() {
			m = With(Options{Segment: 4, Block: 2, Cursors: 1})
			observe(t, m, x-2)
			observe(t, m, x-1)
			m.Retain(core.None)
			return []func(){
				func() { observe(t, m, x) },
				func() {
					if m.PeekNext() > x {
						beside(m)
					}
				},
			}
		}
		searchSweeps(t, 1, program, func() {
			if h, _ := m.OldestRequired(); h != x {
				t.Errorf("the horizon is %d, but a guard cannot see the replayed xid %d", h, x)
			}
		})
	}
}
