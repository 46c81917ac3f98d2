package epoch

import (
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
	m.maintenance.Lock()
	defer m.maintenance.Unlock()
	g.Release()
	if got := m.Status(x); got != core.Committed {
		t.Errorf("status after the Release: %v, want committed", got)
	}
	// If Release still saw a waiting prune, it would now wait for the mutex that this test holds.
	m.guards.SetThrottled(true)
	m.Retain(core.None).Release()
}

// TestFallingBoundsMakeOneRule: a Release must not do work for each deferred prune, and each of
// them still covers only its own bound and the aborts before it.
func TestFallingBoundsMakeOneRule(t *testing.T) {
	const n = 100
	m := small()
	var xs []core.Xid
	for range 2 * n {
		xs = append(xs, m.Begin())
	}
	g := m.Retain(core.None)
	for i := 2*n - 2; i >= 0; i -= 2 {
		rollback(t, m, xs[i])
		m.PruneAborted(xs[i+1] + 1)
		rollback(t, m, xs[i+1]) // too late for this prune, and above the later bounds
	}
	g.Release()
	if rules := len(m.log.Current().Prunes().Rules()); rules != 1 {
		t.Errorf("the Release added %d rules, want 1", rules)
	}
	for _, when := range []string{"before", "after"} {
		for i, x := range xs {
			if got, want := m.Status(x), [...]core.Status{core.Committed, core.Aborted}[i%2]; got != want {
				t.Fatalf("%s the sweep: xid %d is %v, want %v", when, x, got, want)
			}
		}
		m.log.Compact(&m.guards)
	}
	if rules := len(m.log.Current().Prunes().Rules()); rules != 0 {
		t.Errorf("%d rules are left after the sweep", rules)
	}
}
