package epoch

import (
	"slices"
	"testing"

	"xidlab/core"
)

// abortBehindGuard returns a manager in which a prune of the abort x waits for g.
func abortBehindGuard(t *testing.T) (m *Manager, x core.Xid, g core.Guard) {
	t.Helper()
	m = small()
	x = m.Begin()
	if err := m.Rollback(x); err != nil {
		t.Fatal(err)
	}
	g = m.Retain(core.None)
	m.PruneAborted(m.PeekNext())
	if got := m.Status(x); got != core.Aborted {
		t.Fatalf("status behind the guard: %v, want aborted", got)
	}
	return m, x, g
}

func TestLastReleaseNeedsNoMutex(t *testing.T) {
	m, x, g := abortBehindGuard(t)
	m.turn.Lock()
	defer m.turn.Unlock()
	g.Release()
	if got := m.Status(x); got != core.Committed {
		t.Errorf("status after the Release: %v, want committed", got)
	}
	if waiting := m.waiting.Load(); waiting != 0 {
		t.Errorf("Release still sees a prune that waits for CSN %d", waiting)
	}
}

// TestHelperCopiesRules: the proposer may be appending to the shared array, so a second
// writer would be a data race.
func TestHelperCopiesRules(t *testing.T) {
	m, x, _ := abortBehindGuard(t)
	shared := make([]rule, 1)
	m.update(func(d *directory) {
		d.prunes.rules = shared[:0]
		d.proposeDeferred(1)
	})
	m.afterDeferredPrune()
	if got := m.Status(x); got != core.Committed {
		t.Errorf("status after the help: %v, want committed", got)
	}
	if !slices.Equal(shared, []rule{{}}) {
		t.Errorf("the helper wrote %+v to the shared array", shared)
	}
}
