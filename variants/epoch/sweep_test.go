package epoch

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
)

// TestLongSweep: a deferred prune of a long history takes effect at its Release, and gives the same
// answers while several compactions apply it. Afterwards only the pinned and later aborts are kept.
//
//ci:skip race -- It runs one goroutine at a time.
func TestLongSweep(t *testing.T) {
	for _, reclaim := range []Reclaim{Collect, Recycle} {
		m, rng := With(Options{Segment: 256, Block: 1, Fan: 4, Reclaim: reclaim}), rand.New(rand.NewPCG(1, 9))
		g := m.Retain(core.None)
		want := map[core.Xid]core.Status{}
		var late []core.Xid
		for range 300_000 {
			switch x, r := m.Begin(), rng.IntN(30_000); {
			case r == 0:
				late = append(late, x)
			case r == 1:
				rollback(t, m, x)
				want[x] = core.Aborted
				_ = m.Pin(x)
			case r < 3000:
				rollback(t, m, x)
				want[x] = core.Committed
			default:
				_ = m.Commit(x)
			}
		}
		m.PruneAborted(core.MaxXid)
		for _, x := range late {
			rollback(t, m, x)
			want[x] = core.Aborted
		}
		g.Release()
		compactions := 0
		for done := false; !done; compactions++ {
			done = m.log.Current().Prunes().Rules() == nil
			s := m.Snapshot(core.None)
			for x, status := range want {
				if m.Status(x) != status || s.Includes(x) != (status == core.Committed) {
					t.Fatalf("%v, after %d compactions: xid %d is %v, want %v", reclaim, compactions, x, m.Status(x), status)
				}
			}
			if m.log.Compact(&m.guards); compactions == 100 {
				t.Fatalf("%v: the sweep does not end", reclaim)
			}
		}
		if _, entries := segments(m); compactions < 3 || entries > 40 {
			t.Errorf("%v: %d segments are left after %d compactions; want few, after several", reclaim, entries, compactions)
		}
	}
}

// TestSweepStartsAtItsRules checks that old pinned aborts do not delay the sweep of a later prune.
func TestSweepStartsAtItsRules(t *testing.T) {
	m := With(Options{Segment: 2, Block: 1, Fan: 2})
	for range 10 {
		x := m.Begin()
		rollback(t, m, x)
		if err := m.Pin(x); err != nil {
			t.Fatal(err)
		}
	}
	m.PruneAborted(m.PeekNext())
	rollback(t, m, m.Begin())
	m.PruneAborted(m.PeekNext())
	if n := len(m.log.Current().Prunes().Rules()); n != 0 {
		t.Errorf("%d rules are left after a prune of one abort", n)
	}
}

// TestPrunePassesIdleBlock: a block that no goroutine uses any more does not make every prune read
// the log from there on.
func TestPrunePassesIdleBlock(t *testing.T) {
	m := With(Options{Cursors: 1})
	commit(t, m, 1)
	cursor, at := m.xids.Cursor()
	cursor.Replace(at, core.None)
	commit(t, m, 1000)
	x := m.AllocateCommitted()
	m.PruneAborted(x)
	if first := m.pins().Mark.First(); first != x {
		t.Errorf("the next prune starts at xid %d, want %d", first, x)
	}
}

// TestRulesGoWithoutTransactions: a vacuum beside readers alone leaves no growing list of rules.
func TestRulesGoWithoutTransactions(t *testing.T) {
	m := small()
	x := m.Begin()
	rollback(t, m, x)
	_ = m.Pin(x) // so that every rule has something to look at
	for range 1000 {
		g := m.Retain(core.None)
		m.PruneAborted(m.PeekNext())
		g.Release()
	}
	if n := len(m.log.Current().Prunes().Rules()); n > m.log.Thresholds.Rules+1 {
		t.Errorf("%d rules after the guards have ended", n)
	}
}

// TestReplayedOwnerStaysKnown: a snapshot knows that an owner in one of its gaps has not rolled back,
// whatever is pruned and compacted later.
func TestReplayedOwnerStaysKnown(t *testing.T) {
	const owner = 100
	m := small()
	observe(t, m, owner)
	s := m.Snapshot(owner)
	rollback(t, m, m.Begin())
	m.PruneAborted(m.PeekNext())
	commit(t, m, 40)
	if visible, err := s.Lookup(owner); !visible || err != nil {
		t.Errorf("Lookup(%d) = %v, %v; want true", owner, visible, err)
	}
}
