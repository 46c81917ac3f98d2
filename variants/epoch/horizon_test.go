package epoch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/sizes"
)

func observe(t *testing.T, m *Manager, x core.Xid) {
	t.Helper()
	if err := m.ObserveCommitted(x); err != nil {
		t.Fatal(err)
	}
}

// cursorAt returns the xid at the cursor of a manager that has only one.
func cursorAt(m *Manager) core.Xid {
	_, x := m.xids.Cursor()
	return x
}

// TestHorizonOfManyGuards: the horizon is exact while the table of slots grows and
// shrinks, over frames and gaps. Nothing stays open, so a guard needs what lies from its
// bound on.
//
//ci:skip race -- It runs one goroutine.
func TestHorizonOfManyGuards(t *testing.T) {
	m, rng := small(), rand.New(rand.NewPCG(1, 5))
	var held []core.Guard
	for step := range 20_000 {
		growing := step/1000%2 == 0
		switch r := rng.IntN(16); {
		case r < 3:
			commit(t, m, 1+rng.IntN(8))
		case r < 5:
			observe(t, m, m.PeekNext()+core.Xid(rng.IntN(30)))
		case r < 6 || r < 12 && growing || len(held) == 0:
			held = append(held, m.Retain(core.None))
		case r == 12:
			g, err := m.RetainSnapshot(held[rng.IntN(len(held))].Snapshot)
			if err != nil {
				t.Fatalf("step %d: a guarded snapshot is refused: %v", step, err)
			}
			held = append(held, g)
		default:
			i := rng.IntN(len(held))
			held[i].Release()
			held = slices.Delete(held, i, i+1)
		}
		if rng.IntN(3) != 0 {
			continue
		}
		want := m.PeekNext()
		for _, g := range held {
			want = min(want, g.Bound())
		}
		if got, _ := m.OldestRequired(); got != want {
			t.Fatalf("step %d, %d guards: OldestRequired() = %d, want %d", step, len(held), got, want)
		}
	}
}

// TestSlotsShrink: the table shrinks after a burst, also behind a guard that stays, and
// when transactions are all that runs.
//
//ci:skip race -- It runs one goroutine at a time.
func TestSlotsShrink(t *testing.T) {
	m := small()
	before := uint64(m.guards.Len())
	var burst []core.Guard
	for range before + sizes.ShrinkAfter + 100 {
		burst = append(burst, m.Retain(core.None))
	}
	m.OldestRequired()
	for _, g := range burst[1:] {
		g.Release()
	}
	commit(t, m, int(slotCost*uint64(m.guards.Len())))
	if after := uint64(m.guards.Len()); after > before+1 {
		t.Errorf("%d slots for one guard, %d before the burst", after, before)
	}
	if x, _ := m.OldestRequired(); x != 1 {
		t.Errorf("the horizon is %d, above the guard that stays", x)
	}
}

// TestLowBoundFollows: with nothing open, a snapshot's low bound is near its bound.
func TestLowBoundFollows(t *testing.T) {
	m := With(Options{Cursors: 1})
	for _, n := range []int{5000, 1, 300, 100, 100, 100, 9000} {
		commit(t, m, n)
		if _, _, low, high, _ := m.Snapshot(core.None).Parts(); high-low > 256+64 {
			t.Errorf("the low bound is %d, the bound %d", low, high)
		}
	}
}

// TestScansWasteFewXids: a scan after each transaction does not seal a block each time, and blocks
// are used again once the scans end.
func TestScansWasteFewXids(t *testing.T) {
	const n = 10_000
	for name, scan := range map[string]func(*Manager) (core.Xid, bool){
		"OldestActive": (*Manager).OldestActive, "OldestRequired": (*Manager).OldestRequired,
		"InProgress": func(m *Manager) (core.Xid, bool) {
			_, _ = m.Snapshot(core.None).InProgress()
			set, _ := m.Snapshot(core.None).InProgress() // the first call has sealed the unused xids
			return core.Xid(len(set)), len(set) > 0
		},
	} {
		m := With(Options{Cursors: 1})
		for range n {
			commit(t, m, 1)
			if x, ok := scan(m); ok {
				t.Fatalf("%s is %d with nothing open", name, x)
			}
		}
		if used := m.PeekNext(); used > n+4*defaultBlock {
			t.Errorf("%s: %d xids for %d transactions", name, used, n)
		}
		commit(t, m, 2*defaultBlock)
		if next := m.PeekNext(); next%defaultBlock != 0 || cursorAt(m) == core.None {
			t.Errorf("%s: without scans the bound is %d, not the end of a block in use", name, next)
		}
	}
}

// TestFrequentCheckpointsListFewXids checks that they do not each list the unused xids of a busy or an idle cursor.
func TestFrequentCheckpointsListFewXids(t *testing.T) {
	const n = 10_000
	m, listed := With(Options{Cursors: 1}), 0
	m.beginBlock(new(allocator.Cursor), core.None) // stays open, and so does the rest of its block
	for range n {
		commit(t, m, 1)
		_, excluded := m.CheckpointExcluded()
		listed += len(excluded)
	}
	if listed > 2*n {
		t.Errorf("%d checkpoints have listed %d xids", n, listed)
	}
}

// TestClientsInTurnsWasteFewXids: each scan seals the rest of one client's block, and stops in that of the other.
func TestClientsInTurnsWasteFewXids(t *testing.T) {
	const n = 1000
	m := With(Options{Cursors: 2})
	var cursors [2]allocator.Cursor
	open := m.beginSlow(&cursors[1], core.None)
	for i := range n {
		x := m.beginSlow(&cursors[i%2], cursors[i%2].Load())
		if err := m.Commit(open); err != nil {
			t.Fatal(err)
		}
		m.OldestActive()
		open = x
	}
	if used := m.PeekNext(); used > 2*n {
		t.Errorf("%d xids for %d transactions", used, n)
	}
}

// TestLowBoundCatchesUp: when writers pause, a page of recent rows moves the low bound up to them.
func TestLowBoundCatchesUp(t *testing.T) {
	m := With(Options{Cursors: 1})
	commit(t, m, 1000)
	m.Snapshot(core.None)
	commit(t, m, 100)
	x := m.AllocateCommitted()
	if err := core.VisibleBatch(m.Snapshot(core.None), []core.Version{{Xmin: x}}, make([]bool, 1)); err != nil {
		t.Fatal(err)
	}
	if _, _, low, _, _ := m.Snapshot(core.None).Parts(); low != x+1 {
		t.Errorf("the low bound is %d, want %d", low, x+1)
	}
}
