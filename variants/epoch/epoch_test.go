package epoch

import (
	"fmt"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/ssi"
	"xidlab/internal/test/testsize"
	"xidlab/variants/epoch/internal/status"
)

// TestSmall runs the kit where the rare paths are common: a segment is made,
// passed and dropped every few transactions, a block of xids is used up or sealed.
// The step coverage runs its sequential checks with the tags of the step sim.
//
//ci:skip sim ^TestSmall$/./^(Promises|Cases|Misuse|(Session)?Specification)$
//ci:skip sim ^TestSmall$/./^Serializability$/(^a_committed_transaction_is_tracked|^each_|on_one_thread$)
func TestSmall(t *testing.T) {
	defer testsize.RelaxGC()()
	for _, o := range []Options{
		{Segment: 2, Block: 1, Fan: 2, Reclaim: Recycle, Serializable: ssi.Small()}, {Segment: 4, Block: 1, Fan: 4},
		{Segment: 4, Block: 2, Cursors: 1, Fan: 2, Serializable: ssi.Small()},
		{Segment: 8, Block: 2, Cursors: 2, Fan: 2, Reclaim: Recycle}, {Segment: 16, Block: 8, Serializable: ssi.Options{Collide: true, Reads: 4}},
		{Segment: 8, Block: 4, Cursors: 2, Fan: 2, Reclaim: Recycle, Clock: Hardware},
		{Segment: 8, Block: 4, Cursors: 2, Unpadded: true},
	} {
		t.Run(fmt.Sprintf("%d words, blocks of %d, reclaim %d", o.Segment, o.Block, o.Reclaim), func(t *testing.T) {
			coretest.RunSuite(t, func() core.Manager { return With(o) }, !testsize.Long())
		})
	}
}

// TestOptions: sizes are rounded up, and a block is at most half a segment.
func TestOptions(t *testing.T) {
	for _, c := range []struct {
		o              Options
		segment, block int
	}{
		{Options{Cursors: 8}, 4096, 64}, {Options{Segment: -1, Block: 1}, 2, 1}, {Options{Segment: 3, Block: 1}, 4, 1},
		{Options{Segment: 4, Block: 1}, 4, 1}, {Options{Segment: 5, Block: 3}, 8, 4}, {Options{Segment: 64, Block: 64}, 128, 64},
	} {
		m := With(c.o)
		if segment, block := int(2*m.halfSegment), int(m.xids.BlockSize()); segment != c.segment || block != c.block {
			t.Errorf("With(%+v): segments of %d, blocks of %d, want %d, %d", c.o, segment, block, c.segment, c.block)
		}
	}
}

// small returns a manager whose segments have 8 words.
func small() *Manager { return With(Options{Segment: 8, Block: 1, Fan: 2}) }

// TestGuessedAllocation: who guesses the xid that an AllocateCommitted has just
// drawn may finish it, but does not spoil the answer.
func TestGuessedAllocation(t *testing.T) {
	for _, block := range []int{1, 4} {
		m := With(Options{Block: block})
		_, c, _ := m.log.Load(1)
		c.Store(uint64(status.New(status.Aborted, m.clock.Obtain())))
		if x := m.AllocateCommitted(); x == 1 || m.Status(x) != core.Committed || m.Status(1) != core.Aborted {
			t.Errorf("blocks of %d: AllocateCommitted() = %d, which is %v", block, x, m.Status(x))
		}
	}
}

func kept(m *Manager) (arrays, frames, bitmaps uint64) {
	u := m.log.Usage()
	return u.Arrays, u.Frames, u.Bitmaps
}

// segments counts the segments in m's directory that have words, and all that
// something is left of.
func segments(m *Manager) (held, entries int) {
	words, frames, outcomes := kept(m)
	return int(words), int(words + frames + outcomes)
}

func wantSegments(t *testing.T, m *Manager, most int, when string) {
	t.Helper()
	if held, _ := segments(m); held > most {
		t.Errorf("%s: %d segments held, want at most %d", when, held, most)
	}
}

func commit(t *testing.T, m *Manager, n int) {
	t.Helper()
	for range n {
		if err := m.Commit(m.Begin()); err != nil {
			t.Fatal(err)
		}
	}
}

// TestLogIsTrimmed: what nobody can tell apart is not kept, and what somebody
// can still ask is, whether guarded or not.
func TestLogIsTrimmed(t *testing.T) {
	const n = 10_000
	m := small()
	commit(t, m, n)
	wantSegments(t, m, 3, "after commits")
	if _, entries := segments(m); entries > 3 {
		t.Errorf("%d directory entries after %d commits", entries, n)
	}

	x := m.Begin()
	s := m.Snapshot(core.None)
	if err := m.Commit(x); err != nil {
		t.Fatal(err)
	}
	commit(t, m, n)
	wantSegments(t, m, 3, "with an unguarded snapshot held")
	if s.Includes(x) || !s.Includes(x-1) || s.Includes(x+1) {
		t.Error("the snapshot changed its mind when its segment was dropped")
	}

	g := m.Retain(core.None)
	commit(t, m, n)
	if held, entries := segments(m); held > 5 || entries < n/8 {
		t.Errorf("%d segments held below a guard, and %d entries, want 5 at most, and all of the %d xids it hides", held, entries, n)
	}
	for x := g.Bound() - 20; x < g.Bound()+20; x++ {
		if g.Includes(x) != (x < g.Bound()) {
			t.Errorf("the guard with bound %d: Includes(%d) = %v", g.Bound(), x, g.Includes(x))
		}
	}
	g.Release()
	commit(t, m, 3*8)
	wantSegments(t, m, 4, "after the guard was released")
}

// TestAbortKeepsItsOutcome: until it is pruned, and of no other segment.
func TestAbortKeepsItsOutcome(t *testing.T) {
	m := small()
	for range 10 {
		x := m.Begin()
		rollback(t, m, x)
		commit(t, m, 1000)
	}
	wantSegments(t, m, 3, "with ten aborts")
	if _, entries := segments(m); entries > 10+3 {
		t.Errorf("%d directory entries with ten aborts", entries)
	}
	if n := m.PruneAborted(m.PeekNext()); n != 10 {
		t.Errorf("PruneAborted forgot %d, want 10", n)
	}
	if _, entries := segments(m); entries > 3 {
		t.Errorf("%d directory entries after the prune", entries)
	}
}

// TestPrunesWaitApart: two prunes that wait for the same guard need not wait for
// the same guards in the end, since a snapshot from between them may be retained.
func TestPrunesWaitApart(t *testing.T) {
	m := small()
	x, y := m.Begin(), m.Begin()
	rollback(t, m, x)
	g := m.Retain(core.None)
	m.PruneAborted(m.PeekNext())
	s := m.Snapshot(core.None)
	rollback(t, m, y)
	m.PruneAborted(m.PeekNext())
	between, err := m.RetainSnapshot(s)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []core.Status{core.Aborted, core.Committed} {
		g.Release()
		if a, b := m.Status(x), m.Status(y); a != core.Committed || b != want {
			t.Errorf("they are %v and %v, want committed and %v", a, b, want)
		}
		g = between
	}
}

// TestJump: a gap costs an entry, whatever its length, and the segments on
// either side of it stay right when they are dropped.
func TestJump(t *testing.T) {
	m := small()
	open := m.Begin()
	for _, to := range []core.Xid{100, 101, 1 << 20, 1<<20 + 5, 1 << 50} {
		if err := m.ObserveCommitted(to); err != nil {
			t.Fatal(err)
		}
		commit(t, m, 20)
	}
	if held, entries := segments(m); held > 5*5 || entries > 5*6 {
		t.Errorf("%d segments and %d entries after five jumps of 20 commits each", held, entries)
	}
	status := func(x core.Xid, want core.Status) {
		t.Helper()
		if got := m.Status(x); got != want {
			t.Errorf("Status(%d) = %v, want %v", x, got, want)
		}
	}
	for _, x := range []core.Xid{2, 99, 100, 101, 102, 1 << 19, 1 << 20, 1<<20 + 3, 1 << 49, 1 << 50, 1<<50 + 20} {
		status(x, core.Committed)
	}
	status(open, core.Active)
	status(1<<50+21, core.Unallocated)
	rollback(t, m, open)
	m.PruneAborted(m.PeekNext())
	commit(t, m, 40)
	wantSegments(t, m, 3, "after the open transaction ended")
	if d := m.log.Current(); !d.Gapless() {
		t.Errorf("%d gaps left", d.Gaps())
	}
	for _, x := range []core.Xid{2, 100, 102, 1 << 20, 1 << 49, 1<<50 + 20} {
		status(x, core.Committed)
	}
}

// TestReplayedLogIsOneGap: recovery observes a sparse log record by record.
func TestReplayedLogIsOneGap(t *testing.T) {
	m := small()
	for x := core.Xid(100); x <= 100_000; x += 100 {
		if err := m.ObserveCommitted(x); err != nil {
			t.Fatal(err)
		}
	}
	if n := m.log.Current().Gaps(); n != 1 {
		t.Errorf("%d gaps after 1000 adjacent observations without a snapshot, want 1", n)
	}
}

// TestReplayWithReaders: nor does a gap stay for each record that a reader's
// snapshot separates from the next, though nothing ever begins.
func TestReplayWithReaders(t *testing.T) {
	m := small()
	for x := core.Xid(1); x <= 2000; x++ {
		if err := m.ObserveCommitted(x); err != nil {
			t.Fatal(err)
		}
		if s := m.Snapshot(core.None); !s.Includes(x) || !s.Includes(1) || s.Includes(x+1) {
			t.Fatalf("after %d: Includes(%d) = %v, Includes(1) = %v", x, x, s.Includes(x), s.Includes(1))
		}
	}
	if n := m.log.Current().Gaps(); n > 100 {
		t.Errorf("%d gaps after 2000 adjacent observations with a snapshot each", n)
	}
	g := m.Retain(core.None)
	for x := core.Xid(2001); x <= 2200; x++ {
		if err := m.ObserveCommitted(x); err != nil {
			t.Fatal(err)
		}
		if !m.Snapshot(core.None).Includes(x) || g.Includes(2001) || g.Includes(x) || !g.Includes(2000) {
			t.Fatalf("after %d: a guard has changed its mind, or a snapshot is wrong", x)
		}
	}
	if h, ok := m.OldestRequired(); h != 2001 || !ok {
		t.Errorf("OldestRequired() = %d, %v, want the first that the guard hides", h, ok)
	}
}

// TestGuardSlots: more guards than a chunk has slots, each released once, by
// whichever copy comes first; a released guard's copy does not release the
// slot's next tenant.
func TestGuardSlots(t *testing.T) {
	m := small()
	var guards []core.Guard
	for range 100 {
		guards = append(guards, m.Retain(core.None))
		commit(t, m, 1)
	}
	for i, g := range guards {
		if h, ok := m.OldestRequired(); !ok || h != core.Xid(i+1) {
			t.Fatalf("OldestRequired() = %d, %v with the guards from %d on", h, ok, i)
		}
		var wg sync.WaitGroup
		var won [4]bool
		for j := range won {
			wg.Go(func() { won[j] = g.Release() })
		}
		wg.Wait()
		wins := 0
		for _, w := range won {
			if w {
				wins++
			}
		}
		if wins != 1 {
			t.Fatalf("%d of 4 racing releases say that they ended the guard", wins)
		}
	}
	tenant := m.Retain(core.None)
	commit(t, m, 1)
	for _, g := range guards {
		g.Release()
	}
	if h, ok := m.OldestRequired(); !ok || h != 101 {
		t.Errorf("OldestRequired() = %d, %v: an old guard released another one's slot", h, ok)
	}
	tenant.Release()
}

// TestAllocations: none, but for a segment (words, entry, directory) once in so
// many xids.
func TestAllocations(t *testing.T) {
	m := New()
	for range 4096 {
		m.Begin()
	}
	x := m.Begin()
	sink = m.Snapshot(x)
	for name, f := range map[string]func(){
		"Snapshot":       func() { sink = m.Snapshot(x) },
		"Includes":       func() { sink.Includes(x); sink.Includes(1) },
		"Retain":         func() { m.Retain(x).Release() },
		"Status":         func() { m.Status(1); m.Status(x) },
		"OldestActive":   func() { m.OldestActive() },
		"OldestRequired": func() { m.OldestRequired() },
	} {
		if n := testing.AllocsPerRun(1000, f); n != 0 {
			t.Errorf("%s allocates %v times", name, n)
		}
	}
}

var sink core.Snapshot

// BenchmarkCollapsed asks about xids whose segments have collapsed, with one abort in
// so many, and with words for comparison: where a transaction has stayed open in each.
func BenchmarkCollapsed(b *testing.B) {
	const n = 1 << 21
	for _, c := range []struct {
		name   string
		aborts uint64
		open   bool
	}{{"none", n, false}, {"sixteenth", 16, false}, {"half", 2, false}, {"words", n, true}} {
		m := New()
		_ = m.Rollback(m.Begin()) // so that nothing is below all unfinished
		for i := range uint64(n) {
			switch x := m.Begin(); {
			case c.open && i%4096 == 0:
			case (i*0x9e3779b97f4a7c15>>32)%c.aborts == 0:
				_ = m.Rollback(x)
			default:
				_ = m.Commit(x)
			}
		}
		s := m.Snapshot(core.None)
		sum := 0
		b.Run("includes/"+c.name, func(b *testing.B) {
			x := uint64(1)
			for b.Loop() {
				if x = x*6364136223846793005 + 1442695040888963407; s.Includes(core.Xid(x >> 43)) {
					sum++
				}
			}
		})
		b.Run("status/"+c.name, func(b *testing.B) {
			x := uint64(1)
			for b.Loop() {
				if x = x*6364136223846793005 + 1442695040888963407; m.Status(core.Xid(x>>43)) == core.Committed {
					sum++
				}
			}
		})
	}
}

func rollback(t *testing.T, m *Manager, x core.Xid) {
	t.Helper()
	if err := m.Rollback(x); err != nil {
		t.Fatal(err)
	}
}
