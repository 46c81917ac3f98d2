//go:build sim

package epoch

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/core/ssi"
)

// TestMoveLosesToReuse stalls a compaction that is about to move a word, until its array serves newer transactions.
func TestMoveLosesToReuse(t *testing.T) {
	var (
		m    *Manager
		open []core.Xid
	)
	program := func() []func() {
		m, open = With(Options{Segment: 4, Block: 1, Fan: 2, Reclaim: Recycle}), nil
		x := m.Begin()
		commit(t, m, 4)
		m.log.Extend(8)
		return []func(){
			func() { m.log.Compact(&m.guards) },
			func() {
				rollback(t, m, x)
				m.PruneAborted(x + 1)
				for range 10 {
					open = append(open, m.Begin())
				}
			},
		}
	}
	searchSweeps(t, 1, program, func() {
		for _, x := range open {
			rollback(t, m, x)
		}
	})
}

// TestMoveLosesToRegistration lets a transaction become serializable between the two attempts to move it.
func TestMoveLosesToRegistration(t *testing.T) {
	var (
		m *Manager
		x core.Xid
	)
	program := func() []func() {
		m = With(Options{Segment: 4, Block: 1, Serializable: ssi.Small()})
		x = m.Begin()
		commit(t, m, 4)
		m.log.Extend(8)
		return []func(){func() { m.log.Compact(&m.guards) }, func() { _, _ = m.BeginSerializable(x) }}
	}
	searchSweeps(t, 1, program, func() {
		m.log.Compact(&m.guards)
		if err := m.Commit(x); !errors.Is(err, core.ErrRegistered) {
			t.Errorf("Commit of a serializable transaction has returned %v", err)
		}
	})
}
