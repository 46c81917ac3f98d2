package epoch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
)

func observe(t *testing.T, m *Manager, x core.Xid) {
	t.Helper()
	if err := m.ObserveCommitted(x); err != nil {
		t.Fatal(err)
	}
}

// TestHorizonOfManyGuards: the horizon is exact while the table of slots grows and
// shrinks, over frames and gaps. Nothing stays open, so a guard needs what lies from its
// bound on.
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
			pick(rng, &held).Release()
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
func TestSlotsShrink(t *testing.T) {
	m := small()
	before := m.guards.made()
	var burst []core.Guard
	for range before + shrinkAfter + 100 {
		burst = append(burst, m.Retain(core.None))
	}
	m.OldestRequired()
	for _, g := range burst[1:] {
		g.Release()
	}
	commit(t, m, int(slotCost*m.guards.made()))
	if after := m.guards.made(); after > before+1 {
		t.Errorf("%d slots for one guard, %d before the burst", after, before)
	}
	if x, _ := m.OldestRequired(); x != 1 {
		t.Errorf("the horizon is %d, above the guard that stays", x)
	}
}

// TestSkipPassesFrames: after a long guard, a walk reads only the segments with words.
func TestSkipPassesFrames(t *testing.T) {
	m := small()
	m.Retain(core.None)
	commit(t, m, 4000)
	middle := m.Retain(core.None)
	commit(t, m, 4000)
	_, _, _, _, at := middle.Parts()
	for n, stop := range map[uint64]core.Xid{at: middle.Bound(), m.clock.now(): m.PeekNext()} {
		from, _, passed := m.dir.Load().skip(1, m.PeekNext(), n)
		if from > stop || from+16 < stop || passed == 0 || passed > n {
			t.Errorf("at CSN %d: skipped to xid %d and CSN %d, want a little below xid %d", n, from, passed, stop)
		}
	}
}

// TestGapsBehindAGuard: a segment that is mostly gap shrinks to a few words, and answers
// as before.
func TestGapsBehindAGuard(t *testing.T) {
	for _, block := range []int{1, 2} {
		m := With(Options{Segment: 1024, Block: block, Cursors: 1, Fan: 2, Reclaim: Recycle})
		var guards []core.Guard
		var xids []core.Xid
		for range 40 {
			guards = append(guards, m.Retain(core.None))
			xids = append(xids, m.PeekNext()+2500)
			observe(t, m, m.PeekNext()+2500)
			xids = append(xids, m.AllocateCommitted())
		}
		d, words := m.dir.Load(), 0
		for i, s := d.next(0, true); s != nil; i, s = d.next(i+1, true) {
			if words += len(s.words); s.collapsed() {
				f := s.outcome.frame.load()
				words += len(f.bits) + 2*len(f.chunks)
			}
		}
		if words > 2*1024+40*2 {
			t.Errorf("blocks of %d: 40 gaps keep %d words", block, words)
		}
		for i, g := range guards {
			hidden := func(x core.Xid) bool { return !g.Includes(x) }
			if slices.ContainsFunc(xids[:2*i], hidden) || slices.ContainsFunc(xids[2*i:], g.Includes) {
				t.Errorf("blocks of %d: guard %d does not include exactly what came before it", block, i)
			}
		}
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
		if next := m.PeekNext(); next%defaultBlock != 0 || m.cursors[0].next.Load() == 0 {
			t.Errorf("%s: without scans the bound is %d, not the end of a block in use", name, next)
		}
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
