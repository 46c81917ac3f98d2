//go:build sim

package sharded

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// accesses runs the function that setup returns under the scheduler, and counts its locks and its other writes.
func accesses(t *testing.T, setup func() func()) (locks, writes int) {
	t.Helper()
	execution := sched.Replay(func() []func() { return []func(){setup()} }, nil, nil)
	if f := execution.Failure(); f != nil || len(execution.Events()) == 0 {
		t.Fatalf("%d accesses, failure %v", len(execution.Events()), f)
	}
	for _, e := range execution.Events() {
		switch e.Kind {
		case "lock":
			locks++
		case "read", "change", "unlock": // the scheduler takes repeated loads for a wait
		default:
			writes++
		}
	}
	return locks, writes
}

// TestFastPaths bounds the locks and writes of ordinary calls. They must not grow with the number of shards.
func TestFastPaths(t *testing.T) {
	for _, c := range []struct {
		name          string
		op            func(*Manager, core.Session)
		locks, writes int
	}{
		{"a snapshot", func(m *Manager, _ core.Session) { m.Snapshot(core.None) }, 0, 2},
		{"a session's guard", func(_ *Manager, s core.Session) { retainAndRelease(s) }, 0, 2},
		{"a plain guard", func(m *Manager, _ core.Session) { m.Retain(core.None).Release() }, 2, 2},
		{"a transaction", func(m *Manager, _ core.Session) { must(m.Commit(m.Begin())) }, 1, 7},
		{"the oldest active xid", func(m *Manager, _ core.Session) { m.OldestActive() }, 0, 0},
		{"a horizon", func(m *Manager, _ core.Session) { m.OldestRequired() }, 2, 2},
	} {
		for _, shards := range []int{2, 16} {
			locks, writes := accesses(t, func() func() {
				m := NewShards(shards)
				s := m.Open()
				m.Begin()
				for range 8 {
					m.AllocateCommitted()
				}
				retainAndRelease(s)
				m.AllocateCommitted()
				return func() { c.op(m, s) }
			})
			if locks != c.locks || writes > c.writes {
				t.Errorf("%s with %d shards: %d locks and %d writes, want %d and at most %d",
					c.name, shards, locks, writes, c.locks, c.writes)
			}
		}
	}
}

func retainAndRelease(s core.Session) {
	_, err := s.Retain()
	must(err)
	must(s.Release())
}

// TestOnlyLastReleaseIsSlow: of the guards that defer a prune, only the last takes more than its own lock (I9). Later
// guards take no more either, and neither does a horizon once no guard is left.
func TestOnlyLastReleaseIsSlow(t *testing.T) {
	deferred := func() (*Manager, []core.Guard) {
		m, guards := NewShards(2), make([]core.Guard, 6)
		must(m.Rollback(m.Begin()))
		for i := range guards {
			m.AllocateCommitted()
			guards[i] = m.Retain(core.None)
		}
		m.PruneAborted(m.PeekNext())
		return m, guards
	}
	if locks, _ := accesses(t, func() func() {
		_, guards := deferred()
		return func() {
			for _, g := range guards[:5] {
				g.Release()
			}
		}
	}); locks != 5 {
		t.Errorf("five of six guards take %d locks to end, want 5", locks)
	}
	if locks, _ := accesses(t, func() func() {
		m, guards := deferred()
		for _, g := range guards {
			g.Release()
		}
		m.OldestRequired()
		return func() { m.OldestRequired(); m.Retain(core.None).Release() }
	}); locks != 3 {
		t.Errorf("after the prune, a horizon and a guard take %d locks, want 3", locks)
	}
}

// TestHorizonsRepeatNoSearch: a second horizon does not read the aborts behind a guard again.
func TestHorizonsRepeatNoSearch(t *testing.T) {
	if locks, _ := accesses(t, func() func() {
		m := NewShards(2)
		m.Retain(core.None)
		for range 300 {
			must(m.Rollback(m.Begin()))
		}
		m.AllocateCommitted()
		m.OldestRequired()
		return func() { m.OldestRequired() }
	}); locks != 2 {
		t.Errorf("the second horizon takes %d locks, want its own and that of the guard", locks)
	}
}
